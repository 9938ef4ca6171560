package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.instance.Health;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that hang with a timeout of 30 s do not delay the others. */
@Tag("gate")
class HangingChecksTest extends CheckRunnerFixture {
  private static final String HANGING = "10.0.0.2";

  private void startHanging(int checks) {
    IntStream.range(0, checks).forEach(i -> register("h" + i, HANGING, tcp(INTERVAL, 30_000, 1)));
    advance(INTERVAL);
    results.put(HANGING, HANG);
  }

  private long critical(int checks) {
    return IntStream.range(0, checks)
        .filter(i -> status("h" + i).health() == Health.CRITICAL)
        .count();
  }

  /**
   * The fast check fails while the others first hang, await their confirmation, or are critical.
   */
  @ParameterizedTest
  @CsvSource({"1, 528, 6", "1, 528, 100", "3, 1800, 6", "3, 1800, 45", "3, 1800, 100"})
  void aFastCheckFailsInSeconds(int nodeCount, int checks, int afterSeconds) {
    startNodes(nodeCount);
    register("a", "10.0.0.1", tcp(1_000, 1_000, 3));
    startHanging(checks);
    advance(afterSeconds * 1_000L);
    results.put("10.0.0.1", HANG);
    long millis = millisUntil(Health.CRITICAL, "a");
    assertTrue(millis <= 8_000, millis + " ms");
  }

  @Test
  void checksBeyondTheLimitRunLateButStillFail() {
    startNodes(1);
    CheckRunner runner = node("n1").runner;
    startHanging(1_000);
    assertEquals(0, runner.lateMillis());
    for (int i = 0; i < 300; i++) {
      advance(500);
      assertTrue(runner.inFlight() <= CheckLimits.PROBES_IN_FLIGHT_MIN);
    }
    assertEquals(1_000, critical(1_000));
    assertTrue(runner.lateMillis() >= CheckRunner.LATE_MILLIS);
    results.clear();
    advance(60_000);
    assertEquals(0, critical(1_000));
    assertEquals(0, runner.lateMillis());
  }

  @Test
  void aNodeWithSpareDescriptorsRunsThemAllOnTime() {
    openFilesMax = 65_536;
    startNodes(1);
    startHanging(1_000);
    advance(INTERVAL + 30_000);
    assertEquals(1_000, critical(1_000));
    assertEquals(0, node("n1").runner.lateMillis());
  }

  @Test
  void hangingChecksDoNotKeepPeersFromDisputingAFailure() {
    startNodes(3);
    register("a", "10.0.0.1", tcp(1_000, 1_000, 1));
    startHanging(1_800);
    owner("a", "port").fault = NO_ROUTE;
    var before = status("a");
    advance(120_000);
    assertEquals(before, status("a"));
  }
}
