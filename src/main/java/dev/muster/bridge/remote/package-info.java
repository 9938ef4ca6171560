/** The helpers that the clients for all types of bridge share. */
@NullMarked
package dev.muster.bridge.remote;

import org.jspecify.annotations.NullMarked;
