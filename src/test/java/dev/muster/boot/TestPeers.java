package dev.muster.boot;

import dev.muster.store.replicated.peer.MemoryPeers;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Simulates the other nodes in adapter tests. Inject {@link MemoryPeers} to add some. */
public class TestPeers {
  @Produces
  @Singleton
  @Alternative
  @Priority(1)
  MemoryPeers peers() {
    return new MemoryPeers("local");
  }
}
