/** A Quarkus application whose status codes hide its failures. */
@NullMarked
package dev.muster.canary.prices;

import org.jspecify.annotations.NullMarked;
