package dev.muster.config.history;

import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import java.util.List;

/** The history that a full cluster gives up for a publication. */
public final class EvictableHistory {
  private EvictableHistory() {}

  /** Returns independent transactions that remove all of it. Scans every history. */
  public static List<Command.Transact> removals(State state) {
    return new EvictionPlan(state).free(state.tree().root().subtreeBytes());
  }
}
