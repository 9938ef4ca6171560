package dev.muster.discovery.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.simulation.ProbedFleet.Peers;
import dev.muster.discovery.simulation.ServiceLives.Fault;
import dev.muster.discovery.simulation.SimulatedProcess.Kind;
import dev.muster.discovery.simulation.World.Options;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs registrations, leases, protection, health checks and the readers of the catalog in a hostile
 * {@link World}, and outages in {@link ServiceLives}. {@code -Dmuster.seed} sets the first seed,
 * and {@code -Dmuster.discovery.seeds} their number.
 */
@Tag("extended")
class DiscoverySimulationTest {
  private static final long FIRST_SEED = Long.getLong("muster.seed", 1);
  private static final int SEEDS = Integer.getInteger("muster.discovery.seeds", 12);

  /** How many of those seeds the two longest tests run for every change. */
  private static final int FEW_SEEDS = 4;

  private static final Options EVERY_CLIENT = Options.of(false, Kind.values());
  private static final Options SHARED_PROXY =
      Options.of(true, Kind.JAVA_CLIENT, Kind.STREAM_WITH_SESSION);

  private static LongStream seeds() {
    return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
  }

  @Test
  @Tag("gate")
  void everyCheckerHoldsForTheFirstSeed() {
    assertNoViolation(EVERY_CLIENT, 1);
    assertOutageStaysVisible(FIRST_SEED);
  }

  @Test
  void everyCheckerHoldsWithEveryClient() {
    assertHolds(EVERY_CLIENT, FEW_SEEDS);
  }

  @Test
  void everyCheckerHoldsBehindASharedProxyForClientsThatSendTheirSession() {
    assertHolds(SHARED_PROXY, FEW_SEEDS);
  }

  @Test
  @Tag("release")
  void everyCheckerHoldsForAllSeeds() {
    assertHolds(EVERY_CLIENT, SEEDS);
    assertHolds(SHARED_PROXY, SEEDS);
  }

  @Test
  void controlWhoseProcessesCannotBeToldApartKeepsDeadAddressesAndDrainsSuccessors() {
    var sharingLeases = Options.of(true, Kind.HEARTBEATS, Kind.STREAM);
    assertViolates(sharingLeases, LeaseChecker.DEAD_ADDRESS);
    assertViolates(sharingLeases, LeaseChecker.NO_EFFECT);
  }

  @Test
  void controlWhoseDisplacedProcessesGiveUpDoesNotRecover() {
    assertViolates(
        new Options(List.of(Kind.JAVA_CLIENT), false, true, false, Peers.PROBE),
        LeaseChecker.RECOVERY);
  }

  @Test
  void controlWithAReaderThatIgnoresWeightsDisagrees() {
    assertViolates(
        new Options(List.of(Kind.JAVA_CLIENT), false, false, true, Peers.PROBE),
        ReaderChecker.READERS);
  }

  @Test
  void controlWithoutConfirmationsTakesHealthyInstancesOut() {
    assertViolates(EVERY_CLIENT.with(Peers.NEVER_ANSWER), ProbedFleet.HEALTHY_STAYS);
  }

  @Test
  void controlWhosePeersAlwaysPassHidesFailures() {
    assertViolates(EVERY_CLIENT.with(Peers.ALWAYS_PASS), ProbedFleet.FAILURE_COUNTS);
  }

  @Test
  void anOutageStaysVisibleAndOrdinaryWorkPagesNobody() {
    seeds().forEach(DiscoverySimulationTest::assertOutageStaysVisible);
  }

  @Test
  void controlWhoseRegistrationsEndAnOutageTurnsGreen() {
    assertViolates(Fault.REGISTRATION_DISMISSES, OutageChecker.STAYS_DOWN);
  }

  @Test
  void controlWhoseProcessesAreKilledInsteadOfStoppedPages() {
    assertViolates(Fault.STOPS_KILL, OutageChecker.NO_PAGE);
  }

  private static void assertOutageStaysVisible(long seed) {
    OutageChecker checker = new ServiceLives(seed, Fault.NONE).run().checker;
    assertEquals(Map.of(), checker.violations, "seed " + seed);
    assertTrue(checker.stepsWithALostService > 0, "seed " + seed);
  }

  /** Also checks that few ids are exempt from recovery, which only several seeds together show. */
  private static void assertHolds(Options options, int seeds) {
    Map<String, Integer> counts = assertNoViolation(options, seeds);
    assertTrue(
        counts.get("ids that must recover")
            > 2 * counts.getOrDefault("ids that a stranger has touched", 0),
        () -> "too many ids are exempt: " + counts);
  }

  /** Returns how often each event has happened in all seeds. */
  private static Map<String, Integer> assertNoViolation(Options options, int seeds) {
    Map<String, Integer> counts = new TreeMap<>();
    seeds()
        .limit(seeds)
        .forEach(seed -> {
          World world = new World(seed, options).run();
          assertEquals(Map.of(), world.violations, "seed " + seed);
          world.counts.forEach((event, count) -> counts.merge(event, count, Integer::sum));
        });
    for (String event :
        List.of(
            "takeovers",
            "displaced heartbeats",
            "steps with a kept instance",
            "faults of a prober",
            "steps with a failed target")) {
      assertTrue(counts.getOrDefault(event, 0) >= seeds, () -> "too few " + event + ": " + counts);
    }
    return counts;
  }

  private static void assertViolates(Options options, String checker) {
    assertTrue(
        seeds().anyMatch(seed -> new World(seed, options).run().violations.containsKey(checker)),
        () -> "no seed violates: " + checker);
  }

  private static void assertViolates(Fault fault, String checker) {
    assertTrue(
        seeds()
            .anyMatch(seed ->
                new ServiceLives(seed, fault).run().checker.violations.containsKey(checker)),
        () -> "no seed violates: " + checker);
  }
}
