/** Hash functions. */
@NullMarked
package dev.muster.store.hash;

import org.jspecify.annotations.NullMarked;
