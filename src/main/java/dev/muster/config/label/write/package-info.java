/** Writes the labels of a namespace within their limits. It knows nothing of Git. */
@NullMarked
package dev.muster.config.label.write;

import org.jspecify.annotations.NullMarked;
