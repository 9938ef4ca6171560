/** Moves selected items and keys from one namespace to another. */
@NullMarked
package dev.muster.config.promotion;

import org.jspecify.annotations.NullMarked;
