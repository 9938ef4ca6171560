/** REST endpoints for direct access to the store's tree of nodes. */
@NullMarked
package dev.muster.protocol.rest.tree;

import org.jspecify.annotations.NullMarked;
