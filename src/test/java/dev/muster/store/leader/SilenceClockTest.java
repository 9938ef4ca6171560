package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SilenceClockTest {
  private final SilenceClock clock = new SilenceClock();
  private long termMillis;

  /** Returns how many of the seconds count as silence. */
  private long run(int seconds, int secondsBetweenReports) {
    long before = clock.advanceTo(termMillis);
    for (int i = 0; i < seconds; i++) {
      if (i % secondsBetweenReports == 0) {
        clock.recordOverload();
      }
      clock.advanceTo(termMillis += 1_000);
    }
    return (clock.advanceTo(termMillis) - before) / 1_000;
  }

  @Test
  void onlyALongerOverloadIsFollowedByTimeForTheClientsBackoff() {
    assertEquals(58, run(60, 60));

    assertEquals(0, run(2, 1));
    assertEquals(50, run(60, 60));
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
