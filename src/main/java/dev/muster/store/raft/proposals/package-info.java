/** Batches this node's commands into log entries, and tracks them until they are applied. */
@NullMarked
package dev.muster.store.raft.proposals;

import org.jspecify.annotations.NullMarked;
