/** REST endpoints for coordination. */
@NullMarked
package dev.muster.protocol.rest.coordination;

import org.jspecify.annotations.NullMarked;
