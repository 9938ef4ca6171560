package dev.muster.config.restarter;

import dev.muster.config.controller.CanaryPolicy;
import dev.muster.config.controller.evidence.CohortFindings;
import dev.muster.config.controller.evidence.Member;
import dev.muster.config.controller.evidence.Member.Condition;
import dev.muster.config.controller.evidence.Member.Use;
import dev.muster.config.controller.evidence.Observed;
import dev.muster.config.controller.evidence.Standing;
import dev.muster.config.controller.evidence.Trial;
import dev.muster.config.controller.signal.Measurement;
import dev.muster.config.controller.signal.Objection;
import dev.muster.config.controller.signal.Signal;
import dev.muster.config.controller.signal.Signals;
import dev.muster.config.reason.Reason;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord.Past;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Cohort;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the requests and sources of one application and profile with the signals of a trial, also
 * if the change has neither a rollout nor a bake time. To the signals, every process is served the
 * change, and those that need no restart for it use it. Not thread-safe.
 */
final class CountWatch {

  private final Signals sources;
  private final List<Signal> signals;
  private final Cohort cohort;
  private final Past past;
  private boolean judgesRequests = true;
  private @Nullable Objection doubt;

  CountWatch(Signals sources, Cohort cohort, Past past) {
    this.sources = sources;
    this.signals = sources.ofCounts();
    this.cohort = cohort;
    this.past = past;
    signals.forEach(signal -> signal.restore(past.baselines().get(signal.cause().name())));
  }

  boolean comparesWith(Past other) {
    return other.revision() == past.revision() && other.untilMillis() == past.untilMillis();
  }

  Past past() {
    SortedMap<String, String> baselines = new TreeMap<>();
    signals.forEach(
        signal -> baselines.compute(signal.cause().name(), (name, none) -> signal.baseline()));
    return new Past(past.revision(), past.untilMillis(), baselines);
  }

  /** Returns why the latest round did not let the successors pass, or null. */
  @Nullable Objection doubt() {
    return doubt;
  }

  /** Takes the processes as their health shows them, and adds what their counts show. */
  List<Seen> judge(
      Restarts restarts,
      @Nullable Permit permit,
      List<Seen> running,
      List<Replica> gone,
      long elapsedMillis) {
    running.stream()
        .flatMap(each -> Stream.ofNullable(each.need()))
        .findFirst()
        .ifPresent(need -> judgesRequests = need.judgesRequests());
    List<Observed> observed =
        running.stream().filter(Seen::isHealthy).map(each -> observe(each, permit)).toList();
    List<Member> members =
        Stream.concat(running.stream().map(Seen::replica), gone.stream())
            .map(each -> member(each, permit))
            .toList();
    boolean isDue =
        permit != null
            && running.stream()
                .anyMatch(
                    each ->
                        each.replica().succeeds(permit)
                            && each.wellMillis() >= Succession.settleMillis(permit));
    Trial trial = Trial.withoutPlan(restarts, past.untilMillis(), judgesRequests);
    var round =
        new Signal.Round(
            trial,
            new CanaryPolicy(trial),
            CohortFindings.of(cohort, observed),
            members,
            isDue,
            elapsedMillis);

    List<Measurement> measured =
        signals.stream().flatMap(signal -> Stream.ofNullable(signal.measure(round))).toList();
    doubt =
        measured.stream()
            .flatMap(each -> Stream.ofNullable(each.objection()))
            .max(Objection.BY_WEIGHT)
            .orElse(null);
    Map<String, Reason> failures = new HashMap<>();
    for (Measurement each : measured) {
      each.failing(any -> true)
          .forEach(
              process ->
                  failures.putIfAbsent(
                      process.client(), each.wording().failure().apply(List.of(process))));
    }
    return running.stream()
        .map(
            each -> {
              Reason failure = failures.get(each.replica().client());
              return failure != null
                  ? new Seen(
                      each.replica(), new Seen.Failure(failure, Long.MAX_VALUE), false, false, 0)
                  : new Seen(
                      each.replica(),
                      each.failure(),
                      each.isStarting(),
                      each.isServing() && !failsMost(restarts, each.replica()),
                      each.wellMillis());
            })
        .toList();
  }

  private boolean failsMost(Restarts restarts, Replica replica) {
    return judgesRequests
        && sources.failsMost(restarts.namespace(), cohort.application(), replica.client());
  }

  private Observed observe(Seen process, @Nullable Permit permit) {
    Member member = member(process.replica(), permit);
    return new Observed(
        member,
        member.use().isInUse() ? Standing.TRYING : Standing.NEEDS_RESTART,
        process.wellMillis(),
        0,
        !member.traits().ranBefore(),
        false);
  }

  private Member member(Replica replica, @Nullable Permit permit) {
    long startMillis = replica.start().createdMillis();
    boolean ranBefore = startMillis < past.untilMillis();
    boolean isUser =
        permit != null
            && (replica.succeeds(permit)
                || (replica.stored() != null
                    && !replica.isGone()
                    && replica.uses(permit.target())));
    return new Member(
        replica.client(),
        cohort,
        Collections.emptySortedSet(),
        new Member.Traits(true, false, false, ranBefore, false, ""),
        new Member.Exposure(
            true,
            sources.clock().ageMillis(past.untilMillis()),
            ranBefore ? null : startMillis,
            null,
            isUser ? Use.APPLIED : Use.NEEDS_RESTART,
            Member.Restart.UNNEEDED,
            false,
            Long.MAX_VALUE),
        new Member.Vitals(Condition.HEALTHY, 0, replica.isGone(), replica.process().instances()));
  }
}
