/** Counts the requests, logged errors and outgoing calls by which Muster judges a change. */
@NullMarked
package dev.muster.quarkus.internal.counting;

import org.jspecify.annotations.NullMarked;
