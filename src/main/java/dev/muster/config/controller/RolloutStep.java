package dev.muster.config.controller;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.CanaryProgress.ApplicationProgress;
import dev.muster.config.controller.CanaryProgress.CanaryFailure;
import dev.muster.config.delivery.DeliveryQuota;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** What a rollout does next, decided from its reports, its health and the time. */
sealed interface RolloutStep {
  /** How often a health gate is evaluated. */
  long HEALTH_INTERVAL_MILLIS = 1_000;

  /** How many items the reason for a halt names. */
  int LISTED_ITEMS_MAX = 3;

  /** Does nothing until a write, or for this long. */
  record Wait(long millis) implements RolloutStep {}

  /** Widens, pauses or halts the rollout, because of an item. */
  record Update(RolloutPlan plan, String item) implements RolloutStep {}

  record Promote() implements RolloutStep {}

  /** Decides the next step of a rollout that has not halted. */
  static RolloutStep next(
      State state,
      ChangeRollout rollout,
      RegisteredInstance.Decoder registry,
      ClusterClock clock,
      long capacityBytes) {
    RolloutPlan plan = rollout.plan();
    Update reported = haltOnReports(state, rollout);
    if (reported != null) {
      return reported;
    }
    List<ApplicationProgress> gated =
        plan.service().isEmpty()
            ? List.of()
            : CanaryProgress.of(state, rollout, registry, clock).applications().stream()
                .filter(ApplicationProgress::isGated)
                .toList();
    for (ApplicationProgress application : gated) {
      List<String> failed = application.health().failed();
      if (failed.size() > plan.failuresMax()) {
        return halt(
            plan,
            application,
            "%d canary instance(s) of '%s' turned unhealthy: %s"
                .formatted(failed.size(), application.name(), String.join(", ", failed)));
      }
    }
    long recheckMillis = plan.service().isEmpty() ? Long.MAX_VALUE : HEALTH_INTERVAL_MILLIS;
    Integer percent = rollout.first().nextPercent();
    // An instance that has just turned critical holds the step until it recovers or fails.
    if (percent == null || gated.stream().anyMatch(each -> each.health().isSettling())) {
      return new Wait(recheckMillis);
    }
    long remainingMillis = rollout.first().remainingMillis(clock::ageMillis);
    if (remainingMillis > 0) {
      return new Wait(Math.min(recheckMillis, remainingMillis));
    }
    for (ApplicationProgress application : gated) {
      if (application.health().hasNoHealthyCanary()) {
        return halt(
            plan,
            application,
            "No client that received the new content is a healthy instance of '%s'."
                .formatted(application.name()));
      }
    }
    if (DeliveryQuota.dropsCanaries(state, capacityBytes)) {
      String reason =
          "The storage quota for delivery records is used up, so the canary's clients are unknown.";
      return new Update(plan.withStatus(RolloutStatus.PAUSED, reason), rollout.first().item());
    }
    return advance(state, rollout, registry, percent);
  }

  /** Returns the halt if more clients have reported a failure than the plan tolerates. */
  static @Nullable Update haltOnReports(State state, ChangeRollout rollout) {
    RolloutPlan plan = rollout.plan();
    List<CanaryFailure> failures = CanaryProgress.failures(state, rollout);
    long failedClients = failures.stream().map(CanaryFailure::client).distinct().count();
    if (failedClients > plan.failuresMax()) {
      CanaryFailure first = failures.get(0);
      String where = rollout.items().size() == 1 ? "" : " (" + itemsOf(first, failures) + ")";
      String reason =
          "%d client(s) failed to apply the new content. %s%s: %s"
              .formatted(failedClients, first.client(), where, first.reason());
      return new Update(plan.withStatus(RolloutStatus.HALTED, reason), first.item());
    }
    return null;
  }

  /** Lists the items that a failed client has reported. It may not know which one is at fault. */
  private static String itemsOf(CanaryFailure failure, List<CanaryFailure> all) {
    List<String> items =
        all.stream()
            .filter(each -> each.client().equals(failure.client()))
            .map(CanaryFailure::item)
            .toList();
    return items.size() > LISTED_ITEMS_MAX ? items.size() + " items" : String.join(" or ", items);
  }

  private static Update halt(RolloutPlan plan, ApplicationProgress application, String reason) {
    return new Update(
        plan.withStatus(RolloutStatus.HALTED, reason), application.items().iterator().next());
  }

  /** Takes a step that is due. A canary is not promoted past clients that have never tried it. */
  private static RolloutStep advance(
      State state, ChangeRollout rollout, RegisteredInstance.Decoder registry, int percent) {
    RolloutPlan plan = rollout.plan();
    Rejected rejection = ChangeRule.rejection(state, rollout.namespace(), plan);
    SortedSet<String> untried = CanaryProgress.untried(state, rollout, registry);
    RolloutPlan next;
    if (rejection != null) {
      next = plan.withStatus(RolloutStatus.PAUSED, rejection.detail());
    } else if (percent < RolloutSteps.PROMOTION_PERCENT) {
      next = plan.withAudience(plan.audience().withPercent(percent));
    } else if (untried.isEmpty()) {
      return new Promote();
    } else if (plan.audience().percent() < RolloutSteps.LAST_TRIAL_PERCENT) {
      next = plan.withAudience(plan.audience().withPercent(RolloutSteps.LAST_TRIAL_PERCENT));
    } else {
      next =
          plan.withStatus(
              RolloutStatus.PAUSED,
              "No client of '%s' has tried the canary. Resume the rollout once one has, or promote it untried."
                  .formatted(untried.first()));
    }
    return new Update(next, rollout.first().item());
  }
}
