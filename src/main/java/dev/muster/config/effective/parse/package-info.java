/** Parses items into sections with activation conditions and includes, and caches the result. */
@NullMarked
package dev.muster.config.effective.parse;

import org.jspecify.annotations.NullMarked;
