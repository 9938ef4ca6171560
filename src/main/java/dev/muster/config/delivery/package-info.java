/** Tracks which revision of an item each client has. */
@NullMarked
package dev.muster.config.delivery;

import org.jspecify.annotations.NullMarked;
