package dev.muster.supervision.traffic;

import dev.muster.supervision.traffic.SourceCounts.Count;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One source's events in some time, with the load under which they happened.
 *
 * <p>Failures are not independent trials: one fault can log fifty lines, or be retried five times.
 * The likelihoods therefore count a burst as one event, as a quasi-likelihood does.
 *
 * @param millis the time, added up over the processes
 * @param requests what they served meanwhile
 */
public record SourceSample(long millis, long requests, Count count) {
  static final SourceSample NONE = new SourceSample(0, 0, Count.NONE);

  /** How many times more often a logger must log errors to be worse. */
  private static final int LOG_FACTOR = 3;

  /** Failed calls include 4xx statuses, so their margin lies between those for served requests. */
  private static final double CALL_MARGIN = 0.1;

  /** A source has stopped failing once it has been silent for this many of its usual pauses. */
  private static final int PAUSES_MAX = 3;

  /** Returns a source's sample for each interval. */
  static List<SourceSample> series(Source source, List<Interval> intervals) {
    return intervals.stream()
        .map(each ->
            new SourceSample(
                each.toMillis() - each.fromMillis(),
                each.counts().all(),
                sourcesOf(each).of(source)))
        .toList();
  }

  /** Returns the sources that have had an event. */
  static SortedSet<Source> sources(List<Interval> intervals) {
    SortedSet<Source> all = new TreeSet<>();
    intervals.forEach(each -> all.addAll(sourcesOf(each).bySource().keySet()));
    return all;
  }

  private static SourceCounts sourcesOf(Interval interval) {
    return Objects.requireNonNull(interval.sources());
  }

  static SourceSample sum(List<SourceSample> series) {
    return series.stream().reduce(NONE, SourceSample::plus);
  }

  /** Returns the time since the last failure of a series. */
  static long silenceMillis(List<SourceSample> series) {
    long millis = 0;
    for (int i = series.size() - 1; i >= 0 && series.get(i).failures() == 0; i--) {
      millis += series.get(i).millis;
    }
    return millis;
  }

  long failures() {
    return count.failures();
  }

  SourceSample plus(SourceSample other) {
    return new SourceSample(
        millis + other.millis, requests + other.requests, count.plus(other.count));
  }

  /** Returns how long such failures must stay away to be over. There must be some. */
  public long silenceMillisMin() {
    return (long) (PAUSES_MAX * (millis / count.bursts()));
  }

  /** Returns whether the failures go on, although the sample ends with some time without any. */
  boolean isOngoing(long silenceMillis) {
    return silenceMillis * count.bursts() < PAUSES_MAX * (double) (millis - silenceMillis);
  }

  /**
   * Returns the logarithm of the likelihood ratio for this sample being worse than another, or 0 if
   * it is not worse by enough to matter.
   */
  double evidenceAgainst(Source.Kind kind, SourceSample other) {
    if (failures() == 0 || other.millis == 0) {
      return 0;
    }
    return (kind == Source.Kind.LOG ? logRatioOfRates(other) : logRatioOfShares(other))
        / count.burstSize();
  }

  /** A logger's errors may come from requests or from a timer, so they must outgrow both. */
  private double logRatioOfRates(SourceSample other) {
    double exposure =
        Math.max(
            (double) millis / other.millis,
            (double) requests / Math.max(Regression.PRESUMED_REQUESTS, other.requests));
    if (failures() < LOG_FACTOR * exposure * other.failures()) {
      return 0;
    }
    // At equal rates, the failures would fall to the two samples in proportion to their exposure.
    return Regression.logLikelihood(failures(), failures() + other.failures())
        + failures() * Math.log1p(1 / exposure)
        + other.failures() * Math.log1p(exposure);
  }

  private double logRatioOfShares(SourceSample other) {
    double otherShare = (double) other.failures() / Math.max(1, other.calls());
    return (double) failures() / calls() < Regression.worseShare(otherShare, CALL_MARGIN)
        ? 0
        : Regression.logRatio(other.failures(), other.calls(), failures(), calls());
  }

  /** A report may have caught a call before its failure. */
  long calls() {
    return Math.max(count.calls(), failures());
  }
}
