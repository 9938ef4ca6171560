/** A bridge's clients for another region's Muster cluster. */
@NullMarked
package dev.muster.bridge.muster;

import org.jspecify.annotations.NullMarked;
