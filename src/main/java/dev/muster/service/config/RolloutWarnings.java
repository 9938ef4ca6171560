package dev.muster.service.config;

import dev.muster.config.change.Plan;
import dev.muster.config.rollout.ChangeRollout;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the author of a write with {@code steps=none} which rollouts it aborts. */
public final class RolloutWarnings {
  private static final int LISTED_MAX = 5;

  private RolloutWarnings() {}

  /** Names only the plan's own items, because the author may not see a rollout's others. */
  public static List<String> of(Plan plan) {
    if (!plan.changeSet().endsRollouts() || plan.isRollback()) {
      return List.of();
    }
    Set<String> own = plan.steps().stream().map(Plan.Step::item).collect(Collectors.toSet());
    return plan.endedRollouts().stream()
        .limit(LISTED_MAX)
        .map(rollout -> describe(rollout, own))
        .toList();
  }

  private static String describe(ChangeRollout rollout, Set<String> own) {
    List<String> items = rollout.itemNames();
    String item = items.stream().filter(own::contains).findFirst().orElseThrow();
    long request = rollout.first().request();
    return "This change aborts the rollout of '%s'%s. Its canaries get what is published.%s"
        .formatted(
            item,
            items.size() == 1 ? "" : ", which has " + items.size() + " items",
            request == 0 ? "" : " Its changes return to change request " + request + ".");
  }
}
