package dev.muster.config.controller;

import dev.muster.config.controller.Failure.Cause;
import dev.muster.config.controller.Findings.CohortFindings;
import dev.muster.config.controller.Findings.Observed;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.controller.Member.Condition;
import dev.muster.config.controller.Member.Use;
import dev.muster.config.rollout.Cohort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which failures count against a baking change while its processes also try later ones. The
 * newest change is withdrawn first. The older one is at fault only if a process does not recover.
 * Not thread-safe.
 */
final class Attribution {
  /** How long a process may take to recover once its configuration has changed. */
  static final long RECOVERY_MILLIS = 30_000;

  /** A canary, or a later change that is baking too. */
  record LaterTrial(Trial trial, Evidence evidence) {}

  /** When each client was last seen trying a later change. */
  private final Map<String, Long> triedMillis = new HashMap<>();

  /** The clients that were critical before they got a later change, with its revision. */
  private final Set<Map.Entry<String, Long>> cures = new HashSet<>();

  /** The clients that have failed, or not come up yet, under a later change. */
  private final Set<String> excused = new HashSet<>();

  /** When each cohort was last seen under the metric check of a later change. */
  private final Map<Cohort, Long> measuredMillis = new HashMap<>();

  private long nowMillis;

  /** Takes one round's later trials. */
  void observe(List<LaterTrial> later, Findings own, long elapsedMillis) {
    nowMillis += elapsedMillis;
    for (LaterTrial each : later) {
      for (Member member : each.evidence.members()) {
        if (!member.isCanary() || (member.use() == Use.NONE && member.startMillis() == null)) {
          continue;
        }
        // The later change is no suspect for what was broken before, but gets time to cure it.
        boolean wasBroken =
            member.condition() == Condition.ALREADY_CRITICAL
                || (member.condition() == Condition.DRAINED && member.isLeaseExpired());
        if (!wasBroken || cures.add(Map.entry(member.client(), each.trial.revision()))) {
          triedMillis.put(member.client(), nowMillis);
        }
        if (each.trial.plan().checks().metric() != null) {
          measuredMillis.put(member.cohort(), nowMillis);
        }
      }
    }
    Stream.concat(
            own.failures().stream().map(Failure::client),
            running(own)
                .filter(each -> each.standing() == Standing.STARTING)
                .map(each -> each.member().client()))
        .filter(this::isRecovering)
        .forEach(excused::add);
  }

  /**
   * Returns the findings with only the failures that count against the change.
   *
   * @param overwritten its items that have been published again since
   */
  Findings own(Findings findings, Set<String> overwritten) {
    Set<String> unrecovered =
        running(findings)
            .map(Observed::member)
            .filter(member -> member.condition() == Condition.CRITICAL)
            .filter(member -> !member.isLeaseExpired() || wasBrokenBefore(member.client()))
            .map(Member::client)
            .filter(client -> triedMillis.containsKey(client) && !isRecovering(client))
            .collect(Collectors.toSet());
    List<Failure> failures =
        findings.failures().stream()
            .filter(
                failure -> {
                  boolean isCurrent = !overwritten.containsAll(failure.items());
                  return failure.cause() == Cause.REJECTED
                      ? isCurrent
                      : (isCurrent && !excused.contains(failure.client()))
                          || unrecovered.contains(failure.client());
                })
            .toList();
    List<CohortFindings> cohorts =
        findings.cohorts().stream()
            .filter(cohort -> !overwritten.containsAll(cohort.items()))
            .filter(
                cohort ->
                    !isWithin(measuredMillis.get(cohort.cohort()), MetricWatch.WINDOW_MILLIS_MAX))
            .toList();
    return new Findings(findings.stepMillis(), failures, cohorts);
  }

  /** Returns whether a process is critical, and it is too early to say because of which change. */
  boolean isInDoubt(Findings findings) {
    return running(findings)
        .anyMatch(
            each ->
                each.standing() == Standing.SETTLING
                    || (each.standing() == Standing.FAILED
                        && isRecovering(each.member().client())));
  }

  private boolean wasBrokenBefore(String client) {
    return cures.stream().anyMatch(cure -> cure.getKey().equals(client));
  }

  private boolean isRecovering(String client) {
    return isWithin(triedMillis.get(client), RECOVERY_MILLIS);
  }

  private boolean isWithin(@Nullable Long sinceMillis, long millis) {
    return sinceMillis != null && nowMillis - sinceMillis < millis;
  }

  private static Stream<Observed> running(Findings findings) {
    return findings.cohorts().stream().flatMap(cohort -> cohort.processes().stream());
  }
}
