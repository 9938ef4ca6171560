package dev.muster.shop;

import static dev.muster.shop.Fixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.web.client.RestClient;

/** Changes and stops three application processes while a fourth application calls them. */
class CanaryIT extends Fixture {
  private final List<Process> shops = new ArrayList<>();
  private final Set<String> responses = ConcurrentHashMap.newKeySet();
  private final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService calls = Executors.newScheduledThreadPool(2);
  private final List<Future<?>> traffic = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    calls.shutdownNow();
    shops.forEach(shop -> shop.destroyForcibly().onExit().join());
  }

  @Test
  void badCanariesHaltAndACorrectionReachesAllWithoutAFailedCall() throws Exception {
    operator.put("shop.yml", "shop.pool-size: 1");
    for (int i = 1; i <= 3; i++) {
      launch("shop-" + i);
    }
    RestClient shop =
        start("spring.application.name=caller", "spring.cloud.discovery.reactive.enabled=false")
            .getBean(RestClient.Builder.class)
            .baseUrl("http://shop")
            .build();
    eventually(
        () -> assertThat(instances("health")).containsExactly("passing", "passing", "passing"));
    for (int i = 0; i < 2; i++) {
      traffic.add(
          calls.scheduleWithFixedDelay(() -> call(shop, "/"), 0, 10, TimeUnit.MILLISECONDS));
    }
    awaitBatches(100);

    // An instance that used this value would divide by zero in each call.
    operator.canary("shop.yml", "shop.pool-size: 0");
    assertThat(operator.awaitHalt("shop.yml")).contains("shop.pool-size");
    awaitBatches(100);

    operator.canary("shop.yml", "shop.pool-size: 4");
    awaitBatches(25);
    operator.promote("shop.yml");
    eventually(() ->
        assertThat(appliers())
            .containsExactlyInAnyOrder("shop@shop-1", "shop@shop-2", "shop@shop-3"));

    shops.get(0).destroy();
    shops.get(0).onExit().get(60, TimeUnit.SECONDS);
    shops.remove(0);
    assertThat(instances("id")).containsExactly("shop-2", "shop-3");
    awaitBatches(25);
    assertThat(failures).isEmpty();

    assertAWrongUrlHalts(shop);
  }

  private void assertAWrongUrlHalts(RestClient shop) {
    traffic.forEach(each -> each.cancel(false));
    calls.scheduleWithFixedDelay(() -> call(shop, "/checkout"), 0, 100, TimeUnit.MILLISECONDS);
    String wrong = "{shop.pool-size: 4, payments.url: '%s/api/v1/pya'}".formatted(NODE.uri());
    operator.trial("shop.yml", wrong, "10:2m,100");
    Awaitility.await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> operator.rollout("shop.yml").get("state"), "halted"::equals);
    assertThat((String) operator.rollout("shop.yml").get("why"))
        .containsPattern(
            "shop-[23] failed \\d+ of \\d+ requests with the change, and 0 of \\d+ without it");
  }

  /** Returns the clients that report the published revision as applied. */
  private List<Object> appliers() {
    Map<String, Object> page = operator.get("/reports/shop.yml");
    return ((List<?>) page.get("reports"))
        .stream()
            .map(report -> (Map<?, ?>) report)
            .filter(report ->
                report.get("revision").equals(page.get("current"))
                    && report.get("result").equals("applied"))
            .<Object>map(report -> report.get("client"))
            .toList();
  }

  private void launch(String name) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=256m",
                "-cp",
                System.getProperty("java.class.path"),
                Shop.class.getName()));
    command.addAll(List.of(arguments("muster.instance-id=" + name)));
    shops.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(new File("target", name + ".log"))
            .start());
  }

  private void call(RestClient shop, String path) {
    try {
      responses.add(shop.get().uri(path).retrieve().body(String.class));
    } catch (RuntimeException e) {
      failures.add(e);
    }
  }

  /** Waits for a new response with this value from each process that the test started. */
  private void awaitBatches(int count) {
    responses.clear();
    List<String> expected =
        shops.stream().map(shop -> "pid " + shop.pid() + ", batches " + count).toList();
    eventually(() -> assertThat(responses).containsAll(expected));
  }
}
