/** Eureka's model of an instance, shared by the Eureka API and the bridge's client. */
@NullMarked
package dev.muster.compat.eureka;

import org.jspecify.annotations.NullMarked;
