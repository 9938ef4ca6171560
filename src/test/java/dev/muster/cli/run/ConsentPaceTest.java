package dev.muster.cli.run;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsentPaceTest {

  @ParameterizedTest
  @CsvSource({"true,60,2", "true,59,24", "false,600,24"})
  void onlyASettledProcessThatMayBeQuietSkipsPolls(boolean isQuiet, long settled, int expected) {
    var pace = new ConsentPace();
    pace.onAnswered(0, isQuiet);
    int polls = 0;
    for (int second = 1; second <= 120; second++) {
      if (pace.isDue(SECONDS.toNanos(second), SECONDS.toNanos(settled))) {
        pace.onAnswered(SECONDS.toNanos(second), isQuiet);
        polls++;
      }
    }
    assertEquals(expected, polls);
  }
}
