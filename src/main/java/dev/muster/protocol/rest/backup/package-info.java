/** REST endpoints for backup and restore. */
@NullMarked
package dev.muster.protocol.rest.backup;

import org.jspecify.annotations.NullMarked;
