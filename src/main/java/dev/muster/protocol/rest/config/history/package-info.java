/** REST endpoints for releases and diffs. */
@NullMarked
package dev.muster.protocol.rest.config.history;

import org.jspecify.annotations.NullMarked;
