package dev.muster.store.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The history of the cluster's clock, which turns a stored time into an age.
 *
 * <p>The cluster's time is a steady clock plus an offset. The steady clock never jumps, and runs
 * only while the cluster does. A step changes the offset, to follow the members' wall clocks after
 * downtime or a correction. An age leaves out the steps, so setting a clock neither shortens nor
 * extends a timer.
 *
 * @param offsetMillis the cluster's time minus the steady clock
 * @param steps oldest first
 */
public record Timeline(long offsetMillis, List<Step> steps) {
  public static final Timeline EMPTY = new Timeline(0, List.of());

  /** Two readings of a clock that differ by no more than this count as equal. */
  public static final long TOLERANCE_MILLIS = 1_000;

  /** An idle leader commits an empty entry this often, which bounds the time lost in a restart. */
  public static final long IDLE_MILLIS_MAX = 60_000;

  static final int STEPS_MAX = 128;

  /** A jump of the cluster's time, forward or backward. */
  public record Step(long fromMillis, long toMillis) {
    private long sizeMillis() {
      return Math.abs(toMillis - fromMillis);
    }

    private long distanceMillis(long timeMillis) {
      return Math.min(Math.abs(timeMillis - fromMillis), Math.abs(timeMillis - toMillis));
    }
  }

  public Timeline {
    steps = List.copyOf(steps);
  }

  /**
   * Returns how long the cluster has run since its time was {@code thenMillis}.
   *
   * <p>After a backward step the clock passes some times twice. The later pass counts, so that an
   * age is never too high. A time that the clock jumped over counts from the nearest step, and one
   * that it has never reached has the age 0.
   */
  public long ageMillis(long thenMillis, long nowMillis) {
    long endMillis = nowMillis;
    long highestMillis = nowMillis;
    long elapsedMillis = 0;
    long nearestDistanceMillis = Long.MAX_VALUE;
    long sinceNearestMillis = 0;
    for (int i = steps.size() - 1; i >= 0; i--) {
      Step step = steps.get(i);
      if (thenMillis >= step.toMillis && thenMillis <= endMillis + TOLERANCE_MILLIS) {
        return elapsedMillis + Math.max(0, endMillis - thenMillis);
      }
      elapsedMillis += Math.max(0, endMillis - step.toMillis);
      endMillis = step.fromMillis;
      highestMillis = Math.max(highestMillis, endMillis);
      if (step.distanceMillis(thenMillis) < nearestDistanceMillis) {
        nearestDistanceMillis = step.distanceMillis(thenMillis);
        sinceNearestMillis = elapsedMillis;
      }
    }
    if (thenMillis <= endMillis) {
      return elapsedMillis + endMillis - thenMillis;
    }
    return thenMillis > highestMillis + TOLERANCE_MILLIS ? 0 : sinceNearestMillis;
  }

  /**
   * Returns the timeline in which a reading of the steady clock stands for {@code timeMillis}.
   *
   * @param latestMillis the state's time. If it is ahead of the clock, as a wrong wall clock could
   *     leave it before {@link Feature#CLUSTER_CLOCK}, the jump there is recorded as a step too
   */
  Timeline set(long steadyMillis, long timeMillis, long latestMillis) {
    List<Step> all = new ArrayList<>(steps);
    long fromMillis = steadyMillis + offsetMillis;
    if (latestMillis > fromMillis + TOLERANCE_MILLIS) {
      all.add(new Step(fromMillis, latestMillis));
      fromMillis = latestMillis;
    }
    if (fromMillis != timeMillis) {
      all.add(new Step(fromMillis, timeMillis));
    }
    while (all.size() > STEPS_MAX) {
      // A forgotten step counts as elapsed time. The smallest is usually a restart, which it was.
      all.remove(Collections.min(all, Comparator.comparingLong(Step::sizeMillis)));
    }
    return new Timeline(timeMillis - steadyMillis, all);
  }
}
