/**
 * The state machine: an immutable {@link dev.muster.store.core.State} and a pure function that
 * applies a log entry to it. It uses no clock, randomness, I/O, locale or unordered iteration, so
 * every replica and every replay gets the same result. It depends only on the JDK and PCollections.
 */
@NullMarked
package dev.muster.store.core;

import org.jspecify.annotations.NullMarked;
