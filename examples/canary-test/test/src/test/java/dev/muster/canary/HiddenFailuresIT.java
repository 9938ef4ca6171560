package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.canary.Application.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Rolls out bad values whose failures no status code shows, with two-minute steps and default
 * settings, and good values while a backend restarts. Each scenario has its own two processes.
 * {@code -Dscenarios=REGEX} selects some. The logs are in {@code target}.
 */
class HiddenFailuresIT {
  private static final long PAST_SECONDS = 90;

  private static final Map<Kind, String> GOOD =
      Map.of(
          Kind.STARTER,
          """
          spring.cloud.gateway.server.webmvc.routes:
            - {id: stock, uri: "lb://stock", predicates: ["Path=/api/**"], filters: [StripPrefix=1]}
          server.servlet.context-path: /
          home.title: Shop
          sessions.database: 0
          sign-in.hash: SHA-256
          stock.url: http://127.0.0.1:PORT/stock
          export.url: http://127.0.0.1:PORT/stock/export
          """,
          Kind.QUARKUS,
          """
          quarkus.rest-client.stock.url: http://127.0.0.1:PORT
          database.user: shop
          """);

  private static final List<String> PAGES = List.of("/home", "/stock", "/session");
  private static final List<String> RARE_SIGN_IN =
      List.of("/sign-in", "/home", "/stock", "/home", "/home", "/stock", "/home", "/home");

  /** An exception that a handler has answered counts both for its request and for its logger. */
  private static final String HANDLED =
      "halted: .* (errors from `Gateway.Advice`|failed \\d+ of \\d+ requests) .*";

  private static final String CALLS = "halted: .* calls through `stock` .*";
  private static final String PUBLISHED = "published: .* error counts.*";

  /** A change that replaces some text of the good file, and a pattern for its outcome. */
  private record Scenario(
      String name, Kind kind, List<String> paths, String from, String to, String outcome) {}

  private static final List<Scenario> SCENARIOS =
      List.of(
          new Scenario(
              "route",
              Kind.STARTER,
              List.of("/api/stock", "/home"),
              "lb://stock",
              "lb://stokc",
              HANDLED),
          new Scenario("database", Kind.STARTER, PAGES, "database: 0", "database: 1", HANDLED),
          new Scenario("sign-in", Kind.STARTER, RARE_SIGN_IN, "SHA-256", "SHA-265", HANDLED),
          new Scenario(
              "port",
              Kind.QUARKUS,
              List.of("/price"),
              "PORT",
              String.valueOf(Servers.freePort()),
              CALLS),
          new Scenario("base-url", Kind.QUARKUS, List.of("/price"), "PORT", "PORT/api", CALLS),
          new Scenario(
              "grpc",
              Kind.QUARKUS,
              List.of(Pair.GRPC),
              "shop",
              "guest",
              "halted: .* failed \\d+ of \\d+ requests .*"),
          new Scenario(
              "job",
              Kind.STARTER,
              List.of(),
              "/stock/export",
              "/export",
              "halted: .* errors from `TaskUtils.*"),
          new Scenario(
              "context-path",
              Kind.STARTER,
              PAGES,
              "path: /",
              "path: /shop",
              "halted: .* (no requests reach|4xx status) .*"),
          new Scenario("good-live", Kind.STARTER, PAGES, "Shop", "Store", PUBLISHED),
          new Scenario(
              "good-at-start",
              Kind.QUARKUS,
              List.of("/price", Pair.GRPC),
              "shop",
              "store",
              PUBLISHED));

  private final Map<Scenario, Pair> pairs = new LinkedHashMap<>();
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(2 * SCENARIOS.size());

  @AfterEach
  void stop() {
    threads.shutdownNow();
    pairs.values().forEach(Pair::close);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void hiddenFailuresHaltAndNoiseDoesNot() throws Exception {
    try (var servers = new Servers()) {
      var cluster = new SecureCluster(servers);
      cluster.start();
      for (Scenario each : SCENARIOS) {
        if (each.name.matches(System.getProperty("scenarios", ".*"))) {
          pairs.put(each, new Pair(servers, cluster, each.name, each.kind, each.paths));
        }
      }
      List<Future<?>> starts = new ArrayList<>();
      pairs.forEach((scenario, pair) ->
          starts.add(
              threads.submit(() ->
                  pair.deploy(withPort(Objects.requireNonNull(GOOD.get(scenario.kind)), pair)))));
      assertAll(starts.stream().map(start -> start::get));

      List<Future<?>> runs = new ArrayList<>();
      pairs.forEach((scenario, pair) -> {
        pair.stock.restart(); // The callers are up before their provider.
        pair.startTraffic();
        runs.add(threads.schedule(() -> run(scenario, pair), PAST_SECONDS, TimeUnit.SECONDS));
      });
      assertAll(runs.stream().map(run -> run::get));
    }
  }

  private void run(Scenario scenario, Pair pair) {
    try (pair) {
      if (scenario.outcome.equals(PUBLISHED)) {
        var _ = threads.schedule(pair.stock::restart, 1, TimeUnit.MINUTES);
      }
      String outcome =
          pair.rollOut(
              withPort(
                  Objects.requireNonNull(GOOD.get(scenario.kind))
                      .replace(scenario.from, scenario.to),
                  pair));
      assertTrue(outcome.matches(scenario.outcome), scenario.name + " was " + outcome);
    }
  }

  private static String withPort(String file, Pair pair) {
    return file.replace("PORT", String.valueOf(pair.stock.port()));
  }
}
