package dev.muster.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExponentialBackoffTest {
  @ParameterizedTest
  @CsvSource({"-1, 0", "0, 0", "1, 100", "2, 200", "4, 800", "5, 1000", "65, 1000", "99999, 1000"})
  void doublesUpToTheMaximumWithoutOverflow(int failures, long pauseMillis) {
    assertEquals(pauseMillis, ExponentialBackoff.pauseMillis(failures, 100, 1_000));
  }
}
