/** Raw writes to the parts of the tree that no service manages. */
@NullMarked
package dev.muster.store.tree;

import org.jspecify.annotations.NullMarked;
