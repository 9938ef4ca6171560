package dev.muster.store.raft.spi;

import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/** Receives leader changes in order, on a dedicated thread. */
@FunctionalInterface
public interface RaftListener {

  /**
   * Reports a new leader or term, or null while there is no leader. Entries proposed in an earlier
   * term may or may not commit.
   */
  void leaderChanged(@Nullable Leader leader, long term);

  record Leader(String raftId, Address address) {}
}
