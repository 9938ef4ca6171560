package dev.muster.client;

import java.util.Optional;

/** A watch on an election that keeps the last known leader during an outage. Thread-safe. */
public interface LeaderWatch extends Subscription {
  /** Returns the latest leader from memory, or empty if there is none or it is not known yet. */
  Optional<Leader> leader();

  /** Returns whether the servers are unreachable or have not responded yet. */
  boolean isStale();
}
