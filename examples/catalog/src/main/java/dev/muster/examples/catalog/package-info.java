/** A product catalog whose prices come from Muster. */
@NullMarked
package dev.muster.examples.catalog;

import org.jspecify.annotations.NullMarked;
