/** REST endpoints for import, export and copy. */
@NullMarked
package dev.muster.protocol.rest.config.transfer;

import org.jspecify.annotations.NullMarked;
