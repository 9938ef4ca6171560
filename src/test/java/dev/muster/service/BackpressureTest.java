package dev.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackpressureTest {
  @ParameterizedTest
  @CsvSource({"199, 0, 0", "200, 400, 1600", "1000, 2000, 8000", "60000, 2500, 10000"})
  void spreadsClientsInProportionToTheLag(long lagMillis, long minMillis, long maxMillis) {
    Random random = new Random(1);
    var pauses =
        LongStream.generate(() -> Backpressure.pauseMillis(lagMillis, random))
            .limit(100_000)
            .summaryStatistics();
    assertEquals(minMillis, pauses.getMin());
    assertEquals(maxMillis, pauses.getMax());
  }
}
