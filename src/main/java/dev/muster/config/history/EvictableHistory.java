package dev.muster.config.history;

import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import java.util.List;

/** The history that a full cluster gives up for a publication. */
public final class EvictableHistory {
  /**
   * Eviction stops when the superseded releases take no more of the capacity than this. They are
   * then the smallest histories, which would free almost nothing in a cluster that is full of live
   * data.
   */
  static final int SPARED_PERCENT = 5;

  private EvictableHistory() {}

  /** Returns independent transactions that remove all of it. Scans every history. */
  public static List<Command.Transact> removals(State state, long capacityBytes) {
    EvictionPlan plan = new EvictionPlan(state);
    return plan.free(plan.supersededBytes() - capacityBytes * SPARED_PERCENT / 100);
  }
}
