/** Other products' data models on the replicated tree. Nothing here knows a wire format. */
@NullMarked
package dev.muster.compat;

import org.jspecify.annotations.NullMarked;
