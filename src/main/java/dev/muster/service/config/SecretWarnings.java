package dev.muster.service.config;

import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.Releases;
import java.util.List;

/** Says where the text of an item that becomes a secret remains. */
public final class SecretWarnings {
  private SecretWarnings() {}

  public static List<String> of(Plan plan) {
    return plan.changedSteps().stream()
        .filter(step -> hadPlainText(plan, step))
        .map(step ->
            ("'%s' becomes a secret, and its earlier releases are encrypted too. The Raft log"
                    + " and earlier backups still have their text, so rotate its credentials.")
                .formatted(step.item()))
        .toList();
  }

  private static boolean hadPlainText(Plan plan, Step step) {
    return step.isSecret()
        && Releases.latest(plan.state(), plan.namespace(), step.item()) != null
        && !Releases.wasSecret(plan.state(), plan.namespace(), step.item());
  }
}
