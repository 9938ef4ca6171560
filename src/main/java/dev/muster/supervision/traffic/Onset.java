package dev.muster.supervision.traffic;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The moment at which an application's processes took up a change, and may have begun to fail. The
 * methods take one history for each process, and are pure.
 *
 * @param before how the application was doing until then
 */
public record Onset(long millis, RequestCounts before, SourceBaseline sourcesBefore)
    implements Symptom {
  /** Failures that follow more than this time of good service have probably another cause. */
  static final long DELAY_MILLIS_MAX = 120_000;

  /** A process that ended this long before the change is no part of the baseline. */
  private static final long PREDECESSOR_MILLIS = 300_000;

  private static final long WARM_UP_MILLIS = 60_000;

  /** How many processes stand for the sources of a large application. */
  private static final int SAMPLED_MAX = 20;

  /** Requests that are no worse than these are no worse than any baseline. */
  private static final RequestCounts FLAWLESS =
      new RequestCounts(1_000_000, 0, 0, RequestCounts.NONE.slower());

  /** Returns the onset at a moment, or null if no process was running shortly before it. */
  public static @Nullable Onset at(List<List<Interval>> histories, long millis) {
    List<List<Interval>> pasts =
        histories.stream()
            .map(history -> history.stream().filter(each -> each.fromMillis() < millis).toList())
            .filter(past ->
                !past.isEmpty()
                    && past.get(past.size() - 1).toMillis() > millis - PREDECESSOR_MILLIS)
            .toList();
    return pasts.isEmpty()
        ? null
        : new Onset(
            millis,
            pasts.stream().map(Stretch::baseline).reduce(RequestCounts.NONE, RequestCounts::plus),
            pasts.stream()
                .limit(SAMPLED_MAX)
                .map(SourceBaseline::measure)
                .reduce(SourceBaseline.NONE, SourceBaseline::plus));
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

  @Override
  public @Nullable String describe(String application, List<List<Interval>> histories) {
    Regression requests = current(histories);
    if (requests != null) {
      return requests.reason(application).text();
    }
    SourceRegression source =
        failingSource(sourcesBefore, applied(histories, millis, Long.MAX_VALUE), Long.MAX_VALUE);
    return source == null
        ? null
        : source.reason("a process of " + application, SourceBaseline.NONE).text();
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
    List<List<Interval>> withChange = applied(histories, millis, nextChangeMillis);
    if (Regression.find(FLAWLESS, after) == null
        && withChange.stream().flatMap(List::stream).noneMatch(Onset::hasSourceFailures)) {
      return null; // Saves the work of a baseline, in the usual case.
    }
    Onset onset = at(histories, millis);
    boolean isFailing =
        onset != null
            && (Regression.find(onset.before, after) != null
                || failingSource(onset.sourcesBefore, withChange, latestMillis) != null);
    return isFailing ? onset : null;
  }

  /**
   * Returns a source that has been clearly worse since before a moment, or null. No retest confirms
   * the finding, so at least half of the processes must have such a source.
   */
  private static @Nullable SourceRegression failingSource(
      SourceBaseline before, List<List<Interval>> histories, long latestMillis) {
    List<SourceRegression> failing =
        histories.stream()
            .map(history -> SourceRegression.find(before, history))
            .filter(Objects::nonNull)
            .filter(each -> each.isClear() && each.fromMillis() < latestMillis)
            .toList();
    return failing.isEmpty() || 2 * failing.size() < histories.size() ? null : failing.get(0);
  }

  private static boolean hasSourceFailures(Interval interval) {
    SourceCounts sources = interval.sources();
    return sources != null
        && sources.bySource().values().stream().anyMatch(count -> count.failures() > 0);
  }

  /** Returns each process's counts by source for the configurations that it applied in a period. */
  private static List<List<Interval>> applied(
      List<List<Interval>> histories, long fromMillis, long untilMillis) {
    Predicate<Interval> isIncluded =
        each ->
            each.sources() != null
                && each.appliedMillis() >= fromMillis
                && each.appliedMillis() < untilMillis;
    return histories.stream()
        .map(history -> history.stream().filter(isIncluded).toList())
        .filter(history -> !history.isEmpty())
        .limit(SAMPLED_MAX)
        .toList();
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
