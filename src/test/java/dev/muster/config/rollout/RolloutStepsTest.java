package dev.muster.config.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RolloutStepsTest {

  @Test
  void parsesPercentagesAndDurations() {
    RolloutSteps steps = RolloutSteps.parse("5:90s,25:60m,100");
    assertEquals("5:90s,25:1h,100", steps.toString());
    assertEquals(steps, RolloutSteps.parse(steps.toString()));
    assertEquals(5, steps.nextPercentAfter(0));
    assertEquals(25, steps.nextPercentAfter(5));
    assertEquals(25, steps.nextPercentAfter(7), "the percentage was raised manually");
    assertEquals(90_000, steps.waitMillis(7));
    assertEquals(100, steps.nextPercentAfter(25));
    assertNull(steps.nextPercentAfter(100));
  }

  @Test
  void emptyTextMeansNoSteps() {
    assertEquals(RolloutSteps.NONE, RolloutSteps.parse(""));
    assertNull(RolloutSteps.NONE.nextPercentAfter(5));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "x",
        "5%:10m,100",
        "5:10m",
        "5:10m,5",
        "25:10m,5",
        "5,25:10m",
        "5:10m,101",
        "5:10,25",
        "0:10m,5",
        "100",
        "5:0s,25",
        "5:31d,25",
        "5:10m,,100"
      })
  void rejectsMalformedSteps(String text) {
    assertThrows(IllegalArgumentException.class, () -> RolloutSteps.parse(text));
  }
}
