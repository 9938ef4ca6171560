package dev.muster.upgrade;

import dev.muster.config.secret.Secrets;
import java.util.ArrayList;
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

  /** Returns the {@link #STEPS}, followed by those that read secrets or depend on one that does. */
  static List<Migration> all(Secrets secrets) {
    List<Migration> all = new ArrayList<>(STEPS);
    all.add(new DeclareItemCharsets(secrets));
    all.add(new RebaseOntoCharsets());
    all.add(new ListSourceCharsets());
    return all;
  }
}
