package dev.muster.config.controller;

import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Observed;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Repeats a trial's metric check for each cohort that has canaries. Not thread-safe. */
final class MetricWatch {
  private static final long INTERVAL_MILLIS = 10_000;

  /** A rate needs several samples, and those of a few requests mean little. */
  private static final long WINDOW_MILLIS_MIN = 30_000;

  /** A longer window would dilute errors that have begun recently. */
  static final long WINDOW_MILLIS_MAX = 300_000;

  /**
   * The outcome of a query.
   *
   * @param value null if there is none
   * @param problem why there is none
   * @param isFinal whether the canaries had run for the whole step when it was sent
   */
  record Sample(@Nullable Double value, String problem, boolean isFinal) {
    String describeProblem(Cohort cohort) {
      return "The metric query for %s %s.".formatted(cohort.describe(), problem);
    }
  }

  private record Probe(long stepMillis, boolean isFinal, CompletableFuture<Sample> sample) {}

  private final MetricSource source;
  private final Map<Cohort, Probe> probes = new HashMap<>();
  private final Map<Cohort, Sample> samples = new HashMap<>();

  MetricWatch(MetricSource source) {
    this.source = source;
  }

  void startStep() {
    probes.clear();
    samples.clear();
  }

  /** Sends the queries that are due, and returns each cohort's latest sample. */
  Map<Cohort, Sample> update(String namespace, RolloutPlan plan, Findings findings) {
    MetricCheck check = plan.checks().metric();
    if (check != null) {
      collect();
      findings
          .cohorts()
          .forEach(cohort -> probe(namespace, plan, check, cohort, findings.stepMillis()));
      collect();
    }
    return Map.copyOf(samples);
  }

  private void collect() {
    probes.forEach(
        (cohort, probe) -> {
          if (probe.sample.isDone()) {
            samples.put(cohort, probe.sample.join());
          }
        });
  }

  private void probe(
      String namespace,
      RolloutPlan plan,
      MetricCheck check,
      CohortFindings cohort,
      long stepMillis) {
    long windowMillisMin =
        plan.stepMillis() == 0 ? WINDOW_MILLIS_MIN : Math.min(plan.stepMillis(), WINDOW_MILLIS_MIN);
    List<Observed> canaries =
        cohort.processes().stream()
            .filter(
                each ->
                    (each.standing() == Standing.TRYING
                            || each.standing() == Standing.NEEDS_RESTART)
                        && each.tryingMillis() >= windowMillisMin)
            .toList();
    boolean isFinal = cohort.healthyMillis() >= plan.stepMillis();
    Probe last = probes.get(cohort.cohort());
    boolean isDue =
        last == null
            || (last.sample.isDone()
                && (isFinal != last.isFinal || stepMillis - last.stepMillis >= INTERVAL_MILLIS));
    if (canaries.isEmpty() || !isDue) {
      return;
    }
    // The window ends where the change begins, so that earlier errors do not stop their own fix.
    long windowMillis =
        canaries.stream().mapToLong(Observed::tryingMillis).reduce(WINDOW_MILLIS_MAX, Math::min);
    List<MetricCheck.Target> targets =
        canaries.stream().flatMap(each -> targets(each.member())).toList();
    String query = check.fill(namespace, cohort.cohort().application(), targets, windowMillis);
    CompletableFuture<Sample> sample =
        source
            .query(check.url(), query)
            .handle((value, failure) -> sample(value, failure, isFinal));
    probes.put(cohort.cohort(), new Probe(stepMillis, isFinal, sample));
  }

  private static Stream<MetricCheck.Target> targets(Member member) {
    return member.instances().isEmpty()
        ? Stream.of(new MetricCheck.Target(member.client(), member.address(), 0))
        : member.instances().stream()
            .map(each -> new MetricCheck.Target(each.id(), each.address(), each.port()));
  }

  private static Sample sample(
      @Nullable OptionalDouble value, @Nullable Throwable failure, boolean isFinal) {
    if (failure != null) {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      return new Sample(null, "fails: " + cause.getMessage(), isFinal);
    }
    return value == null || value.isEmpty()
        ? new Sample(null, "returns no data", isFinal)
        : new Sample(value.getAsDouble(), "", isFinal);
  }
}
