package dev.muster.boot;

import dev.muster.coordination.recipe.Barriers;
import dev.muster.coordination.recipe.Counters;
import dev.muster.coordination.recipe.DoubleBarriers;
import dev.muster.coordination.recipe.Groups;
import dev.muster.coordination.recipe.Queues;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.Steps;
import dev.muster.ledger.Turns;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Makes the services of counters, queues, groups and barriers: none knows another's places. */
class RecipeProducer {
  @Produces
  @Singleton
  Counters counters(Ledger ledger) {
    return new Counters(steps(ledger));
  }

  @Produces
  @Singleton
  Queues queues(Ledger ledger) {
    return new Queues(steps(ledger));
  }

  @Produces
  @Singleton
  Groups groups(Ledger ledger) {
    return new Groups(steps(ledger));
  }

  @Produces
  @Singleton
  Barriers barriers(Ledger ledger) {
    return new Barriers(steps(ledger));
  }

  @Produces
  @Singleton
  DoubleBarriers doubleBarriers(Ledger ledger) {
    return new DoubleBarriers(steps(ledger));
  }

  private static Steps steps(Ledger ledger) {
    return new Steps(ledger, new Turns());
  }
}
