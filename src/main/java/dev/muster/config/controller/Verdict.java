package dev.muster.config.controller;

import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Observed;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.controller.Member.Use;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one cohort's failures count against a change, in a canary or a bake time. It is a
 * pure function from what the leader has observed to the next state of the cohort's {@link Retest}.
 *
 * <pre>
 * fails with the change -> WITHDRAWN -> recovers -> REPEATED -> fails again: CONFIRMED
 *                              |                                stays well:  CLEARED
 *                     does not recover: UNRESOLVED
 * </pre>
 *
 * @param metric the latest sample of the current phase, if there is one
 */
record Verdict(
    Trial trial, CohortFindings cohort, MetricWatch.@Nullable Sample metric, long nowMillis) {
  /** How long a process must be well to have recovered. */
  static final long RECOVERY_MILLIS = 15_000;

  /** How much longer than the first time a process must stay well to clear the change. */
  private static final long PROBATION_MILLIS = 60_000;

  private static final long PATIENCE_MILLIS = 600_000;
  private static final long BAKE_PATIENCE_MILLIS = 120_000;
  private static final int CLIENTS_MAX = 20;

  /**
   * Returns the cohort's retest after this round, or null if it has never failed.
   *
   * @param retests false if the first failure counts
   */
  @Nullable Retest next(boolean retests) {
    Retest retest = trial.retest(cohort.cohort());
    if (retest != null
        && retest.awaitsResult()
        && cohort.background().unrelated().contains(retest.cause())) {
      return retest.then(Phase.CLEARED, nowMillis, "Processes did the same without the change.");
    } else if (retest != null && retest.phase() == Phase.WITHDRAWN) {
      return awaitRecovery(retest);
    } else if (cohort.hasOutage()) {
      return retest;
    }
    Retest suspicion = suspicion();
    boolean isRepeated = retest != null && retest.phase() == Phase.REPEATED;
    if (retest != null && isRepeated && isReproduced(retest, suspicion)) {
      return retest.then(Phase.CONFIRMED, nowMillis, "The failure came back.");
    } else if (suspicion == null) {
      return retest != null && isRepeated ? awaitProbation(retest) : retest;
    }
    String from = trial.isBake() ? "one process, or the next to start" : "the canaries";
    return retests
        ? suspicion.then(Phase.WITHDRAWN, nowMillis, "Muster took the change from " + from + ".")
        : suspicion;
  }

  /** Returns the failure that speaks against the change, as if it were confirmed, or else null. */
  private @Nullable Retest suspicion() {
    String application = cohort.cohort().application();
    List<Failure> failures = cohort.failures();
    if (hasFailed()) {
      Cause cause = Collections.min(failures.stream().map(Failure::cause).toList());
      boolean isCritical =
          cohort.count(each -> each.member().isCanary() && each.member().isCritical()) > 0;
      String verb =
          switch (cause) {
            case DIED -> "died";
            case NOT_STARTED -> isCritical ? "turned unhealthy at the start" : "could not start";
            case EXITED -> "exited";
            default -> "turned unhealthy";
          };
      List<String> names =
          failures.stream()
              .filter(each -> each.cause() == cause)
              .map(Failure::name)
              .distinct()
              .toList();
      String account =
          "%d %sinstance(s) of '%s' %s: %s."
              .formatted(
                  names.size(), trial.isBake() ? "" : "canary ", application, verb, list(names));
      return suspicion(cause, failures, account);
    } else if (metric == null || !metric.exceedsLimit()) {
      return null;
    }
    List<Failure> measured =
        metric.measured().stream()
            .map(
                each ->
                    Failure.of(
                        Cause.METRIC,
                        each.member(),
                        Math.min(each.onsetMillis(), trial.plan().stepMillis())))
            .toList();
    List<String> names = measured.stream().map(Failure::name).toList();
    return suspicion(
        Cause.METRIC,
        measured,
        "The metric of '%s' %s, for %s.".formatted(application, metric.problem(), list(names)));
  }

  private Retest suspicion(Cause cause, List<Failure> failures, String account) {
    // A published change is retested within the patience, however late its failure came.
    long onsetMillis =
        Math.min(
            failures.stream().map(Failure::onsetMillis).reduce(0L, Math::max),
            trial.isBake() ? PATIENCE_MILLIS / 2 : Long.MAX_VALUE);
    return new Retest(
        Phase.CONFIRMED,
        cause,
        nowMillis,
        cohort.background().wellBefore(),
        onsetMillis,
        failures.stream().allMatch(Failure::wasInUse),
        failures.stream().map(Failure::client).distinct().limit(CLIENTS_MAX).toList(),
        account);
  }

  private boolean hasFailed() {
    long exits = count(Cause.EXITED);
    long starts = count(Cause.NOT_STARTED);
    // One orderly exit is routine, unless it has left the application without a process.
    boolean isDeserted =
        !trial.isBake()
            && cohort.processes().isEmpty()
            && cohort.idleMillis() >= 2 * PROBATION_MILLIS;
    int failed = cohort.failures().size() - (exits == 1 && !isDeserted ? 1 : 0);
    long others = cohort.count(each -> each.isWell() || each.standing() == Standing.SETTLING);
    if (failed == 0) {
      return false;
    } else if (trial.plan().failuresMax() > 0) {
      return failed > trial.plan().failuresMax() || others == 0;
    } else if (trial.isBake()) {
      return failed > others || starts >= 2 || exits >= 2;
    }
    // Canaries that await a restart use only a part of the change, so they compare only with each
    // other.
    boolean isPartial =
        cohort.count(
                each ->
                    each.standing() == Standing.FAILED && each.member().use() == Use.NEEDS_RESTART)
            > 0;
    return starts > 0
        || failed
            >= cohort.count(
                each -> isPartial ? each.runsChange() : each.standing() == Standing.TRYING);
  }

  private long count(Cause cause) {
    return cohort.failures().stream().filter(each -> each.cause() == cause).count();
  }

  private Retest awaitRecovery(Retest retest) {
    // A process that exits late looks well until then, so its successor must outlive it.
    // The end of one without an instance is noticed late.
    long marginMillis =
        cohort.count(each -> each.member().isRegistered()) > 0 ? RECOVERY_MILLIS : PROBATION_MILLIS;
    long outliveMillis = Math.min(retest.onsetMillis(), PATIENCE_MILLIS / 2) + marginMillis;
    long wellMillis = retest.cause() == Cause.EXITED ? outliveMillis : RECOVERY_MILLIS;
    boolean isMetricWell = retest.cause() != Cause.METRIC || (metric != null && metric.passes());
    Predicate<Observed> isTested = each -> !trial.isBake() || !each.member().isCanary();
    List<String> recovered =
        cohort.processes().stream()
            .filter(isTested.and(each -> each.wellMillis() >= wellMillis))
            .map(each -> each.member().client())
            .toList();
    var background = cohort.background();
    if (!trial.isBake()) {
      // Lost processes cannot return while starts fail without the change, which may be the cure.
      boolean isComplete =
          background.unrelated().contains(Cause.NOT_STARTED)
              || (!(recovered.isEmpty() && cohort.busy().isEmpty())
                  && recovered.size() + background.departures() >= retest.wellBefore());
      boolean hasRecovered =
          isMetricWell
              && isComplete
              && cohort.count(
                      each ->
                          retest.clients().contains(each.member().client())
                              && each.member().isCritical()
                              && !each.member().isLeaseExpired())
                  == 0
              && (retest.cause() != Cause.NOT_STARTED
                  || background.hasStartedWithout()
                  || background.hasStartedWith());
      return hasRecovered
          ? retest.then(
              Phase.REPEATED, nowMillis, "The application recovered, so Muster gave it again.")
          : giveUpAfter(PATIENCE_MILLIS, retest);
    }
    long keptAndWell =
        cohort.count(
            each ->
                each.standing() == Standing.TRYING
                    && each.wellMillis() >= (each.isNew() ? outliveMillis : wellMillis));
    boolean hasPassedByItself =
        switch (retest.cause()) {
          case NOT_STARTED -> background.hasStartedWith();
          case METRIC -> isMetricWell && cohort.count(isTested) == 0;
          default -> keptAndWell > 0 && 2 * keptAndWell >= retest.wellBefore();
        };
    if (hasPassedByItself) {
      return retest.then(Phase.CLEARED, nowMillis, "The processes that kept it recovered.");
    } else if (isMetricWell && !recovered.isEmpty()) {
      return retest
          .withClients(recovered)
          .then(
              Phase.REPEATED, nowMillis, list(recovered) + " recovered, so Muster gave it again.");
    }
    boolean mayRecover =
        (metric == null || metric.passes())
            && cohort.count(
                    each ->
                        isTested.test(each)
                            ? each.isWell() || each.standing() == Standing.STARTING
                            : each.isNew() && each.isWell())
                > 0;
    // The next start of a crash loop can be minutes away.
    return giveUpAfter(
        mayRecover || retest.cause() == Cause.EXITED ? PATIENCE_MILLIS : BAKE_PATIENCE_MILLIS,
        retest);
  }

  private Retest giveUpAfter(long millis, Retest retest) {
    String sentence =
        retest.phase() == Phase.WITHDRAWN ? "No recovery followed" : "No process tried it again";
    return cohort.background().phaseMillis() < millis
        ? retest
        : retest.then(
            Phase.UNRESOLVED,
            nowMillis,
            "%s within %d minutes.".formatted(sentence, millis / 60_000));
  }

  /** In a bake time, only the process that has recovered or a new one can repeat the failure. */
  private boolean isReproduced(Retest retest, @Nullable Retest suspicion) {
    if (retest.cause() == Cause.METRIC) {
      return metric != null && metric.exceedsLimit();
    }
    Predicate<Failure> isAlike =
        each -> each.cause() != Cause.EXITED || retest.cause() == Cause.EXITED;
    Predicate<Failure> isRetested =
        each ->
            retest.clients().contains(each.client())
                || (each.cause() == retest.cause() && each.cause() != Cause.UNHEALTHY);
    return cohort.failures().stream().anyMatch(isAlike.and(isRetested))
        || (!trial.isBake() && suspicion != null && suspicion.cause() != Cause.METRIC);
  }

  private Retest awaitProbation(Retest retest) {
    boolean staysWell =
        !cohort.isInDoubt()
            && cohort.count(
                    each ->
                        (retest.wasInUse() ? each.standing() == Standing.TRYING : each.runsChange())
                            && each.wellMillis() >= retest.onsetMillis() + PROBATION_MILLIS)
                > 0
            && (retest.cause() != Cause.METRIC || (metric != null && metric.passes()))
            && (retest.cause() != Cause.NOT_STARTED || cohort.background().hasStartedWith());
    if (staysWell) {
      return retest.then(Phase.CLEARED, nowMillis, "The failure did not come back.");
    }
    return trial.isBake() ? giveUpAfter(PATIENCE_MILLIS, retest) : retest;
  }

  private static String list(List<String> names) {
    return String.join(", ", names.stream().limit(Decision.LISTED_MAX).toList())
        + (names.size() > Decision.LISTED_MAX ? " and others" : "");
  }
}
