package dev.muster.client;

import java.util.Optional;

/**
 * Receives changes to an election's leader. As with {@link ConfigListener}, callbacks run in order
 * on the client's listener executor, and a slow listener skips to the latest leader.
 */
@FunctionalInterface
public interface LeaderListener {
  /** Called initially and when the leader or its proclamation changes. Empty means no leader. */
  void changed(Optional<Leader> leader);

  /** Called when the servers become unreachable or reachable again. */
  default void staleness(boolean isStale) {}
}
