/** The Eureka REST API, served from the service catalog. */
@NullMarked
package dev.muster.protocol.eureka;

import org.jspecify.annotations.NullMarked;
