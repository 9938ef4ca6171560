/** The users' own tree: raw writes, wherever no service gives a branch its meaning. */
@NullMarked
package dev.muster.store.tree;

import org.jspecify.annotations.NullMarked;
