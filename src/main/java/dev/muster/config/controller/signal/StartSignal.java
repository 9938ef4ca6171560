package dev.muster.config.controller.signal;

import dev.muster.config.controller.evidence.CohortFindings;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.controller.evidence.Standing;
import dev.muster.config.controller.evidence.Turnover;
import dev.muster.config.controller.signal.Measurement.Sample;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.config.rollout.Retest.Phase;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A process has failed if it does not come up in time, until a later start has succeeded. */
final class StartSignal implements Signal {
  @Override
  public Cause cause() {
    return Cause.NOT_STARTED;
  }

  @Override
  public Measurement measure(Round round) {
    CohortFindings cohort = round.cohort();
    Turnover.Summary turnover = cohort.turnover();
    // A process that got the change while it ran says nothing about starts with it.
    boolean startsWithChange = turnover.hasStartedWith() && !turnover.hasFailedToStart();
    List<Sample> samples =
        Sample.ofLosses(cohort, cause(), each -> !each.hasChange() || startsWithChange);
    // In a bake time every start has the change, so one failure may be that of a bad build.
    int routineFailures = round.trial().isBake() && cohort.count(Observed::isWell) > 0 ? 1 : 0;
    boolean isCritical = samples.stream().anyMatch(each -> each.process().member().isCritical());
    return new Measurement(
        samples,
        routineFailures,
        objection(round),
        Wording.ofLoss(isCritical ? "turned unhealthy at the start" : "could not start"));
  }

  private @Nullable Objection objection(Round round) {
    Turnover.Summary turnover = round.cohort().turnover();
    if (round.retests(this, Phase.WITHDRAWN)) {
      return turnover.hasStartedWithout() || turnover.hasStartedWith()
          ? null
          : Objection.Kind.MISSING.because("No process of " + round.name() + " has started since.");
    }
    return round.cohort().has(Standing.STARTING)
        ? Objection.Kind.PENDING.because("A process of " + round.name() + " is still starting.")
        : null;
  }
}
