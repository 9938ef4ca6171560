/**
 * The encoding of log entries and snapshots. The numbers in {@code CommandWire}, {@code ReplyWire}
 * and {@code CoreWire} are permanent: a changed meaning gets a new number, and a retired number
 * keeps its row.
 */
@NullMarked
package dev.muster.store.codec;

import org.jspecify.annotations.NullMarked;
