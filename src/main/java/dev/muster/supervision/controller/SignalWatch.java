package dev.muster.supervision.controller;

import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Roster;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.Measurement;
import dev.muster.supervision.controller.signal.Signal;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the signals of one cohort from round to round. Not thread-safe. */
final class SignalWatch {
  private final List<Signal> signals;
  private final TermMemory memory;
  private final Map<Cause, Trend> trends = new LinkedHashMap<>();
  private @Nullable Retest retest;

  SignalWatch(List<Signal> signals, TermMemory memory, Trial trial, Cohort cohort) {
    this.signals = signals;
    this.memory = memory;
    Map<Cause, String> kept = memory.baselines(trial.namespace(), cohort);
    for (Signal signal : signals) {
      String stored =
          trial.roster().baselines().get(new Roster.BaselineKey(cohort, signal.cause().name()));
      if (stored != null) {
        signal.restore(stored);
      } else if (kept != null) {
        signal.restore(kept.get(signal.cause()));
      }
    }
  }

  /** Returns the trend of each signal that the trial uses. */
  List<Trend> measure(Signal.Round round) {
    Retest current = round.openRetest();
    if (current != null && !current.equals(retest) && !round.rules().othersKeepChange()) {
      trends.clear(); // The retest decides about the failures so far.
    }
    retest = current;
    for (Signal signal : signals) {
      Measurement latest = signal.measure(round);
      trends.compute(
          signal.cause(),
          (cause, before) -> latest == null ? null : Trend.of(before, cause, latest, round));
    }
    if (!round.rules().othersKeepChange()) {
      handOverBaselines(round);
    }
    return List.copyOf(trends.values());
  }

  /** A failure that goes on without the change is an incident, and so part of the next baseline. */
  private void handOverBaselines(Signal.Round round) {
    CohortFindings cohort = round.cohort();
    if (trends.values().stream().anyMatch(Trend::isFailing)
        || cohort.count(each ->
            each.runsChange()
                && each.member().exposure().millis() <= TrialTimes.FIRST_COUNTS_MILLIS)
            > 0) {
      memory.keepBaselines(round.trial().namespace(), cohort.cohort(), baselines());
    } else if (cohort.phaseMillis() >= TrialTimes.RECOVERY_MILLIS
        && trends.values().stream()
            .anyMatch(each -> !each.latest().failing(round::isRetested).isEmpty())) {
      memory.forgetBaselines(round.trial().namespace(), cohort.cohort());
    }
  }

  Map<Cause, String> baselines() {
    Map<Cause, String> all = new EnumMap<>(Cause.class);
    signals.forEach(signal -> all.compute(signal.cause(), (cause, none) -> signal.baseline()));
    return all;
  }
}
