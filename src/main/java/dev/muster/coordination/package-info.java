/** Coordination primitives. This package holds the keys, limits and helpers that they share. */
@NullMarked
package dev.muster.coordination;

import org.jspecify.annotations.NullMarked;
