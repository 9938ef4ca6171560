package dev.muster.service.cluster;

import dev.muster.ledger.Ledger;
import jakarta.inject.Singleton;

/** Tells other products' health endpoints whether this node is in touch with the cluster. */
@Singleton
public class NodeReadiness {
  private final Ledger ledger;

  NodeReadiness(Ledger ledger) {
    this.ledger = ledger;
  }

  public boolean isReady() {
    return ledger.status().ready();
  }
}
