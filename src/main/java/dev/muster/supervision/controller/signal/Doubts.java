package dev.muster.supervision.controller.signal;

import dev.muster.config.reason.ReasonKind;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.CountRound.Role;
import dev.muster.supervision.controller.signal.CountRound.Subject;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.Regression;
import dev.muster.supervision.traffic.RequestCounts;
import dev.muster.supervision.traffic.Stretch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds signs of harm in a cohort's requests that prove no failure, but allow no pass either: most
 * of a few requests fail, or the processes with the change have lost their traffic. Not
 * thread-safe.
 */
final class Doubts {
  /** If fewer requests were to be expected, their absence may be chance. */
  private static final int EXPECTED_REQUESTS_MIN = 10;

  /** A process has lost its traffic if it gets at most this share of it. */
  private static final double LOST_SHARE = 0.02;

  /** In less time, a process that has just started could be taken for a standby. */
  private static final long SAMPLE_MILLIS_MIN = 30_000;

  private final ClusterClock clock;

  /** Requests per millisecond before the change, by client. A long step outlasts the history. */
  private final Map<String, Double> earlierRates = new HashMap<>();

  private final DoubtTimer timer = new DoubtTimer();

  Doubts(ClusterClock clock) {
    this.clock = clock;
  }

  /** Takes one round, and returns the doubt that stands in the way of its result, or null. */
  @Nullable Objection update(
      CountRound round,
      Map<String, Comparison> comparisons,
      Function<Subject, List<Interval>> history) {
    List<Subject> users =
        round.subjects().stream()
            .filter(each -> each.usesChange() && comparisons.containsKey(each.client()))
            .toList();
    List<Subject> peers =
        round.subjects().stream()
            .filter(each -> each.role() != Role.NONE && !each.usesChange())
            .limit(Baseline.PROCESSES_MAX)
            .toList();
    earlierRates.keySet().retainAll(comparisons.keySet());
    if (!peers.isEmpty()) {
      users.forEach(each ->
          earlierRates.computeIfAbsent(each.client(), first -> earlierRate(each, round, history)));
    }
    ReasonKind kind;
    if (!round.isDue() || users.isEmpty() || round.retest() != null) {
      kind = null;
    } else if (mostFail(
        users.stream()
            .map(each -> Objects.requireNonNull(comparisons.get(each.client())))
            .toList())) {
      kind = ReasonKind.FEW_AND_FAILING;
    } else {
      kind =
          users.stream().allMatch(each -> hasLostTraffic(each, peers, history))
              ? ReasonKind.LOST_TRAFFIC
              : null;
    }
    if (kind == null) {
      timer.reset();
      return null;
    }
    return timer.object(
        round,
        kind.of(Wording.list(users.stream().map(each -> each.run().name()).distinct().toList())));
  }

  /**
   * One stray error is no doubt, and neither is a failure that is clear or older than the change.
   */
  private static boolean mostFail(List<Comparison> all) {
    RequestCounts before = all.get(0).before();
    RequestCounts after =
        all.stream().map(Comparison::after).reduce(RequestCounts.NONE, RequestCounts::plus);
    // The first callers of an idle application may be scanners.
    boolean wasIdle = before.all() < Comparison.REQUESTS_MIN;
    ToLongFunction<RequestCounts> failures =
        counts -> counts.serverErrors() + (wasIdle ? 0 : counts.clientErrors());
    return failures.applyAsLong(after) > Math.max(1, after.all() / 2)
        && 4 * failures.applyAsLong(before) <= before.all()
        && Regression.find(before, after) == null;
  }

  private boolean hasLostTraffic(
      Subject process, List<Subject> peers, Function<Subject, List<Interval>> history) {
    long millis = Math.min(TrialTimes.REQUESTS_WINDOW_MILLIS, process.wellMillis());
    Predicate<Interval> isRecent = each -> clock.ageMillis(each.fromMillis()) <= millis;
    // Peers report less often, so their latest interval may begin before the window.
    Predicate<Interval> overlaps = each -> clock.ageMillis(each.toMillis()) <= millis;
    double ofPeers =
        peers.stream()
            .flatMapToDouble(each -> rate(history.apply(each), overlaps).stream())
            .average()
            .orElse(0);
    double expected = Math.min(ofPeers, earlierRates.getOrDefault(process.client(), 0.0));
    return expected * millis >= EXPECTED_REQUESTS_MIN
        && rate(history.apply(process), isRecent).orElse(expected) <= LOST_SHARE * expected;
  }

  /**
   * Returns a process's traffic just before the change. Muster does not know which process a new
   * one replaces, so it expects no more than the least busy one had, which may be a standby.
   */
  private double earlierRate(
      Subject process, CountRound round, Function<Subject, List<Interval>> history) {
    long ageMillis = process.changeMillis();
    Predicate<Interval> isEarlier =
        each ->
            clock.ageMillis(each.appliedMillis()) > ageMillis + Baseline.TOLERANCE_MILLIS
                && clock.ageMillis(each.toMillis()) < ageMillis + TrialTimes.REQUESTS_WINDOW_MILLIS;
    // A new process begins to count a moment before it is selected.
    OptionalDouble own =
        process.isNew() ? OptionalDouble.empty() : rate(history.apply(process), isEarlier);
    return own.orElseGet(() ->
        round.subjects().stream()
            .filter(each -> showsUsualTraffic(each, round, history))
            .flatMapToDouble(each -> rateBefore(history.apply(each), round.sinceMillis()).stream())
            .limit(Baseline.PROCESSES_MAX)
            .min()
            .orElse(0));
  }

  /**
   * Returns the traffic just before a moment. Later traffic says nothing, because a standby serves
   * while the canary restarts. If the history does not reach back that far, its start stands in.
   */
  private static OptionalDouble rateBefore(List<Interval> history, long millis) {
    if (history.isEmpty()) {
      return OptionalDouble.empty();
    }
    long untilMillis = Math.max(millis, history.get(0).toMillis() + SAMPLE_MILLIS_MIN);
    return rate(
        history,
        each ->
            each.toMillis() <= untilMillis
                && each.toMillis() > untilMillis - TrialTimes.REQUESTS_WINDOW_MILLIS);
  }

  /**
   * Returns whether a process ran the published content when the trial began. The victim of an
   * earlier bad change would otherwise look like a standby, and let the same mistake pass.
   */
  private static boolean showsUsualTraffic(
      Subject process, CountRound round, Function<Subject, List<Interval>> history) {
    long sinceMillis = round.sinceMillis();
    return process.ranPublished()
        && (!process.run().isEnded()
            || history.apply(process).stream().anyMatch(each -> each.toMillis() >= sinceMillis));
  }

  /** Returns the requests per millisecond in some intervals, unless there are none. */
  private static OptionalDouble rate(List<Interval> history, Predicate<Interval> filter) {
    List<Interval> selected = history.stream().filter(filter).toList();
    long millis = selected.stream().mapToLong(each -> each.toMillis() - each.fromMillis()).sum();
    return millis == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of((double) Stretch.sum(selected).all() / millis);
  }
}
