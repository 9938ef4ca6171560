package dev.muster.boot;

import dev.muster.coordination.recipe.Counters;
import dev.muster.coordination.recipe.DoubleBarriers;
import dev.muster.coordination.recipe.Groups;
import dev.muster.coordination.recipe.Queues;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Steps;
import dev.muster.store.replicated.Turns;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Creates the counters, queues, groups and double barriers, each with its own write queue. */
class RecipeProducer {
  @Produces
  @Singleton
  Counters counters(ReplicatedStore store) {
    return new Counters(steps(store));
  }

  @Produces
  @Singleton
  Queues queues(ReplicatedStore store) {
    return new Queues(steps(store));
  }

  @Produces
  @Singleton
  Groups groups(ReplicatedStore store) {
    return new Groups(steps(store));
  }

  @Produces
  @Singleton
  DoubleBarriers doubleBarriers(ReplicatedStore store) {
    return new DoubleBarriers(steps(store));
  }

  private static Steps steps(ReplicatedStore store) {
    return new Steps(store, new Turns());
  }
}
