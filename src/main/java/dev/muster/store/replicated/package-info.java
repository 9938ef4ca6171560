/** The one way in: what everything above the log sees of it. */
@NullMarked
package dev.muster.store.replicated;

import org.jspecify.annotations.NullMarked;
