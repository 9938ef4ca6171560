package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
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
 * Rolls out bad values that leave the health checks green, with no option but the steps, to Spring
 * Boot and Quarkus applications of one and of three processes. Most of a scenario is waiting, so
 * several copies of each application share the scenarios. The logs are in {@code target}.
 */
class FailedRequestsIT {
  /** The scenarios of one copy. The leader changes during the first. */
  private record Lane(int processes, boolean registers, List<Consumer<Shop>> scenarios) {}

  private final List<Lane> lanes =
      List.of(
          new Lane(
              3,
              false,
              List.of(
                  this::newLeader,
                  this::wrongUrl,
                  this::misspeltKey,
                  this::longPause,
                  this::missingPrice,
                  this::killSwitch)),
          new Lane(
              3,
              true,
              List.of(this::goodChange, this::emptyFile, this::harmToOthers, this::readAtStart)),
          new Lane(1, true, List.of(this::newLeader, this::wrongUrl, this::misspeltKey)),
          new Lane(1, false, List.of(this::goodChange, this::emptyFile, this::longPause)),
          new Lane(1, true, List.of(this::killSwitch, this::missingPrice, this::readAtStart)));

  /** Counts the applications in {@link #newLeader} whose canary does not fail yet. */
  private final CountDownLatch canariesFail = new CountDownLatch(4);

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
  void onlyAChangeThatHarmsRequestsHaltsAtItsCanary() throws Exception {
    try (var servers = new Servers()) {
      var cluster = new SecureCluster(servers);
      cluster.start();
      for (Lane lane : lanes) {
        for (Kind kind : List.of(Kind.STARTER, Kind.QUARKUS)) {
          shops.put(new Shop(servers, cluster, kind, lane.processes, lane.registers), lane);
        }
      }
      // One start for each core. Traffic begins only afterwards, so that it does not slow them.
      shops.keySet().stream().toList().parallelStream().forEach(Shop::deploy);
      shops.keySet().forEach(shop -> shop.shoppers.forEach(each -> each.start(timer, threads)));
      shops.keySet().forEach(shop -> shop.awaitAll(200, Shop.QUIET_SECONDS));

      List<Future<?>> runs = new ArrayList<>();
      shops.forEach((shop, lane) -> runs.add(threads.submit(() -> shop.runAll(lane.scenarios))));
      assertTrue(canariesFail.await(1, TimeUnit.MINUTES));
      cluster.changeLeader();
      assertAll(runs.stream().map(run -> run::get));
    }
  }

  private void wrongUrl(Shop shop) {
    assertHaltsQuickly(shop, "a wrong URL", shop.goodFile.replace("/pay", "/pya"));
  }

  private void misspeltKey(Shop shop) {
    assertHaltsQuickly(shop, "a misspelt key", shop.goodFile.replace("url:", "ulr:"));
  }

  private void emptyFile(Shop shop) {
    assertHaltsQuickly(shop, "an empty file", "");
  }

  private void missingPrice(Shop shop) {
    assertHaltsQuickly(shop, "a missing price", shop.goodFile.replace("price-", "prise-"));
  }

  private void longPause(Shop shop) {
    shop.startRollout(shop.goodFile.replace("pause-millis: 0", "pause-millis: 3000"));
    assertHalts(shop, "a long pause", 0);
  }

  /** Leaves a process with the bad value, so it must be last. */
  private void readAtStart(Shop shop) {
    shop.startRollout(shop.goodFile + "payments.account: shpo");
    assertHalts(shop, "a value that is read at the start", 1);
  }

  private void harmToOthers(Shop shop) {
    shop.startRollout(shop.goodFile.replace("/pay", "/report"));
    assertHalts(shop, "a value that harms the others", 3);
  }

  private void newLeader(Shop shop) {
    shop.startRollout(shop.goodFile.replace("/pay", "/py"));
    Servers.until("the canary fails", () -> !failedSeconds(shop).isEmpty());
    canariesFail.countDown();
    assertHalts(shop, "a wrong URL under a new leader", 1);
  }

  private void goodChange(Shop shop) {
    shop.payments.failAtRandom(0.2);
    Servers.until("a minute of errors", () -> shop.shoppers.get(0).failedSeconds() >= 0.2 * 60);
    shop.startRollout(shop.goodFile.replace("cents: 350", "cents: 400"));
    shop.operate();
    JsonNode change = shop.lastChange();
    shop.log("a good change: " + change);
    assertEquals("published", change.path("outcome").asText(), change::toString);
  }

  private void killSwitch(Shop shop) {
    shop.send("PUT", "", "{\"rollout\":{\"steps\":\"10:1m,100\",\"bake\":\"1m\"}}");
    shop.send("PUT", "/configs/till.yml", shop.goodFile.replace("enabled: true", "enabled: false"));
    shop.awaitAll(503, 1);
    shop.shoppers.forEach(Shopper::reset);
    JsonNode change = shop.awaitBake();
    shop.log("a kill switch: " + change);
    assertTrue(change.at("/bake/state").asText().matches("failed|unverified"), change::toString);
    shop.awaitAll(503, 70);
    assertEquals(0, shop.shoppers.stream().mapToInt(Shopper::successes).sum());
  }

  private static void assertHaltsQuickly(Shop shop, String mistake, String content) {
    shop.startRollout(content);
    assertHalts(shop, mistake, 1);
    shop.awaitAll(200, 1);
    double seconds = failedSeconds(shop).get(0);
    assertTrue(seconds <= 30, mistake + " failed requests for " + seconds + " s");
  }

  private static void assertHalts(Shop shop, String mistake, int failingProcesses) {
    JsonNode rollout = shop.operate();
    String why = rollout.path("why").asText("published");
    String outcome = "%s, with errors for %s s: %s".formatted(mistake, failedSeconds(shop), why);
    shop.log(outcome);
    assertEquals("halted", rollout.path("state").asText(), outcome);
    assertTrue(why.matches(".* [\\d,]+ of [\\d,]+ requests .*"), outcome);
    assertEquals(failingProcesses, failedSeconds(shop).size(), outcome);
  }

  /** Returns the duration of the errors of each process that has had some. */
  private static List<Double> failedSeconds(Shop shop) {
    return shop.shoppers.stream().map(Shopper::failedSeconds).filter(each -> each > 0).toList();
  }
}
