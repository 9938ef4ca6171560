/** The types that parsing, layer search and merging share. */
@NullMarked
package dev.muster.config.effective.layer;

import org.jspecify.annotations.NullMarked;
