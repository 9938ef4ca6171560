package dev.muster.boot.observe;

import dev.muster.bridge.follow.RegionLag;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import java.util.List;

/** Scans a store for the problems of sources, bridges and webhooks. */
public final class AddOnScan {
  private AddOnScan() {}

  public static List<String> alerting(ReplicatedStore store) {
    var lag = new RegionLag(store, new MemoryPeers("local"));
    return ProblemScans.alerting(new AddOnProblems(store, lag).find(store.local()));
  }
}
