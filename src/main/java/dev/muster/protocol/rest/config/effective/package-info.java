/** REST endpoints for effective configuration. */
@NullMarked
package dev.muster.protocol.rest.config.effective;

import org.jspecify.annotations.NullMarked;
