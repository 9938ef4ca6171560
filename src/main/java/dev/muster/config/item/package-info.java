/** The stored form of configuration items: paths, content and metadata. */
@NullMarked
package dev.muster.config.item;

import org.jspecify.annotations.NullMarked;
