package dev.muster.config.controller;

import dev.muster.config.controller.Failure.Cause;
import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutPlan;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a rollout does next. {@link #of} is a pure function of its arguments. */
sealed interface Decision {
  /** How many items, processes or reasons a message names. */
  int LISTED_MAX = 3;

  /**
   * Takes no step.
   *
   * @param reason what is missing; empty if only time has to pass
   */
  record Wait(String reason) implements Decision {}

  record Step(int percent) implements Decision {}

  record Publish() implements Decision {}

  /**
   * Withdraws the change.
   *
   * @param suspects the items that may be the cause; never empty
   */
  record Halt(String reason, SortedSet<String> suspects) implements Decision {}

  /**
   * Decides about a rollout that has not halted.
   *
   * @param metrics the latest sample of each cohort, if the plan has a metric check
   * @param obstacle what else would prevent the next step, such as a freeze; or null
   */
  static Decision of(
      RolloutPlan plan,
      int itemCount,
      Findings findings,
      Map<Cohort, MetricWatch.Sample> metrics,
      @Nullable String obstacle) {
    Halt halt = halt(plan, itemCount, findings, metrics);
    if (halt != null) {
      return halt;
    }
    Integer percent = plan.nextPercent();
    if (percent == null) {
      return new Wait("");
    }
    boolean isDue = findings.stepMillis() >= plan.stepMillis();
    List<Wait> waits = new ArrayList<>();
    if (obstacle != null && isDue) {
      waits.add(new Wait(obstacle));
    }
    for (CohortFindings cohort : findings.cohorts()) {
      Wait wait = waitFor(plan, cohort, metrics.get(cohort.cohort()), isDue);
      if (wait != null) {
        waits.add(wait);
      }
    }
    if (isDue && waits.isEmpty()) {
      return plan.promotesNext() ? new Publish() : new Step(percent);
    }
    List<String> reasons =
        waits.stream().map(Wait::reason).filter(each -> !each.isEmpty()).distinct().toList();
    String more =
        reasons.size() > LISTED_MAX ? " And %d more.".formatted(reasons.size() - LISTED_MAX) : "";
    return new Wait(reasons.stream().limit(LISTED_MAX).collect(Collectors.joining(" ")) + more);
  }

  /** Returns null if a cohort has passed the step, or is not waited for. */
  private static @Nullable Wait waitFor(
      RolloutPlan plan, CohortFindings cohort, MetricWatch.@Nullable Sample metric, boolean isDue) {
    String name = cohort.cohort().describe();
    Wait time = new Wait("");
    if (cohort.isLosingCanaries()) {
      return new Wait(
          "Canaries of %s have exited, and no process has taken their place.".formatted(name));
    } else if (cohort.has(Standing.SETTLING) || cohort.has(Standing.STARTING)) {
      return time;
    }
    boolean hasRun = cohort.healthyMillis() >= plan.stepMillis();
    boolean isMeasured =
        plan.checks().metric() == null
            || (metric != null && metric.isFinal() && metric.value() != null);
    if (hasRun && isMeasured) {
      return null;
    } else if (hasRun && metric != null && metric.value() == null) {
      return new Wait(metric.describeProblem(cohort.cohort()));
    } else if (cohort.isExcused() || !canBeTried(plan, cohort)) {
      return null;
    } else if (cohort.has(Standing.TRYING)
        || (!cohort.needsStart()
            && cohort.idleMillis() < Math.min(plan.stepMillis(), CohortWatch.CONFIRM_MILLIS))) {
      return time;
    } else if (plan.checks().publishesUntried()) {
      return null;
    } else if (cohort.needsStart()) {
      return new Wait("Restart one instance of %s to try the change.".formatted(name));
    }
    return isDue && cohort.idleMillis() >= CohortWatch.CONFIRM_MILLIS
        ? new Wait("No process of %s has confirmed the change.".formatted(name))
        : time;
  }

  /**
   * Returns false if the selector excludes a cohort. A rollout that selects by a hash can find a
   * missing canary only by taking its next step, so it waits only before its promotion.
   */
  private static boolean canBeTried(RolloutPlan plan, CohortFindings cohort) {
    boolean isSelectable =
        plan.audience().admitsAll()
            || cohort.processes().isEmpty()
            || cohort.processes().stream().anyMatch(each -> each.member().isEligible());
    return cohort.hasCanary() || (isSelectable && (plan.isCounted() || plan.promotesNext()));
  }

  /** Returns the halt that the findings call for in any state of a rollout, or null. */
  static @Nullable Halt halt(
      RolloutPlan plan, int itemCount, Findings findings, Map<Cohort, MetricWatch.Sample> metrics) {
    Halt failed = halt(plan, itemCount, findings.failures());
    MetricCheck check = plan.checks().metric();
    if (failed != null || check == null) {
      return failed;
    }
    for (CohortFindings cohort : findings.cohorts()) {
      MetricWatch.Sample sample = metrics.get(cohort.cohort());
      Double value = sample == null ? null : sample.value();
      if (value != null && value > check.max()) {
        String reason =
            "The metric of '%s' is %s, above its limit of %s."
                .formatted(cohort.cohort().application(), number(value), number(check.max()));
        return new Halt(reason, new TreeSet<>(cohort.items()));
      }
    }
    return null;
  }

  /** Returns the halt if more processes have failed than the plan tolerates, or else null. */
  static @Nullable Halt halt(RolloutPlan plan, int itemCount, List<Failure> failures) {
    if (failures.stream().map(Failure::client).distinct().count() <= plan.failuresMax()) {
      return null;
    }
    Failure first = failures.get(0);
    SortedSet<String> suspects = new TreeSet<>();
    failures.forEach(each -> suspects.addAll(each.items()));
    List<String> names =
        failures.stream()
            .filter(each -> each.cause() == first.cause())
            .filter(each -> each.cause() == Cause.REJECTED || each.detail().equals(first.detail()))
            .map(Failure::name)
            .distinct()
            .toList();
    String reason =
        first.cause() == Cause.REJECTED
            ? "%d process(es) %s. %s%s: %s"
                .formatted(
                    names.size(),
                    first.cause().text,
                    first.name(),
                    itemCount == 1 ? "" : " (" + reportedItems(first, failures) + ")",
                    first.detail())
            : "%d canary instance(s) of '%s' %s: %s"
                .formatted(
                    names.size(), first.detail(), first.cause().text, String.join(", ", names));
    return new Halt(reason, suspects);
  }

  /** Lists the items that a client has rejected. It may not know which one is at fault. */
  private static String reportedItems(Failure failure, List<Failure> all) {
    List<String> items =
        all.stream()
            .filter(
                each -> each.cause() == Cause.REJECTED && each.client().equals(failure.client()))
            .flatMap(each -> each.items().stream())
            .toList();
    return items.size() > LISTED_MAX ? items.size() + " items" : String.join(" or ", items);
  }

  private static String number(double value) {
    return Double.isFinite(value)
        ? new BigDecimal(value, new MathContext(4)).stripTrailingZeros().toPlainString()
        : "infinite";
  }
}
