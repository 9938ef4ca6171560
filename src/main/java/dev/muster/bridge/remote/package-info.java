/** What the bridges' clients share. Each client is in the package of its protocol's adapter. */
@NullMarked
package dev.muster.bridge.remote;

import org.jspecify.annotations.NullMarked;
