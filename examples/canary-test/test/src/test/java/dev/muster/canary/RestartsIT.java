package dev.muster.canary;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.canary.Application.Kind;
import dev.muster.canary.Ledgers.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Changes the startup values of Spring Boot and Quarkus applications that let Muster restart them,
 * with nobody at the keyboard. The applications' responses and their supervisor's log decide.
 *
 * <p>{@code -Dscenarios=quarkus-pool,password} runs the scenarios whose names contain one of these
 * texts. The logs are in {@code target}.
 */
class RestartsIT {
  private static final int REQUESTED = 75;

  /** Longer than a successor's settling time, a poll and the restart delay together. */
  private static final Duration NEXT_RESTART = Duration.ofSeconds(50);

  private record Scenario(String name, Consumer<Ledgers> steps) {}

  /** The scenarios that one copy of an application runs in turn, which saves starts. */
  private record Lane(int size, boolean registers, List<Scenario> scenarios) {}

  private final List<Lane> lanes =
      List.of(
          new Lane(
              2,
              true,
              List.of(
                  new Scenario("password", this::wrongPassword),
                  new Scenario("requests", this::failingRequests),
                  new Scenario("pool-2", this::goodPoolSize))),
          new Lane(
              3,
              true,
              List.of(
                  new Scenario("pool-3", this::goodPoolSize),
                  new Scenario("pause", this::pausedDatabase),
                  new Scenario("rotation", this::rotatedPassword),
                  new Scenario("scale-down", this::scaleDown))),
          new Lane(
              2,
              true,
              List.of(
                  new Scenario("direct-requests", this::directFailingRequests),
                  new Scenario("direct-start", this::directFailingStart),
                  new Scenario("fix", this::fixWhileCritical))),
          new Lane(2, false, List.of(new Scenario("unregistered", this::goodPoolSize))));

