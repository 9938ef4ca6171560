/**
 * Connects the engine to the client for a bridge's type, and has the helpers that the clients
 * share.
 */
@NullMarked
package dev.muster.bridge.remote;

import org.jspecify.annotations.NullMarked;
