/** REST endpoints for change requests. */
@NullMarked
package dev.muster.protocol.rest.config.review;

import org.jspecify.annotations.NullMarked;
