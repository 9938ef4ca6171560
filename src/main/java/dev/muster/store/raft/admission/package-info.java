/** Rejects commands that a member could not hold or read, before they enter the log. */
@NullMarked
package dev.muster.store.raft.admission;

import org.jspecify.annotations.NullMarked;