  /** With more lanes at a time, their starts would starve each other. */
  private final ExecutorService threads =
      Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors() + 1);

  @AfterEach
  void stop() {
    threads.shutdownNow();
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void goodChangesArriveAndBadOnesStopAtOneProcess() throws Exception {
    try (var servers = new Servers()) {
      var cluster = new SecureCluster(servers);
      Ledgers.prepareSpring(servers);
      cluster.start();
      List<Future<?>> runs = new ArrayList<>();
      for (Lane lane : lanes) {
        for (Kind kind : List.of(Kind.STARTER, Kind.QUARKUS)) {
          List<Scenario> selected =
              lane.scenarios.stream().filter(scenario -> isSelected(kind, scenario)).toList();
          if (!selected.isEmpty()) {
            var settings = List.of(Ledgers.OPT_IN, "muster.registration.enabled=" + lane.registers);
            runs.add(
                threads.submit(
                    () -> run(new Ledgers(servers, cluster, kind, lane.size, settings), selected)));
          }
        }
      }
      assertFalse(runs.isEmpty(), "No scenario matches -Dscenarios");
      assertAll(runs.stream().map(run -> run::get));
    }
  }

  private static boolean isSelected(Kind kind, Scenario scenario) {
    String name = kind.module() + "-" + scenario.name;
    return Stream.of(System.getProperty("scenarios", "").split(",", -1)).anyMatch(name::contains);
  }

  private static void run(Ledgers ledgers, List<Scenario> scenarios) {
    try (ledgers) {
      ledgers.deploy();
      for (Scenario scenario : scenarios) {
        ledgers.awaitQuiet();
        ledgers.log("BEGIN " + scenario.name);
        scenario.steps.accept(ledgers);
        List<List<Integer>> exits = ledgers.exits();
        ledgers.holds(
            NEXT_RESTART, () -> assertEquals(exits, ledgers.exits(), "the restarts have ended"));
        ledgers.log(
            "PASSED %s: exits %s, %s".formatted(scenario.name, exits, ledgers.balancer.counts()));
      }
    } catch (RuntimeException | AssertionError e) {
      ledgers.log("FAILED: " + e);
      throw e;
    }
  }

  private void goodPoolSize(Ledgers ledgers) {
    Values larger = ledgers.inUse().withLargerPool();
    ledgers.rollOut(larger);
    assertArrives(ledgers, larger);
    assertOneDownAtATime(ledgers);
    assertEquals(0, ledgers.balancer.counts().failures(), "failed calls");
  }

  /** The canary starts, but never becomes healthy or registers. */
  private void wrongPassword(Ledgers ledgers) {
    assertHalts(ledgers, ledgers.inUse().withPassword("wrong"));
  }

  private void failingRequests(Ledgers ledgers) {
    assertHalts(ledgers, ledgers.inUse().withMissingTable());
  }

  private void directFailingRequests(Ledgers ledgers) {
    assertStopsUntilRollback(
        ledgers,
        ledgers.inUse().withMissingTable(),
        pod -> pod.send("GET", "/work").status() == 500);
    assertEquals(List.of(List.of(REQUESTED, REQUESTED)), ledgers.exits());
  }

  private void directFailingStart(Ledgers ledgers) {
    assertStopsUntilRollback(
        ledgers, ledgers.inUse().withUnknownZone(), pod -> pod.exitCodes().contains(1));
  }

  private void fixWhileCritical(Ledgers ledgers) {
    ledgers.database.rotatePassword("second");
    ledgers.until(
        "all are critical",
        () ->
            ledgers
                .send("GET", "/services/till/instances", "")
                .path("instances")
                .findValuesAsText("health")
                .equals(Collections.nCopies(ledgers.pods.size(), "critical")));
    Values fixed = ledgers.inUse().withPassword("second");
    ledgers.rollOut(fixed);
    assertArrives(ledgers, fixed);
  }

  private void pausedDatabase(Ledgers ledgers) {
    Values larger = ledgers.inUse().withLargerPool();
    ledgers.write(larger);
    ledgers.until("the first successor serves", () -> ledgers.serving(larger) == 1);
    ledgers.log("the database pauses");
    ledgers.database.pauseDuring(() ->
        ledgers.holds(
            NEXT_RESTART.plusSeconds(30),
            () -> assertTrue(ledgers.exits().size() <= 2, "the pause may cost one exit")));
    ledgers.log("the database is back");
    ledgers.awaitAllServe(larger);
    // A successor's start may have failed during the pause.
    for (List<Integer> codes : ledgers.exits()) {
      assertEquals(1, Collections.frequency(codes, REQUESTED), codes::toString);
    }
  }

  /** The old password is revoked once one process has the new one, so the others stop serving. */
  private void rotatedPassword(Ledgers ledgers) {
    Values next = ledgers.inUse().withLargerPool().withPassword("next");
    ledgers.database.changePassword(next.password());
    ledgers.write(next);
    ledgers.until("the first successor serves", () -> ledgers.serving(next) == 1);
    ledgers.log("the old password is revoked");
    ledgers.database.rotatePassword(next.password());
    assertArrives(ledgers, next);
  }

  /** A ReplicaSet removes an unready pod first, which is the one that drains for its restart. */
  private void scaleDown(Ledgers ledgers) {
    Values larger = ledgers.inUse().withLargerPool();
    ledgers.write(larger);
    await("a pod drains")
        .pollInterval(Duration.ofMillis(100))
        .atMost(Duration.ofMinutes(3))
        .until(() -> !ledgers.balancer.unready().isEmpty());
    ledgers.log("the draining pod is removed");
    ledgers.scaleDown(ledgers.balancer.unready().get(0));
    assertArrives(ledgers, larger);
  }

  private static void assertArrives(Ledgers ledgers, Values values) {
    ledgers.awaitAllServe(values);
    assertEquals(Collections.nCopies(ledgers.pods.size(), List.of(REQUESTED)), ledgers.exits());
  }

  private static void assertHalts(Ledgers ledgers, Values bad) {
    ledgers.rollOut(bad);
    ledgers.awaitHalt();
    ledgers.awaitAllServe(ledgers.inUse());
    assertEquals(List.of(List.of(REQUESTED, REQUESTED)), ledgers.exits());
    assertOneDownAtATime(ledgers);
    ledgers.send("DELETE", "/rollouts/till.yml", "");
  }

  private static void assertStopsUntilRollback(
      Ledgers ledgers, Values bad, Predicate<Pod> suffers) {
    long goodRelease =
        ledgers.send("GET", "/history/till.yml", "").requiredAt("/releases/0/release").asLong();
    Runnable onlyOneRestarts =
        () -> assertEquals(1, ledgers.exits().size(), () -> "exits: " + ledgers.exits());
    ledgers.write(bad);
    ledgers.until("a successor suffers", () -> ledgers.pods.stream().anyMatch(suffers));
    ledgers.holds(NEXT_RESTART.plusSeconds(30), onlyOneRestarts);
    ledgers.log("rolling back");
    ledgers.send("POST", "/rollback/till.yml?release=" + goodRelease, "");
    ledgers.awaitAllServe(ledgers.inUse());
    onlyOneRestarts.run();
    assertOneDownAtATime(ledgers);
  }

  private static void assertOneDownAtATime(Ledgers ledgers) {
    assertEquals(1, ledgers.balancer.counts().mostUnready(), "processes down together");
  }
}
