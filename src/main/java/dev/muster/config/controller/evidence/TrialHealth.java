package dev.muster.config.controller.evidence;

import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.evidence.Member.Condition;
import dev.muster.config.restart.Consent;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Roster;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** Dates the failures of a trial's processes against the moment when each got the change. */
record TrialHealth(Trial trial, LongUnaryOperator ageMillis) {
  /** How long an instance may be critical without counting as failed. */
  private static final long SETTLE_MILLIS = 10_000;

  Member.Vitals vitals(Condition condition, boolean isEnded, List<RegisteredInstance> instances) {
    long criticalMillis = 0;
    for (RegisteredInstance instance : instances) {
      Long since = instance.criticalSinceMillis();
      criticalMillis = Math.max(criticalMillis, since == null ? 0 : ageMillis.applyAsLong(since));
    }
    return new Member.Vitals(condition, criticalMillis, isEnded, instances);
  }

  /** The readiness in a consent stands in for the health of an instance. */
  Member.Vitals ofConsent(String client, Cohort cohort, Consent.Stored stored) {
    if (stored.consent().ready() || (stored.consent().exiting() && stored.wasReady())) {
      return vitals(
          stored.consent().exiting() ? Condition.DRAINED : Condition.HEALTHY, false, List.of());
    }
    long millis = ageMillis.applyAsLong(stored.readinessMillis());
    Condition condition =
        stored.warmsUp(ageMillis)
            ? Condition.ALREADY_CRITICAL
            : criticalFor(millis, countedMillis(client, cohort));
    return new Member.Vitals(condition, millis, false, List.of());
  }

  /** Returns how long a client has been served the change, if it is a canary. */
  long triedMillis(String client) {
    Roster.Entry entry = trial.roster().canaries().get(client);
    return ageMillis.applyAsLong(entry == null ? trial.sinceMillis() : entry.sinceMillis());
  }

  /** A failure that began before the current phase of a retest is not counted again. */
  private long countedMillis(String client, Cohort cohort) {
    Retest retest = trial.retest(cohort);
    long phaseMillis =
        retest == null ? Long.MAX_VALUE : ageMillis.applyAsLong(retest.sinceMillis());
    return Math.min(phaseMillis, triedMillis(client));
  }

  Condition condition(String client, Cohort cohort, List<RegisteredInstance> instances) {
    return instances.stream()
        .map(instance -> condition(instance, countedMillis(client, cohort)))
        .max(Comparator.naturalOrder())
        .orElse(Condition.UNREGISTERED);
  }

  private Condition condition(RegisteredInstance instance, long triedMillis) {
    Long since = instance.criticalSinceMillis();
    if (instance.isDrained()) {
      return Condition.DRAINED;
    } else if (since == null) {
      return Condition.HEALTHY;
    }
    Condition condition = criticalFor(ageMillis.applyAsLong(since), triedMillis);
    // Without heartbeats it is not running at all, and so cannot try anything.
    return condition == Condition.ALREADY_CRITICAL && instance.isLeaseExpired()
        ? Condition.DRAINED
        : condition;
  }

  private static Condition criticalFor(long criticalMillis, long triedMillis) {
    if (criticalMillis > triedMillis) {
      return Condition.ALREADY_CRITICAL;
    }
    return criticalMillis < SETTLE_MILLIS ? Condition.SETTLING : Condition.CRITICAL;
  }
}
