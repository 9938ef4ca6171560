package dev.muster.upgrade;

import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;

/** The steps from the first release's data to the current data. */
final class Migrations {
  private Migrations() {}

  /**
   * Returns the steps that the data still needs, in the order in which they run.
   *
   * <p>A release's steps never run again once a leader has finished them. Since then, a user may
   * have stored on purpose what looks like an earlier form, such as an opaque properties file.
   */
  static List<Migration> due(State state, Secrets secrets) {
    List<Migration> steps = new ArrayList<>();
    if (!MarkAsMigrated.isMarked(state, Feature.SAFE_DEFAULTS)) {
      steps.addAll(toSafeDefaults(secrets));
    }
    steps.add(new DeleteOrphanedHistories());
    if (!MarkAsMigrated.isMarked(state, Feature.FULL_HISTORY)) {
      steps.add(new CompleteRenames());
    }
    return steps;
  }

  /** Returns the steps to the data of 0.10.0. Those for backlogs read the migrated rollouts. */
  private static List<Migration> toSafeDefaults(Secrets secrets) {
    return List.of(
        new ParseReasonTexts(),
        new DeriveRolloutConditions(),
        new SplitRestartPermits(),
        new DeriveSourceBacklogs(),
        new QueuePostponedDeletions(),
        new DeriveRegionBacklogs(),
        new RewordInstanceStatus(),
        new DeclareItemCharsets(secrets),
        new RebaseOntoCharsets(),
        new ListSourceCharsets());
  }
}
