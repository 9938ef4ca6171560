/** Configuration items and how they are published. */
@NullMarked
package dev.muster.config.item;

import org.jspecify.annotations.NullMarked;
