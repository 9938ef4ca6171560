package dev.muster.config.restarter;

import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Permit.Ground;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Target.Purpose;
import java.util.Comparator;
import java.util.stream.Stream;

/** A process that could get the permit, and the content that it would get it for. */
record Candidate(Seen process, Need need, Ground ground) {

  /** The oldest process has the longest proof that it works, so it stays until the end. */
  static final Comparator<Candidate> ORDER =
      Comparator.comparing((Candidate each) -> !each.isCure())
          .thenComparing(each -> each.need.target().purpose())
          .thenComparing(each -> each.process.isServing())
          .thenComparing(each -> each.process.replica().says(Consent::holdsLocks))
          .thenComparing(each -> -each.process.replica().start().createdRevision())
          .thenComparing(Candidate::name);

  /** Returns the processes that need a restart, unless they are starting or were drained. */
  static Stream<Candidate> all(Group group) {
    return group.running().stream()
        .flatMap(
            each -> {
              Need need = each.need();
              if (need == null || each.replica().isDrained()) {
                return Stream.empty();
              }
              boolean isCure =
                  need.target().is(Purpose.UNDO)
                      ? !each.isHealthy()
                      : each.failure() != null
                          && !each.failsAfter(changeMillis(group.record(), need.target()));
              return isCure || !each.isStarting()
                  ? Stream.of(new Candidate(each, need, isCure ? Ground.FAILING : Ground.WELL))
                  : Stream.empty();
            });
  }

  /** Returns the time that divides the older failures from those that hold a target's restarts. */
  static long changeMillis(RestartRecord record, Target target) {
    // A halt or an abort leaves no date, so the moment when the leader noticed it stands in.
    long noticedMillis =
        target.is(Purpose.UNDO) && record.past() != null ? record.past().untilMillis() : 0;
    return Math.max(Math.max(target.millis(), noticedMillis), record.excusedMillis());
  }

  /**
   * Returns whether the process fails, and the content may end that. It then has nothing to lose.
   */
  boolean isCure() {
    return ground == Ground.FAILING
        || (ground == Ground.BROKEN_SUCCESSOR && !need.target().is(Purpose.RETEST));
  }

  boolean needsSpare() {
    return !isCure() && !process.replica().says(Consent::single);
  }

  String name() {
    return process.replica().name();
  }
}
