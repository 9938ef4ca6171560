package dev.muster.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimelineTest {
  private static final long HOUR = 3_600_000;

  /** Times are in hours. A step is written {@code from>to}. */
  @ParameterizedTest
  @CsvSource({
    // steps, then, now, age
    "'', 10, 15, 5",
    "'', 20, 15, 0",
    "12>1000, 10, 1003, 5",
    "12>1000, 1001, 1003, 2",
    "12>1000, 500, 1003, 3",
    "12>1000, 2000, 1003, 0",
    "12>1000 1002>14, 10, 15, 5",
    "12>1000 1002>14, 1001, 15, 2",
    "100>50, 99, 53, 4",
    "100>50, 40, 53, 63",
    "100>50, 52, 53, 1",
    "100>50 51>101, 98, 103, 5"
  })
  void agesLeaveOutSteps(String steps, long then, long now, long age) {
    List<Timeline.Step> parsed =
        Arrays.stream(steps.split(" "))
            .filter(step -> !step.isEmpty())
            .map(step -> step.split(">"))
            .map(ends ->
                new Timeline.Step(Long.parseLong(ends[0]) * HOUR, Long.parseLong(ends[1]) * HOUR))
            .toList();
    assertEquals(age * HOUR, new Timeline(0, parsed).ageMillis(then * HOUR, now * HOUR));
  }

  @Test
  void noAgeExceedsTheElapsedTime() {
    Random random = new Random(1);
    Timeline timeline = Timeline.EMPTY;
    Map<Long, Long> timeBySteady = new TreeMap<>();
    long steady = 10_000 * HOUR;
    for (int i = 0; i < 400; i++) {
      steady += 1 + random.nextLong(HOUR);
      long now = steady + timeline.offsetMillis();
      for (var event : timeBySteady.entrySet()) {
        assertTrue(timeline.ageMillis(event.getValue(), now) <= steady - event.getKey());
      }
      timeBySteady.put(steady, now);
      if (i % 4 == 0) {
        timeline = timeline.set(steady, now + random.nextLong(-50 * HOUR, 50 * HOUR), now);
      }
    }
  }

  @Test
  void forgetsTheSmallestSteps() {
    Timeline timeline = Timeline.EMPTY.set(HOUR, 1_000 * HOUR, HOUR);
    for (int restart = 0; restart < 2 * Timeline.STEPS_MAX; restart++) {
      long now = HOUR + timeline.offsetMillis();
      timeline = timeline.set(HOUR, now + 5_000, now);
    }
    assertEquals(Timeline.STEPS_MAX, timeline.steps().size());
    assertTrue(timeline.ageMillis(0, HOUR + timeline.offsetMillis()) < 2 * HOUR);
  }
}
