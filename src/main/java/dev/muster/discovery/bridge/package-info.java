/** Bridges, which copy instances between a namespace and another registry. */
@NullMarked
package dev.muster.discovery.bridge;

import org.jspecify.annotations.NullMarked;
