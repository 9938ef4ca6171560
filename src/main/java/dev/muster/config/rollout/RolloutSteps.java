package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.store.core.Limits;
import io.quarkus.runtime.configuration.DurationConverter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A rollout's percentages and their durations, such as {@code 5:10m,25:1h,100}. Immutable. */
public record RolloutSteps(List<Step> steps) {
  public static final RolloutSteps NONE = new RolloutSteps(List.of());

  /** The percentage at which the rollout is promoted. */
  public static final int PROMOTION_PERCENT = 100;

  private static final Pattern DURATION = Pattern.compile("\\d{1,9}[smhd]");
  private static final Pattern STEP = Pattern.compile("(\\d{1,3})(?::(\\d{1,9}[smhd]))?");

  public RolloutSteps {
    steps = List.copyOf(steps);
    Limits.requireAtMost("rollout.steps", steps.size(), ConfigLimits.ROLLOUT_STEPS_MAX, "steps");
  }

  /** A percentage and the time until the next step, which is 0 for the last step. */
  public record Step(int percent, long waitMillis) {
    @Override
    public String toString() {
      return waitMillis == 0
          ? Integer.toString(percent)
          : percent + ":" + formatDuration(waitMillis);
    }
  }

  static String formatDuration(long millis) {
    for (String unit : List.of("d", "h", "m")) {
      long unitMillis = parseDuration("1" + unit);
      if (millis % unitMillis == 0) {
        return millis / unitMillis + unit;
      }
    }
    return millis / 1_000 + "s";
  }

  /**
   * Parses a duration such as {@code 10m} into milliseconds.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static long parseDuration(String text) {
    if (!DURATION.matcher(text).matches()) {
      throw new IllegalArgumentException("Use a number with the unit s, m, h or d, such as `10m`.");
    }
    return DurationConverter.parseDuration(text).toMillis();
  }

  /**
   * Parses a comma-separated list of steps.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static RolloutSteps parse(String text) {
    List<Step> steps = new ArrayList<>();
    if (!text.isEmpty()) {
      String[] parts = text.split(",", -1);
      for (int i = 0; i < parts.length; i++) {
        int before = steps.isEmpty() ? 0 : steps.get(i - 1).percent;
        steps.add(step(parts[i], before, i == parts.length - 1));
      }
      if (steps.get(0).percent == PROMOTION_PERCENT) {
        throw new IllegalArgumentException(
            "The first step of \""
                + text
                + "\" must be below 100 percent. To reach all clients at once, publish the item"
                + " instead.");
      }
    }
    return new RolloutSteps(steps);
  }

  private static Step step(String text, int before, boolean isLast) {
    Matcher parts = STEP.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "Step \""
              + text
              + "\" is malformed. Use percentages with durations, for example `5:10m,25:1h,100`.");
    }
    int percent = Integer.parseInt(parts.group(1));
    if (percent <= before || percent > PROMOTION_PERCENT) {
      throw new IllegalArgumentException(
          "Step \""
              + text
              + "\" must have a higher percentage than the previous step, and at most 100.");
    }
    if ((parts.group(2) == null) != isLast) {
      throw new IllegalArgumentException(
          isLast
              ? "Step \"" + text + "\" is the last step and must not have a duration."
              : "Step \"" + text + "\" needs a duration, for example `" + percent + ":10m`.");
    }
    long waitMillis = isLast ? 0 : parseDuration(parts.group(2));
    if (!isLast) {
      Limits.requireBetween(
          "rollout.wait",
          waitMillis,
          ConfigLimits.ROLLOUT_WAIT_MILLIS_MIN,
          ConfigLimits.ROLLOUT_WAIT_MILLIS_MAX,
          "ms");
    }
    return new Step(percent, waitMillis);
  }

  /** Returns whether the last step promotes the rollout. */
  public boolean endsWithPromotion() {
    return !steps.isEmpty() && steps.get(steps.size() - 1).percent == PROMOTION_PERCENT;
  }

  /** Returns the next higher percentage, or null if there is none. */
  public @Nullable Integer nextPercentAfter(int percent) {
    for (Step step : steps) {
      if (step.percent > percent) {
        return step.percent;
      }
    }
    return null;
  }

  /** Returns the duration of the highest step reached at this percentage, or else of the first. */
  long waitMillis(int percent) {
    long waitMillis = steps.isEmpty() ? 0 : steps.get(0).waitMillis;
    for (Step step : steps) {
      waitMillis = step.percent <= percent ? step.waitMillis : waitMillis;
    }
    return waitMillis;
  }

  @Override
  public String toString() {
    return steps.stream().map(Step::toString).collect(Collectors.joining(","));
  }
}
