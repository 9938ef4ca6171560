package dev.muster.config.controller.signal;

import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.evidence.CohortFindings;
import dev.muster.config.controller.evidence.Member;
import dev.muster.config.controller.evidence.Member.Condition;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.controller.evidence.Standing;
import dev.muster.config.controller.signal.Measurement.Sample;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Retest.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A process is failing once the health checks of its instance have been critical for 10 s. */
final class HealthSignal implements Signal {
  @Override
  public Cause cause() {
    return Cause.UNHEALTHY;
  }

  @Override
  public Measurement measure(Round round) {
    CohortFindings cohort = round.cohort();
    List<Sample> samples = new ArrayList<>();
    for (Observed process : cohort.processes()) {
      Member member = process.member();
      if (process.isWell()) {
        samples.add(Sample.well(process, process.wellMillis()));
      } else if (process.standing() == Standing.STARTING) {
        // A process may be unhealthy while it starts, but not take the others down.
        if (member.condition() == Condition.CRITICAL && cohort.hasOutage()) {
          samples.add(Sample.failing(process, true));
        }
      } else if (process.isAlive()
          && member.isCritical()
          && (round.isRetested(process) || !member.hasOlderFailure())) {
        samples.add(Sample.failing(process, process.standing() == Standing.FAILED));
      }
    }
    Objection objection = null;
    if (cohort.has(Standing.SETTLING)) {
      objection =
          Objection.Kind.PENDING.because(
              "A process of " + round.name() + " has just turned unhealthy.");
    }
    return new Measurement(
        samples,
        0,
        objection,
        new Wording(
            failing -> Wording.names(failing) + " turned unhealthy.",
            HealthSignal::proof,
            "their health",
            cohort.count(each -> each.runsChange() && each.member().isRegistered())));
  }

  private static String proof(List<Observed> failing) {
    Member first = failing.get(0).member();
    return first.name()
        + " was unhealthy both times that it had this change, and healthy without it."
        + first.instances().stream()
            .map(RegisteredInstance::output)
            .filter(Objects::nonNull)
            .findFirst()
            .map(Retest::quote)
            .orElse("");
  }
}
