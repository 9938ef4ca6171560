package dev.muster.config.controller;

import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Observed;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Phase;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Repeats a trial's metric check for one cohort. Not thread-safe. */
final class MetricWatch {
  private static final long INTERVAL_MILLIS = 10_000;

  /** A rate needs several samples, and those of a few requests mean little. */
  private static final long WINDOW_MILLIS_MIN = 30_000;

  /** A longer window would dilute errors that have begun recently. */
  private static final long WINDOW_MILLIS_MAX = 300_000;

  enum Result {
    PASSED,
    EXCEEDED,
    NO_DATA,
    ERROR
  }

  /**
   * The outcome of a query.
   *
   * @param problem why it has not passed, as the end of a sentence
   * @param isFinal whether the canaries had run for the whole step when it was sent
   */
  record Sample(
      Result result, String problem, String query, List<Observed> measured, boolean isFinal) {
    boolean passes() {
      return result == Result.PASSED;
    }

    boolean exceedsLimit() {
      return result == Result.EXCEEDED;
    }

    String describeProblem(Cohort cohort) {
      return "The metric query for %s %s. Query: %s".formatted(cohort.describe(), problem, query);
    }
  }

  private final MetricSource source;
  private @Nullable Retest retest;
  private @Nullable CompletableFuture<Sample> pending;
  private @Nullable Sample latest;
  private long sentMillis;
  private long exceededMillis;

  MetricWatch(MetricSource source) {
    this.source = source;
  }

  /** Sends a query if one is due, and returns the latest sample of the retest's current phase. */
  @Nullable Sample update(Trial trial, MetricCheck check, CohortFindings cohort) {
    if (!Objects.equals(retest, trial.retest(cohort.cohort()))) {
      retest = trial.retest(cohort.cohort());
      pending = null;
      latest = null;
      exceededMillis = 0;
    }
    long nowMillis = cohort.background().phaseMillis();
    long stepMillis = trial.plan().stepMillis();
    long windowMillisMin =
        stepMillis == 0 ? WINDOW_MILLIS_MIN : Math.min(stepMillis, WINDOW_MILLIS_MIN);
    List<Observed> measured =
        subjects(trial, cohort).stream()
            .filter(each -> each.wellMillis() >= windowMillisMin)
            .toList();
    // The window leaves out earlier errors, so that they stop neither their fix nor a recovery.
    long windowMillisMax =
        exceededMillis == 0
            ? WINDOW_MILLIS_MAX
            : Math.min(WINDOW_MILLIS_MAX, Math.max(windowMillisMin, nowMillis - exceededMillis));
    boolean isFinal = cohort.healthyMillis() >= stepMillis;
    if (measured.isEmpty()) {
      pending = null;
      latest = null;
    } else if (pending == null
        && (latest == null
            || isFinal != latest.isFinal
            || nowMillis - sentMillis >= INTERVAL_MILLIS)) {
      long windowMillis =
          measured.stream().mapToLong(Observed::wellMillis).reduce(windowMillisMax, Math::min);
      String query =
          check.fill(
              trial.namespace(),
              cohort.cohort().application(),
              measured.stream().flatMap(each -> targets(each.member())).toList(),
              windowMillis);
      BiFunction<Result, String, Sample> sample =
          (result, problem) -> new Sample(result, problem, query, measured, isFinal);
      sentMillis = nowMillis;
      pending =
          source
              .query(trial.namespace(), check.url(), query)
              .thenApply(value -> compare(value, check.max(), sample))
              .exceptionally(
                  failure ->
                      sample.apply(
                          Result.ERROR,
                          "fails: "
                              + Objects.requireNonNullElse(failure.getCause(), failure)
                                  .getMessage()));
    }
    if (pending != null && pending.isDone()) {
      Sample next = pending.join();
      // A lasting problem keeps its first query, or each longer window would be a new reason.
      boolean isSame =
          latest != null
              && !next.passes()
              && next.problem.equals(latest.problem)
              && next.isFinal == latest.isFinal;
      latest = isSame ? latest : next;
      exceededMillis = next.exceedsLimit() ? nowMillis : exceededMillis;
      pending = null;
    }
    return latest;
  }

  /** Returns the processes of an open retest if any still runs, or else all that can stand in. */
  private static List<Observed> subjects(Trial trial, CohortFindings cohort) {
    Retest retest = trial.retest(cohort.cohort());
    boolean isWithdrawn = retest != null && retest.phase() == Phase.WITHDRAWN;
    List<Observed> all =
        cohort.processes().stream()
            .filter(
                each ->
                    (each.runsChange() && !each.member().hasNewerChange())
                        || (isWithdrawn && each.standing() == Standing.OTHER))
            .toList();
    if (retest == null || !retest.awaitsResult()) {
      return all;
    }
    Collection<String> clients =
        isWithdrawn && trial.isBake() ? trial.roster().canaries().keySet() : retest.clients();
    List<Observed> own =
        all.stream().filter(each -> clients.contains(each.member().client())).toList();
    return own.isEmpty() ? all : own;
  }

  private static Stream<MetricCheck.Target> targets(Member member) {
    return member.instances().isEmpty()
        ? Stream.of(new MetricCheck.Target(member.client(), member.address(), 0))
        : member.instances().stream()
            .flatMap(
                each ->
                    each.ports().stream()
                        .map(port -> new MetricCheck.Target(each.id(), each.address(), port)));
  }

  private static Sample compare(
      OptionalDouble value, double max, BiFunction<Result, String, Sample> sample) {
    if (value.isEmpty()) {
      return sample.apply(Result.NO_DATA, "returns no data");
    }
    return value.getAsDouble() <= max
        ? sample.apply(Result.PASSED, "")
        : sample.apply(
            Result.EXCEEDED,
            "is %s, above its limit of %s".formatted(number(value.getAsDouble()), number(max)));
  }

  private static String number(double value) {
    return Double.isFinite(value)
        ? new BigDecimal(value, new MathContext(4)).stripTrailingZeros().toPlainString()
        : "infinite";
  }
}
