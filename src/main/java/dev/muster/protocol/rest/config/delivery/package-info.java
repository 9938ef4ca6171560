/** REST endpoints for delivery status. */
@NullMarked
package dev.muster.protocol.rest.config.delivery;

import org.jspecify.annotations.NullMarked;
