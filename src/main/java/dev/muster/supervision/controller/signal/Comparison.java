package dev.muster.supervision.controller.signal;

import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.Regression;
import dev.muster.supervision.traffic.RequestCounts;
import dev.muster.supervision.traffic.Stretch;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A process's latest requests, beside its baseline. Immutable.
 *
 * @param requests how many it has served since it got or lost the change
 * @param regression null unless it is clearly worse
 */
record Comparison(
    Interval newest,
    long requests,
    RequestCounts before,
    RequestCounts after,
    @Nullable Regression regression,
    boolean isRaised,
    long wellSinceMillis)
    implements CountJudge.Compared<RequestCounts> {
  /** Fewer requests do not show that a process is well. */
  static final int REQUESTS_MIN = 5;

  /**
   * Requests are forgotten once they are older than the window, and this many have followed them.
   */
  private static final int WINDOW_REQUESTS = 200;

  /**
   * Compares the end of a history, which must not be empty, with a baseline.
   *
   * @param ageMillis the time since the process got or lost the change
   */
  static Comparison of(
      ClusterClock clock,
      List<Interval> history,
      long ageMillis,
      RequestCounts before,
      @Nullable Comparison last) {
    Interval newest = history.get(history.size() - 1);
    LongPredicate isSince =
        millis -> clock.ageMillis(millis) <= ageMillis + Baseline.TOLERANCE_MILLIS;
    List<Interval> since = CountJudge.since(clock, history, ageMillis);
    Stretch stretch = latest(clock, since);
    Regression regression = Regression.find(before, stretch.counts());
    if (regression != null && regression.kind() == Regression.Kind.SLOW) {
      long warmUpMillis = hasPast(history, isSince) ? 0 : TrialTimes.WARM_UP_MILLIS;
      List<Interval> warm =
          since.stream()
              .filter(each -> each.fromMillis() >= each.startedMillis() + warmUpMillis)
              .filter(each -> each.fromMillis() >= each.appliedMillis() + TrialTimes.REFRESH_MILLIS)
              .toList();
      regression = Regression.find(before, latest(clock, warm).counts());
    }
    boolean isRaised = Regression.isPossible(before, stretch.counts());
    long wellSinceMillis = last == null ? stretch.fromMillis() : last.wellSinceMillis;
    return new Comparison(
        newest,
        Stretch.sum(since).all(),
        before,
        stretch.counts(),
        regression,
        isRaised,
        isRaised ? clock.millis() : wellSinceMillis);
  }

  /** Users may have left a failed canary, so it needs no requests to get the change again. */
  @Override
  public boolean isConclusive(boolean isRecovering) {
    return requests >= REQUESTS_MIN || isRecovering;
  }

  /** The history merges old intervals, after which a burst of errors no longer stands out. */
  private static Stretch latest(ClusterClock clock, List<Interval> intervals) {
    int start = intervals.size();
    long requests = 0;
    while (start > 0
        && (requests < WINDOW_REQUESTS
            || clock.ageMillis(intervals.get(start - 1).fromMillis())
                <= TrialTimes.REQUESTS_WINDOW_MILLIS)) {
      requests += intervals.get(--start).counts().all();
    }
    return intervals.isEmpty()
        ? new Stretch(clock.millis(), RequestCounts.NONE)
        : Stretch.latest(intervals.subList(start, intervals.size()));
  }

  /** Returns whether the process's current run served some fast requests before the change. */
  private static boolean hasPast(List<Interval> history, LongPredicate isSince) {
    long startedMillis = history.get(history.size() - 1).startedMillis();
    RequestCounts past =
        Stretch.sum(
            history.stream()
                .filter(each ->
                    each.startedMillis() == startedMillis && !isSince.test(each.appliedMillis()))
                .toList());
    return past.all() - past.slower().get(Regression.FIRST_SLOW_BUCKET) >= REQUESTS_MIN;
  }
}
