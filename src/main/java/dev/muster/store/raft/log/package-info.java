/**
 * The durable Raft log: entries, term, vote, commit index and snapshots. Acknowledged writes
 * survive any crash, and a corrupt log fails to open.
 */
@NullMarked
package dev.muster.store.raft.log;

import org.jspecify.annotations.NullMarked;
