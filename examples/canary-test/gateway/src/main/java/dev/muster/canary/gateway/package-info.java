/** A Spring Boot application whose status codes hide its failures. */
@NullMarked
package dev.muster.canary.gateway;

import org.jspecify.annotations.NullMarked;
