package dev.muster.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;

/**
 * Runs the migrations for the tests of sources and regions, whose fixtures are in their packages.
 */
public final class BacklogMigrations {
  private static final List<Migration> STEPS =
      Migrations.due(State.EMPTY, new Secrets(MasterKeys.NONE));

  private BacklogMigrations() {}

  /** Returns the number of transactions, after which none may be pending. */
  public static int run(ReplicatedStore store) {
    int count = 0;
    for (Migration step : STEPS) {
      for (Command.Transact command : step.pending(store.local()).toList()) {
        RejectedException.requireDone(store.submit(command).join());
        count++;
      }
    }
    assertEquals(List.of(), pending(store));
    return count;
  }

  public static List<Command.Transact> pending(ReplicatedStore store) {
    return STEPS.stream().flatMap(step -> step.pending(store.local())).toList();
  }
}
