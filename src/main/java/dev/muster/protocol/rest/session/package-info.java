/** REST endpoints for sessions. */
@NullMarked
package dev.muster.protocol.rest.session;

import org.jspecify.annotations.NullMarked;
