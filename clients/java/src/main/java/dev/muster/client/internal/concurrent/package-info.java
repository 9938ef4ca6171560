/** Timers, threads and ordered delivery to listeners. Not part of the public API. */
@NullMarked
package dev.muster.client.internal.concurrent;

import org.jspecify.annotations.NullMarked;
