package dev.muster.supervision.traffic;

import static dev.muster.supervision.traffic.TrafficLimits.STEP_MILLIS;

import dev.muster.supervision.traffic.Arrival.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An application's totals in the last hour, in steps of equal length. Thread-safe. */
public final class Chart {
  private static final int STEPS = (int) (TrafficLimits.CHART_MILLIS / STEP_MILLIS);

  private final Map<Role, Series> byRole = new EnumMap<>(Role.class);

  /** The latest step in which a request may have failed. */
  private int lastErrorStep = Integer.MIN_VALUE;

  /**
   * One step. Counts are null if no such process has reported on it.
   *
   * @param isComplete false while reports on the step are still expected
   * @param withChange null outside a trial, like {@code withoutChange}
   */
  public record Step(
      long fromMillis,
      boolean isComplete,
      @Nullable Totals total,
      @Nullable Totals withChange,
      @Nullable Totals withoutChange) {}

  Chart() {}

  /**
   * Spreads an interval's requests evenly over the steps that it covers. A long interval stays a
   * gap, because its average would hide when something happened.
   */
  synchronized void add(Interval interval, Role role) {
    long from = interval.fromMillis();
    long length = interval.toMillis() - from;
    if (length > TrafficLimits.SILENCE_MILLIS) {
      return;
    }
    if (interval.counts().serverErrors() > 0 || interval.counts().clientErrors() > 0) {
      lastErrorStep = Math.max(lastErrorStep, stepAt(interval.toMillis()));
    }
    Series series = byRole.computeIfAbsent(role, first -> new Series());
    long[] counts = Totals.of(interval).toArray(0);
    for (long at = from; at < interval.toMillis(); ) {
      int step = stepAt(at);
      long end = Math.min(interval.toMillis(), (step + 1L) * STEP_MILLIS);
      series.add(step, counts, (float) (end - at) / length);
      at = end;
    }
  }

  /** Returns all steps of the hour, oldest first. */
  synchronized List<Step> steps(long nowMillis, long completeUntilMillis) {
    List<Step> steps = new ArrayList<>();
    Map<Integer, Totals> ofCanaries = sums(Role.CANARY);
    Map<Integer, Totals> ofWithdrawn = sums(Role.WITHDRAWN);
    Map<Integer, Totals> ofPublished = sums(Role.NONE);
    for (int step = stepAt(nowMillis) - STEPS + 1; step <= stepAt(nowMillis); step++) {
      Totals canaries = ofCanaries.get(step);
      Totals withdrawn = ofWithdrawn.get(step);
      Totals published = ofPublished.get(step);
      Totals others = sum(published, withdrawn);
      long from = step * STEP_MILLIS;
      boolean isComplete = from + STEP_MILLIS <= completeUntilMillis;
      steps.add(
          canaries != null
              ? new Step(from, isComplete, sum(canaries, others), canaries, others)
              : new Step(
                  from, isComplete, others, withdrawn == null ? null : published, withdrawn));
    }
    return steps;
  }

  synchronized boolean mayHaveErrors(long nowMillis) {
    return lastErrorStep > stepAt(nowMillis) - STEPS;
  }

  private Map<Integer, Totals> sums(Role role) {
    Series series = byRole.get(role);
    return series == null ? Map.of() : series.sums();
  }

  /** Frees the memory of trials that have left the chart. */
  synchronized void expire(long nowMillis) {
    byRole.values().removeIf(series -> series.lastWritten < stepAt(nowMillis) - STEPS);
  }

  synchronized boolean isEmpty() {
    return byRole.isEmpty();
  }

  private static int stepAt(long millis) {
    return (int) Math.floorDiv(millis, STEP_MILLIS);
  }

  private static @Nullable Totals sum(@Nullable Totals a, @Nullable Totals b) {
    if (a == null) {
      return b;
    }
    return b == null ? a : a.plus(b);
  }

  /**
   * The sums of one role. Only the latest steps keep fractions; the others are rounded and packed.
   */
  private static final class Series {
    /** The steps that the longest charted interval can cover. */
    static final int OPEN_STEPS = (int) (TrafficLimits.SILENCE_MILLIS / STEP_MILLIS) + 2;

    /** The rows that may be added until the old ones are dropped. */
    static final int ROWS_PER_TRIM = 16;

    final NavigableMap<Integer, float[]> open = new TreeMap<>();

    /** A step relative to {@link #origin}, and its counts. A late report adds a second row. */
    final PackedRows closed = new PackedRows(1 + Totals.SIZE);

    int origin;
    int rowsSinceTrim;
    int lastWritten;

    void add(int step, long[] counts, float share) {
      float[] sums = open.computeIfAbsent(step, first -> new float[counts.length]);
      for (int i = 0; i < counts.length; i++) {
        sums[i] += share * (float) counts[i];
      }
      lastWritten = step;
      if (open.size() > OPEN_STEPS) {
        // The farthest step is the oldest, unless the report is late or the clock has stepped back.
        var farthest =
            step - open.firstKey() > open.lastKey() - step
                ? open.pollFirstEntry()
                : open.pollLastEntry();
        close(farthest.getKey(), rounded(farthest.getValue()));
        if (++rowsSinceTrim == ROWS_PER_TRIM) {
          trim();
        }
      }
    }

    Map<Integer, Totals> sums() {
      Map<Integer, Totals> sums = closedSums();
      open.forEach((step, counts) -> sums.merge(step, rounded(counts), Totals::plus));
      return sums;
    }

    private Map<Integer, Totals> closedSums() {
      Map<Integer, Totals> sums = new HashMap<>();
      for (long[] row : closed.toList()) {
        sums.merge(origin + (int) row[0], Totals.ofArray(row, 1), Totals::plus);
      }
      return sums;
    }

    private void close(int step, Totals counts) {
      long[] row = counts.toArray(1);
      row[0] = (long) step - origin;
      closed.add(row);
    }

    private void trim() {
      Map<Integer, Totals> kept = closedSums();
      kept.keySet().removeIf(step -> Math.abs(step - lastWritten) > STEPS);
      closed.clear();
      origin = lastWritten;
      rowsSinceTrim = 0;
      kept.forEach(this::close);
    }

    private static Totals rounded(float[] sums) {
      long[] counts = new long[sums.length];
      Arrays.setAll(counts, i -> Math.round((double) sums[i]));
      return Totals.ofArray(counts, 0);
    }
  }
}
