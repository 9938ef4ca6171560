package dev.muster.boot;

import dev.muster.store.leader.MemoryHeartbeats;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Records heartbeats in adapter tests. Inject {@link MemoryHeartbeats} to inspect them. */
public class TestHeartbeats {
  @Produces
  @Singleton
  @Alternative
  @Priority(1)
  MemoryHeartbeats heartbeats() {
    return new MemoryHeartbeats();
  }
}
