package dev.muster.config.history;

import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import java.util.List;

/** The history that a full cluster gives up for a publication. */
public final class EvictableHistory {
  /** The share of the capacity that {@link HistoryEviction} leaves to superseded releases. */
  static final int SPARED_PERCENT = 5;

  private EvictableHistory() {}

  /** Returns independent transactions that remove all of it. Scans every history. */
  public static List<Command.Transact> removals(State state, long capacityBytes) {
    EvictionPlan plan = new EvictionPlan(state);
    return plan.free(plan.supersededBytes() - capacityBytes * SPARED_PERCENT / 100);
  }
}
