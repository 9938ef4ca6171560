/** A shopping cart that gets its prices from the catalog service. */
@NullMarked
package dev.muster.examples.cart;

import org.jspecify.annotations.NullMarked;
