package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Retest.Cause;
import dev.muster.supervision.controller.evidence.CohortFindings;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Member.Condition;
import dev.muster.supervision.controller.evidence.Observed;
import dev.muster.supervision.controller.evidence.Standing;
import dev.muster.supervision.controller.signal.Measurement.Sample;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
    return new Measurement(
        samples,
        0,
        objection(round),
        new Wording(
            failing ->
                ReasonKind.UNHEALTHY.of(Wording.names(failing)).and(Wording.checkOutput(failing)),
            failing ->
                ReasonKind.UNHEALTHY_TWICE
                    .of(failing.get(0).member().name())
                    .and(Wording.checkOutput(failing)),
            // Muster cannot tell whether a process has any health check behind its status.
            cohort.count(each -> each.usesChange() && each.member().run().isRegistered()) > 0
                ? "their status in the registry"
                : "",
            0));
  }

  /** A healthy process does not pass the change for others that may have failed with it. */
  private static @Nullable Objection objection(Round round) {
    CohortFindings cohort = round.cohort();
    if (cohort.has(Standing.SETTLING)) {
      return Objection.Kind.PENDING.because(ReasonKind.JUST_UNHEALTHY.of(round.name()));
    }
    List<Observed> unknown =
        cohort.processes().stream().filter(Observed::hasUnknownHealth).toList();
    return unknown.isEmpty() || !cohort.has(Standing.TRYING)
        ? null
        : Objection.Kind.UNTRIED.because(
            ReasonKind.HEALTH_UNKNOWN.of(round.name(), Wording.names(unknown)));
  }
}
