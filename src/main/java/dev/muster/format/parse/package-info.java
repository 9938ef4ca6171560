/** Parsers that record source positions. */
@NullMarked
package dev.muster.format.parse;

import org.jspecify.annotations.NullMarked;
