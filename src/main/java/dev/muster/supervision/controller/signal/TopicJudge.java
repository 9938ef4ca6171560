package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.signal.CountRound.Role;
import dev.muster.supervision.controller.signal.CountRound.Subject;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.RequestHistory;
import dev.muster.supervision.traffic.TrafficLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Doubts a change if its Kafka consumers have lost a topic: no process with the change holds a
 * partition of a topic that every process held before, and that a peer still holds.
 *
 * <p>Such a consumer usually stays healthy and logs no errors, while its peers take over its
 * partitions. Messages are not counted, because a healthy consumer can be silent for minutes. An
 * instance serves one cohort and change, and is not thread-safe.
 */
public final class TopicJudge {
  private final RequestHistory history;
  private final ClusterClock clock;
  private final DoubtTimer timer = new DoubtTimer();
  private boolean isMeasured;

  /** The topics that every process held before the change; null if no process held any. */
  private @Nullable List<String> earlier;

  /**
   * What the topics say in one round.
   *
   * @param objection why the change cannot pass now, or null
   * @param areKept whether there are earlier topics, and processes with the change hold them all
   * @param omitted names the topics that the cohort consumes, and no process with the change holds
   */
  public record Result(@Nullable Objection objection, boolean areKept, Reason omitted) {}

  TopicJudge(RequestHistory history, ClusterClock clock) {
    this.history = history;
    this.clock = clock;
  }

  /** Returns what a later leader needs to know about the time before the change, or null. */
  public @Nullable String baseline() {
    return earlier == null ? null : String.join(",", earlier);
  }

  /** Takes over an earlier {@link #baseline}, before the first round. */
  public void restore(@Nullable String stored) {
    if (stored != null) {
      earlier = stored.isEmpty() ? List.of() : List.of(stored.split(",", -1));
      isMeasured = true;
    }
  }

  /**
   * Takes one round.
   *
   * @param isExempt tells whether the change is an undo, or a person has accepted the doubt
   */
  public Result judge(CountRound round, BooleanSupplier isExempt) {
    if (!isMeasured && round.exposedMillis() >= 0) {
      measure(round);
    }
    List<String> expected = earlier == null ? List.of() : earlier;
    List<Subject> users =
        earlier == null || !round.isDue() || round.retest() != null
            ? List.of()
            : round.select(each -> each.usesChange() && !cannotLook(round, each));
    List<String> missing =
        expected.stream()
            .filter(topic -> sinceChange(round, users).noneMatch(each -> each.holds(topic)))
            .toList();
    List<String> lost =
        users.isEmpty()
            ? List.of()
            : missing.stream().filter(topic -> isHeldByPeer(round, topic)).toList();
    if (lost.isEmpty() || isExempt.getAsBoolean()) {
      timer.reset();
      boolean areKept = !users.isEmpty() && !expected.isEmpty() && missing.isEmpty();
      return new Result(
          null, areKept, users.isEmpty() ? Reason.NONE : unjudged(round, users, missing));
    }
    Objection doubt = timer.object(round, describe(round, users, lost));
    // A process that has just got its partitions alarms nobody. The timer runs all the same, so
    // that a consumer that keeps joining and leaving is halted too.
    boolean maySettle =
        doubt.kind() == Objection.Kind.DOUBTFUL
            && lost.stream()
                .allMatch(topic -> sinceChange(round, users).anyMatch(each -> each.mayGet(topic)));
    return new Result(
        maySettle
            ? Objection.Kind.PENDING.because(ReasonKind.PARTITIONS_DUE.of(round.name()))
            : doubt,
        false,
        Reason.NONE);
  }

  /**
   * Names the topics without evidence. A healthy canary may get no partition of a small topic, and
   * a topic that all processes have lost has no peer to compare with.
   */
  private Reason unjudged(CountRound round, List<Subject> users, List<String> missing) {
    Stream<String> consumed =
        round.subjects().stream()
            .flatMap(each -> assignments(round, each).listed())
            .map(Map.Entry::getKey);
    List<String> topics =
        Stream.concat(missing.stream(), consumed)
            .distinct()
            .filter(topic -> sinceChange(round, users).noneMatch(each -> each.holds(topic)))
            .sorted()
            .toList();
    return topics.isEmpty()
        ? Reason.NONE
        : ReasonKind.TOPICS_NOT_JUDGED.of(round.cohort().application(), quote(topics));
  }

