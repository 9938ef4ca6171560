/** Bridges, which copy instances between a namespace and another registry. */
@NullMarked
package dev.muster.bridge.engine;

import org.jspecify.annotations.NullMarked;
