package dev.muster.config.traffic;

import static dev.muster.config.traffic.TrafficLimits.STEP_MILLIS;

import dev.muster.config.traffic.Arrival.Role;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An application's requests in the last hour, in steps of equal length. Thread-safe. */
public final class Chart {
  private static final int STEPS = (int) (TrafficLimits.CHART_MILLIS / STEP_MILLIS);

  private final Map<Role, Ring> rings = new EnumMap<>(Role.class);

  /**
   * One step. Counts are null if no such process has reported on it.
   *
   * @param isComplete false while reports on the step are still expected
   * @param withChange null outside a trial, like {@code withoutChange}
   */
  public record Step(
      long fromMillis,
      boolean isComplete,
      @Nullable RequestCounts total,
      @Nullable RequestCounts withChange,
      @Nullable RequestCounts withoutChange) {}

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
    Ring ring = rings.computeIfAbsent(role, first -> new Ring());
    long[] counts = interval.counts().toArray();
    for (long at = from; at < interval.toMillis(); ) {
      int step = stepAt(at);
      long end = Math.min(interval.toMillis(), (step + 1L) * STEP_MILLIS);
      ring.add(step, counts, (float) (end - at) / length);
      at = end;
    }
  }

  /** Returns all steps of the hour, oldest first. */
  synchronized List<Step> steps(long nowMillis, long completeUntilMillis) {
    List<Step> steps = new ArrayList<>();
    for (int step = stepAt(nowMillis) - STEPS + 1; step <= stepAt(nowMillis); step++) {
      RequestCounts canaries = get(Role.CANARY, step);
      RequestCounts withdrawn = get(Role.WITHDRAWN, step);
      RequestCounts published = get(Role.NONE, step);
      RequestCounts others = sum(published, withdrawn);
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

  private @Nullable RequestCounts get(Role role, int step) {
    Ring ring = rings.get(role);
    return ring == null ? null : ring.get(step);
  }

  /** Frees the memory of trials that have left the chart. */
  synchronized void expire(long nowMillis) {
    rings.values().removeIf(ring -> ring.lastWritten < stepAt(nowMillis) - STEPS);
  }

  synchronized boolean isEmpty() {
    return rings.isEmpty();
  }

  private static int stepAt(long millis) {
    return (int) Math.floorDiv(millis, STEP_MILLIS);
  }

  private static @Nullable RequestCounts sum(@Nullable RequestCounts a, @Nullable RequestCounts b) {
    if (a == null) {
      return b;
    }
    return b == null ? a : a.plus(b);
  }

  /** The sums of one role. A step takes over the slot of the step an hour before it. */
  private static final class Ring {
    final int[] stepInSlot = new int[STEPS];
    final float[] sums = new float[STEPS * RequestCounts.SIZE];
    int lastWritten;

    Ring() {
      Arrays.fill(stepInSlot, Integer.MIN_VALUE);
    }

    void add(int step, long[] counts, float share) {
      int slot = Math.floorMod(step, STEPS);
      int offset = slot * counts.length;
      if (stepInSlot[slot] != step) {
        stepInSlot[slot] = step;
        Arrays.fill(sums, offset, offset + counts.length, 0);
      }
      for (int i = 0; i < counts.length; i++) {
        sums[offset + i] += share * (float) counts[i];
      }
      lastWritten = step;
    }

    @Nullable RequestCounts get(int step) {
      int slot = Math.floorMod(step, STEPS);
      if (stepInSlot[slot] != step) {
        return null;
      }
      long[] counts = new long[RequestCounts.SIZE];
      Arrays.setAll(counts, i -> Math.round((double) sums[slot * counts.length + i]));
      return RequestCounts.ofArray(counts);
    }
  }
}
