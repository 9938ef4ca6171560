package dev.muster.service.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportDelayTest {
  @ParameterizedTest
  @CsvSource({"499, 0, 0", "500, 125, 250", "4000, 1000, 2000", "100000, 2500, 5000"})
  void spreadsReportsInProportionToTheCrowd(int waitingCalls, long minMillis, long maxMillis) {
    Random random = new Random(1);
    var delays =
        LongStream.generate(() -> WaitingCalls.reportDelayMillis(waitingCalls, random))
            .limit(100_000)
            .summaryStatistics();
    assertEquals(minMillis, delays.getMin());
    assertEquals(maxMillis, delays.getMax());
  }
}