  /** Finds the earlier topics, as soon as there are reports. */
  private void measure(CountRound round) {
    List<Subject> running = round.select(each -> each.run().isAlive() && !each.isNew());
    isMeasured = running.stream().anyMatch(each -> !intervals(round, each).isEmpty());
    List<Witness> witnesses =
        running.stream()
            .filter(each -> !cannotLook(round, each))
            .map(each ->
                new Witness(
                    assignments(round, each).before(round.exposedMillis()), each.ranPublished()))
            .toList();
    Map<String, Long> partitions = new TreeMap<>();
    round.subjects().stream()
        .flatMap(each -> assignments(round, each).listed())
        .forEach(each -> partitions.merge(each.getKey(), each.getValue() + 1, Math::max));
    if (isMeasured && !partitions.isEmpty()) {
      earlier =
          partitions.entrySet().stream()
              .filter(each -> wasHeldByAll(each.getKey(), each.getValue(), witnesses))
              .map(Map.Entry::getKey)
              .limit(TrafficLimits.TOPICS_MAX)
              .toList();
    }
  }

  /** A process that ran when the change first reached its cohort. */
  private record Witness(Assignments past, boolean ranPublished) {}

  /**
   * A process without a partition may be a standby. It may also be new, in a rebalance, or broken
   * by an earlier canary, and none of these must let a mistake pass. The number of partitions tells
   * which is more likely.
   */
  private static boolean wasHeldByAll(String topic, long partitions, List<Witness> witnesses) {
    // A lone process's peer may be restarting.
    if (partitions < Math.max(2, witnesses.size())) {
      return witnesses.size() > 1 && witnesses.stream().allMatch(each -> each.past.holds(topic));
    }
    return witnesses.stream().anyMatch(each -> each.past.hasHeld(topic))
        && witnesses.stream().noneMatch(each -> each.ranPublished && each.past.lacks(topic));
  }

  /**
   * One round without a doubt lets a change pass. So a peer's rebalance or restart does not end the
   * doubt, and neither does a leader that has yet to get the peer's reports.
   */
  private boolean isHeldByPeer(CountRound round, String topic) {
    return round.subjects().stream()
        .filter(each -> !each.usesChange())
        .anyMatch(each ->
            intervals(round, each).isEmpty()
                ? each.role() != Role.NONE
                : assignments(round, each).within(TrafficLimits.SILENCE_MILLIS).hasHeld(topic));
  }

  /** Returns whether a process reports its sources without topics, as a native image does. */
  private boolean cannotLook(CountRound round, Subject process) {
    List<Interval> all = intervals(round, process);
    return !all.isEmpty()
        && all.get(all.size() - 1).sources() != null
        && Assignments.of(all, clock).isEmpty();
  }

  private Reason describe(CountRound round, List<Subject> users, List<String> lost) {
    List<String> gained =
        sinceChange(round, users)
            .flatMap(each -> each.listed().map(Map.Entry::getKey).distinct().filter(each::holds))
            .distinct()
            .filter(topic -> !isHeldByPeer(round, topic))
            .sorted()
            .toList();
    String names = Wording.list(users.stream().map(each -> each.run().name()).distinct().toList());
    return ReasonKind.LOST_TOPICS
        .of(quote(lost), names)
        .and(gained.isEmpty() ? Reason.NONE : ReasonKind.NEW_TOPICS.of(quote(gained)));
  }

  private static String quote(List<String> topics) {
    return Wording.list(topics.stream().map(each -> "`" + each + "`").toList());
  }

  private Stream<Assignments> sinceChange(CountRound round, List<Subject> users) {
    return users.stream().map(each -> assignments(round, each).within(each.changeMillis()));
  }

  private Assignments assignments(CountRound round, Subject process) {
    return Assignments.of(intervals(round, process), clock);
  }

  private List<Interval> intervals(CountRound round, Subject process) {
    return history.of(round.namespace(), round.cohort().application(), process.client());
  }
}
