/** The API of Spring Cloud Config Server. */
@NullMarked
package dev.muster.protocol.spring;

import org.jspecify.annotations.NullMarked;
