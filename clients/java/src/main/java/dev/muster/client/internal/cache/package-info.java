/** The disk cache of last known values. Not part of the public API. */
@NullMarked
package dev.muster.client.internal.cache;

import org.jspecify.annotations.NullMarked;
