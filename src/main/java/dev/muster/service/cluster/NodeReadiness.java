package dev.muster.service.cluster;

import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;

/** Tells other products' health endpoints whether this node is in touch with the cluster. */
@Singleton
public class NodeReadiness {
  private final ReplicatedStore store;

  NodeReadiness(ReplicatedStore store) {
    this.store = store;
  }

  public boolean isReady() {
    return store.status().ready();
  }
}
