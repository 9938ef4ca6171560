/** REST endpoints for the raw tree. */
@NullMarked
package dev.muster.protocol.rest.tree;

import org.jspecify.annotations.NullMarked;
