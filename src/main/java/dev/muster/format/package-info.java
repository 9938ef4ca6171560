/**
 * Configuration formats and the value model that they share. The subpackages parse, edit, diff and
 * validate content. All of it is pure functions over bytes, independent of items, the tree and
 * HTTP.
 */
@NullMarked
package dev.muster.format;

import org.jspecify.annotations.NullMarked;
