package dev.muster.upgrade;

import java.util.List;

/** The steps from the first release's data to the current data. */
public final class Migrations {
  /** In the order in which they run. The steps for backlogs read the migrated rollouts. */
  static final List<Migration> STEPS =
      List.of(
          new ParseReasonTexts(),
          new DeriveRolloutConditions(),
          new SplitRestartPermits(),
          new DeriveSourceBacklogs(),
          new QueuePostponedDeletions(),
          new DeriveRegionBacklogs(),
          new RewordInstanceStatus());

  private Migrations() {}
}
