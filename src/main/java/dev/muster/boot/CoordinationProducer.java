package dev.muster.boot;

import dev.muster.coordination.sync.Claims;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
import dev.muster.store.session.Sessions;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Creates sessions and the coordination primitives. */
class CoordinationProducer {
  @Produces
  @Singleton
  Sessions sessions(ReplicatedStore store, Heartbeats heartbeats) {
    return new Sessions(store, heartbeats);
  }

  @Produces
  @Singleton
  Steps steps(ReplicatedStore store) {
    return new Steps(store, new Turns());
  }

  @Produces
  @Singleton
  Claims claims(Steps steps) {
    return new Claims(steps);
  }
}
