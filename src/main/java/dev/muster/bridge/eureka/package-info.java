/** A bridge's client for a Eureka server. */
@NullMarked
package dev.muster.bridge.eureka;

import org.jspecify.annotations.NullMarked;
