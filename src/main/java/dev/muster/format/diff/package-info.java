/** Line and property diffs. */
@NullMarked
package dev.muster.format.diff;

import org.jspecify.annotations.NullMarked;
