package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SilenceClockTest {
  private final SilenceClock clock = new SilenceClock();
  private long termMillis;

  /** Lets a client wait throughout, and returns how many of the seconds count as silence. */
  private long run(int seconds, int secondsBetweenReports) {
    long before = clock.advanceTo(termMillis);
    for (int i = 0; i < seconds; i++) {
      if (i % secondsBetweenReports == 0) {
        clock.recordOverload(500 + i * 1_000L);
      }
      clock.advanceTo(termMillis += 1_000);
    }
    return (clock.advanceTo(termMillis) - before) / 1_000;
  }

  @ParameterizedTest
  @CsvSource({"500, 2000", "2800, 2800", "8000, 8000", "45000, 10000"})
  void clientsGetAsLongToReturnAsTheyHaveWaited(long waitedMillis, long stoppedMillis) {
    clock.recordOverload(waitedMillis);
    assertEquals(60_000 - stoppedMillis, clock.advanceTo(60_000));
  }

  @Test
  void shortStallsDoNotAddUpToALongOverload() {
    for (int stall = 0; stall < 10; stall++) {
      assertEquals(3, run(5, 5));
    }
  }

  @Test
  void aShortStallOfAnotherMemberDoesNotEndALongOverload() {
    clock.recordOverload(8_000);
    clock.recordOverload(500);
    assertEquals(1_000, clock.advanceTo(9_000));
  }

  @Test
  void reportsThatTheOverloadDelaysStillStopTheClock() {
    assertEquals(3, run(120, 5));
  }

  @Test
  void aLastingOverloadStopsTheClockOnlyOnce() {
    assertEquals(0, run(300, 1));
    assertEquals(3_600, run(3_600, 1));
  }

  @Test
  void calmRefillsTheBudgetUpToItsLimit() {
    run(600, 1);
    clock.advanceTo(termMillis += 3_600_000);
    assertEquals(60, run(360, 1));
  }

  @Test
  void repeatedOverloadsTakeAtMostAThirdOfTheTime() {
    run(600, 1);
    for (int gap = 1; gap <= 60; gap++) {
      assertTrue(run(3_600, gap) >= 2_400 - 20, "reports every " + gap + " s");
    }
  }
}
