package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Changes values that act only at a start, in Spring Boot and Quarkus applications of two
 * supervised processes. The operator restarts the processes that Muster names. The logs are in
 * {@code target}.
 */
class StartupValuesIT {
  private static final String UNKNOWN_ZONE = "till.zone: Europe/Romee";

  /** The scenarios of one copy of an application. */
  private record Lane(Kind kind, boolean registers, List<Consumer<Shop>> scenarios) {}

  private final List<Lane> lanes =
      List.of(
          new Lane(
              Kind.STARTER,
              true,
              List.of(this::failingPosts, this::rollingRestart, this::unusedInBake)),
          new Lane(Kind.STARTER, false, List.of(this::failedStart, this::goodValue)),
          new Lane(
              Kind.QUARKUS, true, List.of(this::failedStart, this::buildTimeKey, this::goodValue)),
          new Lane(
              Kind.QUARKUS,
              false,
              List.of(this::failingPosts, this::rollingRestart, this::unusedInBake)));

  private final Map<Shop, Lane> shops = new LinkedHashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void stop() {
    timer.shutdownNow();
    threads.shutdownNow();
    shops.keySet().forEach(Shop::close);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aGoodValueEndsOnEveryProcessAndABadOneOnNone() throws Exception {
    try (var servers = new Servers()) {
      var cluster = new SecureCluster(servers);
      cluster.start();
      for (Lane lane : lanes) {
        shops.put(new Shop(servers, cluster, lane.kind, 2, lane.registers), lane);
      }
      shops.keySet().stream().toList().parallelStream().forEach(Shop::deploy);
      shops.keySet().forEach(this::startTraffic);
      List<Future<?>> runs = new ArrayList<>();
      shops.forEach((shop, lane) -> runs.add(threads.submit(() -> shop.runAll(lane.scenarios))));
      assertAll(runs.stream().map(run -> run::get));
    }
  }

  /** Sends each process five GET and two POST requests a second. */
  private void startTraffic(Shop shop) {
    shop.shoppers.forEach(shopper -> shopper.start(timer, threads));
    var _ =
        timer.scheduleAtFixedRate(
            () -> threads.execute(() -> tablesInUse(shop)), 0, 500, TimeUnit.MILLISECONDS);
  }

  /** Leaves the processes with another value, so it must be last. */
  private void goodValue(Shop shop) {
    int before = starts(shop);
    shop.startRollout(shop.goodFile + "orders.table: orders2");
    shop.operate();
    JsonNode change = shop.lastChange();
    shop.log("a good value: " + change);
    assertEquals("published", change.path("outcome").asText(), change::toString);
    assertEquals(List.of("orders", "orders2"), tablesInUse(shop));

    restartWhatTheProblemNames(shop, 1);
    assertEquals(List.of("orders2", "orders2"), tablesInUse(shop));
    assertEquals(2, starts(shop) - before);
  }

  private void failingPosts(Shop shop) {
    int before = starts(shop);
    shop.startRollout(shop.goodFile + "orders.table: odrers");
    String why = assertHalts(shop, "requests with the change");
    assertEquals(1, starts(shop) - before, why);
    assertEquals(List.of("odrers", "orders"), tablesInUse(shop));
    List<Pod> failing = shop.pods.stream().filter(pod -> order(pod).status() == 500).toList();
    assertEquals(failing, shop.namedIn(why), why);
    Servers.until("the halt lists the process", () -> shop.namedByRollout().equals(failing));

    restartWhatTheProblemNames(shop, 1);
    assertEquals(List.of("orders", "orders"), tablesInUse(shop));
    assertEquals(2, starts(shop) - before);
  }

  private void failedStart(Shop shop) {
    int before = starts(shop);
    shop.startRollout(shop.goodFile + UNKNOWN_ZONE);
    assertHaltsForAFailedStart(shop);
    assertEquals(2, starts(shop) - before, "one failed start, and its replacement");
  }

  /** A deployment replaces both processes, whatever the rollout asks for. */
  private void rollingRestart(Shop shop) {
    int before = starts(shop);
    shop.startRollout(shop.goodFile + UNKNOWN_ZONE);
    Servers.until("the rollout names a process", () -> !shop.namedByRollout().isEmpty());
    shop.pods.forEach(shop::restart);
    assertHaltsForAFailedStart(shop);
    assertEquals(3, starts(shop) - before, "one failed start, and two replacements");
  }

  /** Leaves the processes with another value, so it must be last. */
  private void unusedInBake(Shop shop) {
    shop.send("PUT", "", "{\"rollout\":{\"steps\":\"10:1m,100\",\"bake\":\"1m\"}}");
    shop.send("PUT", "/configs/till.yml", shop.goodFile + "orders.table: orders2");
    JsonNode bake = shop.awaitBake().path("bake");
    shop.log("a bake time without a restart: " + bake);
    assertEquals("ended", bake.path("state").asText(), bake::toString);
    assertEquals(List.of("orders", "orders"), tablesInUse(shop));

    restartWhatTheProblemNames(shop, 2);
    assertEquals(List.of("orders2", "orders2"), tablesInUse(shop));
  }

  private void buildTimeKey(Shop shop) {
    shop.startRollout(shop.goodFile + "quarkus.http.enable-compression: true");
    assertAsksForABuild(shop);
    shop.pods.forEach(shop::restart);
    shop.awaitAll(200, Shop.QUIET_SECONDS);
    assertAsksForABuild(shop);
  }

  private static void assertAsksForABuild(Shop shop) {
    Servers.until(
        "the rollout asks for a build",
        () -> shop.rollout().path("why").asText().contains("build"));
    String why = shop.rollout().path("why").asText();
    shop.log("a build-time key: " + why);
    assertFalse(why.contains("Restart") || why.contains("exited"), why);
    assertEquals(List.of(), shop.namedByRollout());
    assertEquals(List.of(), shop.namedByProblem());
  }

  private static void assertHaltsForAFailedStart(Shop shop) {
    String why = assertHalts(shop, "could not start");
    assertTrue(why.contains("then stayed healthy"), why);
    assertEquals(List.of("orders", "orders"), tablesInUse(shop));
    awaitNoRestartNeeded(shop);
  }

  /** Follows the rollout until it halts for the given cause, and returns the whole reason. */
  private static String assertHalts(Shop shop, String cause) {
    JsonNode rollout = shop.operate();
    String why = rollout.path("why").asText("published");
    shop.log("verdict: " + why);
    assertEquals("halted", rollout.path("state").asText(), why);
    assertTrue(why.contains(cause), why);
    return why;
  }

  private static void restartWhatTheProblemNames(Shop shop, int processes) {
    Servers.until("a problem names " + processes, () -> shop.namedByProblem().size() == processes);
    shop.namedByProblem().forEach(shop::restart);
    awaitNoRestartNeeded(shop);
  }

  private static void awaitNoRestartNeeded(Shop shop) {
    shop.awaitAll(200, 5); // A new process has reported by then.
    Servers.until(
        "no restart is asked for",
        () -> shop.namedByRollout().isEmpty() && shop.restartProblem().isMissingNode());
  }

  private static int starts(Shop shop) {
    return shop.pods.stream().mapToInt(Pod::starts).sum();
  }

  /** Sends an order to each process, and returns the tables that they used, sorted. */
  private static List<String> tablesInUse(Shop shop) {
    return shop.pods.stream().map(pod -> order(pod).body()).sorted().toList();
  }

  private static Servers.Response order(Pod pod) {
    return pod.send("POST", "/orders");
  }
}
