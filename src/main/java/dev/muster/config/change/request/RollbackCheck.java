package dev.muster.config.change.request;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Plan;
import dev.muster.config.rollout.AffectedApplications;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps a rollback from changing what the canary of a whole change builds on. The canary's clients
 * would get that change without the one before it, which nobody has committed or reviewed.
 */
final class RollbackCheck {
  private RollbackCheck() {}

  /**
   * Throws if the plan is a rollback that shares an application with a rollout of other items. A
   * rollout of its own items blocks it anyway. Returns the guards that keep the result true.
   */
  static List<Guard> guards(Plan plan) {
    if (plan.steps().stream().noneMatch(Plan.Step::isRollback)) {
      return List.of();
    }
    List<String> items = plan.steps().stream().map(Plan.Step::item).toList();
    List<ChangeRollout> others =
        ChangeRollout.list(plan.state(), plan.namespace()).stream()
            .filter(each -> each.first().isWholeChange())
            .filter(each -> Collections.disjoint(each.itemNames(), items))
            .toList();
    List<String> affected = others.isEmpty() ? List.of() : names(PlanReaders.of(plan)).toList();
    for (ChangeRollout rollout : others) {
      if (names(rollout.applications()).anyMatch(affected::contains)) {
        throw new Rejected(
                ErrorCode.ROLLOUT_UNDER_WAY,
                "An application reads both this rollback's items and '%s', and would get a mix of two changes. Abort that item's rollout first."
                    .formatted(rollout.first().item()))
            .toException();
      }
    }
    Path all = Rollouts.path(plan.namespace());
    return List.of(
        plan.state().tree().find(all) == null
            ? new Guard.Absent(all)
            : new Guard.Unchanged(all, plan.state().revision()));
  }

  private static Stream<String> names(AffectedApplications applications) {
    return applications.readers().values().stream().flatMap(Set::stream).distinct();
  }
}
