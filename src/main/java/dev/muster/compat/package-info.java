/** Other products' data models, for the adapters and the bridges. Nothing here uses a network. */
@NullMarked
package dev.muster.compat;

import org.jspecify.annotations.NullMarked;
