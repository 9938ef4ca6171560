package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GracefulStopTest {
  private long nowNanos;

  @ParameterizedTest
  @CsvSource({"1, 0", "10, 20", "1000, 5", "5000, 1"})
  void clientsLeaveEvenlyWithinFiveSeconds(int count, long gapMillis) {
    List<Long> leftMillis = new ArrayList<>();
    Runnable leave =
        () -> {
          leftMillis.add(nowNanos / 1_000_000);
          nowNanos += 300_000; // The time that a departure takes does not add up.
        };
    GracefulStop.pace(
        Collections.nCopies(count, leave), () -> nowNanos, nanos -> nowNanos += nanos);
    assertEquals(LongStream.range(0, count).map(i -> i * gapMillis).boxed().toList(), leftMillis);
  }
}
