package dev.muster.config.restarter;

import dev.muster.config.controller.evidence.ProcessWatch;
import dev.muster.config.controller.evidence.Turnover;
import dev.muster.config.controller.signal.Signals;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Past;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.store.replicated.ClusterClock;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the processes of one application and profile from round to round, while any needs a
 * restart. A new leader starts a new watch, so a successor then settles again. Not thread-safe.
 */
final class GroupWatch {
  /**
   * A change that is noticed later than this is compared with the time just before it is noticed.
   */
  private static final long NOTICE_MILLIS_MAX = 60_000;

  /** A deployment ends an old process this soon after a new one is ready: one period of a probe. */
  private static final long HANDOVER_MILLIS = 15_000;

  private final Signals signals;
  private final ClusterClock clock;

  /** By client and start. */
  private Map<String, Seen> previous = Map.of();

  private @Nullable CountWatch counts;
  private boolean isFirst = true;
  private long turnoverMillis;
  private @Nullable Loss loss;

  /** The end of a process that had started with the change, without anybody asking for it. */
  private record Loss(String name, long wellMillis, long atMillis) {}

  GroupWatch(Signals signals) {
    this.signals = signals;
    this.clock = signals.clock();
  }

  /** Returns whether there is anything to watch. */
  static boolean isActive(RestartRecord record, List<Replica> replicas) {
    return record.permit() != null || needs(replicas).findAny().isPresent();
  }

  private static Stream<Need> needs(List<Replica> replicas) {
    return replicas.stream()
        .filter(each -> !each.isGone())
        .flatMap(each -> Stream.ofNullable(each.uptake().need()));
  }

  /** Takes the processes of one round, which stands for the time since the previous one. */
  Group observe(
      Restarts restarts, RestartRecord record, List<Replica> replicas, long elapsedMillis) {
    Past past = past(record, replicas);
    if (counts == null || !counts.comparesWith(past)) {
      counts = new CountWatch(signals, record.cohort(), past);
      loss = null;
    }
    Permit permit = record.permit();
    List<Replica> running =
        replicas.stream().filter(each -> !each.isGone() && isKnown(each)).toList();
    List<Replica> gone = replicas.stream().filter(Replica::isGone).toList();
    List<Seen> seen =
        counts.judge(
            restarts,
            permit,
            running.stream().map(each -> byHealth(each, permit, elapsedMillis)).toList(),
            gone,
            elapsedMillis);

    Map<String, Seen> current =
        seen.stream().collect(Collectors.toMap(each -> key(each.replica()), each -> each));
    previous.forEach(
        (key, last) -> {
          if (!current.containsKey(key) && isLoss(last, past, permit)) {
            loss =
                new Loss(
                    last.replica().name(),
                    clock.ageMillis(last.replica().start().createdMillis()),
                    clock.millis());
          }
        });
    previous = current;
    isFirst = false;
    return new Group(
        record.withPast(counts.past()),
        seen,
        gone,
        counts.doubt(),
        turnover(seen, gone, permit, elapsedMillis));
  }

  /**
   * A newer change gets a new baseline, so that failures from before it hold nothing. That waits
   * for the permit, or a failing successor would set the standard for the next one.
   */
  private Past past(RestartRecord record, List<Replica> replicas) {
    Target newest =
        record.permit() != null
            ? record.permit().target()
            : needs(replicas)
                .map(Need::target)
                .max(Comparator.comparingLong(Target::revision))
                .orElseThrow();
    Past stored = record.past();
    if (stored != null && (record.permit() != null || stored.revision() == newest.revision())) {
      return stored;
    }
    long millis = Math.max(newest.millis(), record.excusedMillis());
    return new Past(
        newest.revision(),
        clock.ageMillis(millis) < NOTICE_MILLIS_MAX ? millis : clock.millis(),
        new TreeMap<>());
  }

  /** A client that neither registers, consents nor reports may have ended long ago. */
  private boolean isKnown(Replica replica) {
    return replica.isRegistered()
        || replica.stored() != null
        || replica.uptake().isReported()
        || isYoung(replica);
  }

  private boolean isYoung(Replica replica) {
    return clock.ageMillis(replica.start().createdMillis()) < ProcessWatch.START_MILLIS_MAX;
  }

  private static String key(Replica replica) {
    return replica.client() + " " + replica.start().createdRevision();
  }

  private Seen byHealth(Replica replica, @Nullable Permit permit, long elapsedMillis) {
    boolean isSuccessor = permit != null && replica.succeeds(permit);
    boolean isStarting =
        replica.stored() != null
            ? replica.stored().warmsUp(clock::ageMillis)
            : !replica.isRegistered()
                && (!replica.uptake().isReported() || replica.uptake().isRejected());
    Long unhealthyMillis = replica.unhealthyMillis();
    if (isStarting) {
      return new Seen(replica, null, true, false, 0);
    } else if (unhealthyMillis != null) {
      return new Seen(
          replica,
          new Seen.Failure(ReasonKind.UNHEALTHY.of(replica.name()), unhealthyMillis),
          false,
          false,
          0);
    }
    Seen last = previous.get(key(replica));
    long wellMillis = last != null && last.isHealthy() ? last.wellMillis() + elapsedMillis : 0;
    return new Seen(
        replica,
        null,
        false,
        true,
        isFirst && !isSuccessor ? clock.ageMillis(replica.start().createdMillis()) : wellMillis);
  }

  private boolean comesOrGoes(Seen process) {
    return process.isStarting()
        || process.replica().isDrained()
        || (process.isHealthy() && process.wellMillis() < HANDOVER_MILLIS);
  }

  private boolean isLoss(Seen last, Past past, @Nullable Permit permit) {
    Replica replica = last.replica();
    return !last.isStarting()
        && last.need() == null
        && isYoung(replica)
        && replica.start().createdRevision() > past.revision()
        && replica.uptake().revisions().contains(past.revision())
        && (permit == null || !replica.holds(permit));
  }

  /**
   * Lets a deployment, an autoscaler or a supervisor finish first. The wait is bounded, because a
   * process can stay drained or in a crash loop for days.
   */
  private @Nullable Status turnover(
      List<Seen> running, List<Replica> gone, @Nullable Permit permit, long elapsedMillis) {
    Stream<Replica> crashed =
        gone.stream()
            .filter(
                each -> {
                  Long millis = each.unhealthyMillis();
                  return !each.process().isEnded()
                      && !each.says(Consent::exiting)
                      && millis != null
                      && clock.ageMillis(millis) < Turnover.AFTERMATH_MILLIS;
                });
    Optional<Replica> other =
        Stream.concat(crashed, running.stream().filter(this::comesOrGoes).map(Seen::replica))
            .filter(each -> permit == null || !each.holds(permit))
            .findFirst();
    turnoverMillis = other.isPresent() ? turnoverMillis + elapsedMillis : 0;

    // A value that ends its process late looks like scaling down, until another one outlives it.
    Loss lost = loss;
    if (lost != null
        && clock.ageMillis(lost.atMillis) < Succession.OVERDUE_MILLIS
        && running.stream()
            .noneMatch(
                each ->
                    each.need() == null
                        && each.replica().stored() != null
                        && each.wellMillis() >= lost.wellMillis + Turnover.OUTLIVE_MILLIS)) {
      return Status.waiting(ReasonKind.SUCCESSOR_ENDED.of(lost.name));
    }
    return other
        .filter(any -> turnoverMillis < ProcessWatch.START_MILLIS_MAX)
        .map(each -> Status.running(ReasonKind.AWAITS_TURNOVER.of(each.name())))
        .orElse(null);
  }
}
