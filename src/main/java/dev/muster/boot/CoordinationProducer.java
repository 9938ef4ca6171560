package dev.muster.boot;

import dev.muster.coordination.SessionEpochs;
import dev.muster.coordination.recipe.Barriers;
import dev.muster.coordination.recipe.Counters;
import dev.muster.coordination.recipe.DoubleBarriers;
import dev.muster.coordination.recipe.Groups;
import dev.muster.coordination.recipe.Queues;
import dev.muster.coordination.sync.Claims;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.WriteQueues;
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
  OptimisticWriter writer(ReplicatedStore store) {
    return newWriter(store);
  }

  @Produces
  @Singleton
  SessionEpochs epochs(OptimisticWriter writer) {
    return new SessionEpochs(writer);
  }

  @Produces
  @Singleton
  Claims claims(OptimisticWriter writer) {
    return new Claims(writer);
  }

  @Produces
  @Singleton
  Counters counters(ReplicatedStore store) {
    return new Counters(newWriter(store));
  }

  @Produces
  @Singleton
  Queues queues(ReplicatedStore store) {
    return new Queues(newWriter(store));
  }

  @Produces
  @Singleton
  Groups groups(ReplicatedStore store) {
    return new Groups(newWriter(store));
  }

  @Produces
  @Singleton
  Barriers barriers(ReplicatedStore store) {
    return new Barriers(newWriter(store));
  }

  @Produces
  @Singleton
  DoubleBarriers doubleBarriers(ReplicatedStore store) {
    return new DoubleBarriers(newWriter(store));
  }

  /** Each primitive gets its own writer, and so its own write queues. */
  private static OptimisticWriter newWriter(ReplicatedStore store) {
    return new OptimisticWriter(store, new WriteQueues());
  }
}
