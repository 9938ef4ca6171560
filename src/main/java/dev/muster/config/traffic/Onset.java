package dev.muster.config.traffic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The moment at which an application's processes took up a change, and may have begun to fail
 * requests. The methods take one history for each process, and are pure.
 *
 * @param before how the application was doing until then
 */
public record Onset(long millis, RequestCounts before) {
  /** Failures that follow more than this time of good service have probably another cause. */
  private static final long DELAY_MILLIS_MAX = 120_000;

  /** A process that ended this long before the change is no part of the baseline. */
  private static final long PREDECESSOR_MILLIS = 300_000;

  private static final long WARM_UP_MILLIS = 60_000;

  /** Requests that are no worse than these are no worse than any baseline. */
  private static final RequestCounts FLAWLESS =
      new RequestCounts(1_000_000, 0, 0, RequestCounts.NONE.slower());

  /** Returns the onset at a moment, or null if no process was running shortly before it. */
  public static @Nullable Onset at(List<List<Interval>> histories, long millis) {
    return histories.stream()
        .map(history -> history.stream().filter(each -> each.fromMillis() < millis).toList())
        .filter(
            past ->
                !past.isEmpty()
                    && past.get(past.size() - 1).toMillis() > millis - PREDECESSOR_MILLIS)
        .map(Stretch::baseline)
        .reduce(RequestCounts::plus)
        .map(before -> new Onset(millis, before))
        .orElse(null);
  }

  /** Returns how many requests have succeeded with the configurations applied since a moment. */
  public static long successesSince(List<List<Interval>> histories, long millis) {
    return histories.stream()
        .flatMap(List::stream)
        .filter(each -> each.appliedMillis() >= millis)
        .map(Interval::counts)
        .mapToLong(each -> each.all() - each.serverErrors() - each.clientErrors())
        .sum();
  }

  /** Returns how the latest requests of some processes are worse than before, or null. */
  public @Nullable Regression current(List<List<Interval>> histories) {
    var latest = histories.stream().flatMap(history -> latestStretch(history, millis).stream());
    return Regression.find(before, Stretch.sum(latest.toList()));
  }

  /**
   * Returns the onset of failures that began soon after a moment and still last, or null.
   *
   * @param nextChangeMillis the time from which a new configuration belongs to a later change
   */
  public static @Nullable Onset find(
      List<List<Interval>> histories, long millis, long nextChangeMillis) {
    long latestMillis = Math.min(millis + DELAY_MILLIS_MAX, nextChangeMillis);
    List<Interval> lasting =
        histories.stream()
            .map(history -> latestStretch(history, millis))
            .filter(stretch -> !stretch.isEmpty() && stretch.get(0).fromMillis() < latestMillis)
            .flatMap(List::stream)
            .filter(each -> each.appliedMillis() < nextChangeMillis)
            .toList();
    RequestCounts after = Stretch.sum(lasting);
    if (Regression.find(FLAWLESS, after) == null) {
      return null; // Saves the work of a baseline, in the usual case.
    }
    Onset onset = at(histories, millis);
    return onset != null && Regression.find(onset.before, after) != null ? onset : null;
  }

  /** Returns the steady end of a history, among the configurations applied since a moment. */
  private static List<Interval> latestStretch(List<Interval> history, long sinceMillis) {
    List<Interval> since =
        history.stream()
            .filter(each -> each.appliedMillis() >= sinceMillis)
            .map(Onset::excuseWarmUp)
            .toList();
    if (since.isEmpty()) {
      return since;
    }
    long fromMillis = Stretch.latest(since).fromMillis();
    return since.stream().filter(each -> each.fromMillis() >= fromMillis).toList();
  }

  /** A process may be slow in its first minute, but its errors count. */
  private static Interval excuseWarmUp(Interval at) {
    if (at.fromMillis() >= at.startedMillis() + WARM_UP_MILLIS) {
      return at;
    }
    RequestCounts counts = at.counts();
    var errors =
        new RequestCounts(
            counts.all(),
            counts.serverErrors(),
            counts.clientErrors(),
            RequestCounts.NONE.slower());
    return new Interval(
        at.startedMillis(), at.appliedMillis(), at.fromMillis(), at.toMillis(), errors);
  }
}
