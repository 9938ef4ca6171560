package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.evidence.Turnover;
import dev.muster.supervision.controller.signal.Measurement.Sample;
import dev.muster.supervision.run.Use;
import java.util.List;

/** A process has failed if its lease expires, or if it ends unhealthy or without deregistering. */
final class CrashSignal implements Signal {
  @Override
  public Cause cause() {
    return Cause.DIED;
  }

  @Override
  public Measurement measure(Round round) {
    CohortFindings cohort = round.cohort();
    List<Sample> samples = Sample.ofLosses(cohort, cause(), any -> true);
    // A dead process stays registered for a while, and with some protocols indefinitely.
    boolean isComplete =
        cohort.count(Observed::isWell) >= cohort.turnover().wellBefore()
            || cohort.count(each -> each.isNew() && each.isWell())
                >= cohort.count(each -> !each.isAlive());
    for (Observed process : cohort.processes()) {
      if (process.isAlive() || process.member().hasOlderFailure()) {
        continue;
      }
      boolean isRefuted =
          process.member().use() == Use.NONE
              || Turnover.hasAnotherRunLonger(process, cohort.processes());
      boolean lingers =
          !isComplete || process.member().criticalMillis() < TrialTimes.AFTERMATH_MILLIS;
      if (!isRefuted || (lingers && round.rules().remembersLosses())) {
        samples.add(Sample.failing(process, process.standing() == Standing.FAILED));
      }
    }
    return new Measurement(samples, 0, null, Wording.ofLoss(ReasonKind.DIED));
  }
}
