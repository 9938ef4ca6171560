/** JSON and UTF-8 encoding. Not part of the public API. */
@NullMarked
package dev.muster.client.internal.codec;

import org.jspecify.annotations.NullMarked;
