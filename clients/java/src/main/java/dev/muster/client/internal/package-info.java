/** The client's implementation. Not a supported API. */
@NullMarked
package dev.muster.client.internal;

import org.jspecify.annotations.NullMarked;
