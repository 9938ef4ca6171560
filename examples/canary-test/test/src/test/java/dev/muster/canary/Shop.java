package dev.muster.canary;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The processes of a checkout under traffic, with a namespace and a token of their own. */
final class Shop implements AutoCloseable {
  /** What the application needs to start, and a default URL that does not work. */
  private static final String DEFAULTS =
      """
      till: {version: first, lanes: 1, password: secret, zone: UTC, fails: false}
      checkout.url: %s/sandbox
      """;

  private static final String GOOD =
      """
      checkout:
        enabled: true
        url: %s/pay
        pause-millis: 0
        price-cents: 350
      """;

  final String name;
  final Payments payments = new Payments();
  final String goodFile = GOOD.formatted(payments.url());
  final List<Shopper> shoppers;

  private final Servers servers;
  private final SecureCluster cluster;
  private final Kind kind;
  private final boolean registers;
  private final List<Integer> ports;
  private final List<Process> processes = new ArrayList<>();
  private String token = "";

  Shop(Servers servers, SecureCluster cluster, Kind kind, int size, boolean registers)
      throws IOException {
    this.servers = servers;
    this.cluster = cluster;
    this.kind = kind;
    this.registers = registers;
    this.ports = Stream.generate(Servers::freePort).limit(size).toList();
    this.shoppers = ports.stream().map(Shopper::new).toList();
    this.name = kind.module() + "-x" + size + "-" + ports.get(0);
  }

  /** Starts the processes one after the other, and returns when all of them serve requests. */
  void deploy() {
    send("PUT", "", "{}");
    send("PUT", "/configs/application.yml", DEFAULTS.formatted(payments.url()));
    send("PUT", "/configs/till.yml", goodFile);
    cluster.send(
        "PUT",
        "access/roles/" + name,
        "{\"grants\":[{\"verbs\":[\"read\",\"register\"],\"on\":\"/namespaces/%s\"}]}"
            .formatted(name));
    String request = "{\"name\":\"%1$s\",\"roles\":[\"%1$s\"]}".formatted(name);
    token = cluster.send("POST", "access/tokens", request).path("token").asText();
    for (int port : ports) {
      processes.add(start(port));
      awaitStart(port);
    }
  }

  private Process start(int port) {
    List<String> properties =
        Application.properties(servers, kind, String.join(",", cluster.urls), name, port);
    // Like a new pod. On a busy machine, a process would otherwise start on its cached values.
    properties.add(
        "muster.cache-directory=" + servers.directory.resolve("cache-" + UUID.randomUUID()));
    properties.add("muster.token=" + token);
    properties.add("muster.tls.ca=" + cluster.certificate);
    properties.add("muster.registration.enabled=" + registers);
    // Metrics and stack traces would cost more CPU time than the requests themselves.
    properties.add("management.observations.enable.all=false");
    properties.add("management.defaults.metrics.export.enabled=false");
    properties.add("logging.level.org.apache.catalina.core.ContainerBase=off");
    properties.add(
        "quarkus.log.category.\"io.quarkus.vertx.http.runtime.QuarkusErrorHandler\".level=OFF");
    return servers.java(name + "-" + port, kind.jar(), properties);
  }

  void restartFirstProcess() {
    log("restarting a process");
    processes.get(0).destroy();
    processes.get(0).onExit().join();
    processes.set(0, start(ports.get(0)));
    awaitStart(ports.get(0));
  }

  private void awaitStart(int port) {
    Servers.until(
        name + " has started",
        () -> Servers.get("http://127.0.0.1:" + port + "/work").status() == 200);
  }

  /** Waits until every process has responded with nothing but a status for some time. */
  void awaitAll(int status, int seconds) {
    Servers.until(
        name + " responds with " + status,
        () -> shoppers.stream().allMatch(shopper -> shopper.secondsOf(status) >= seconds));
  }

  void startRollout(String content) {
    shoppers.forEach(Shopper::reset);
    send("PUT", "/rollouts/till.yml?steps=10:1m,100", content);
  }

  /** Returns the newest entry of the timeline. */
  JsonNode lastChange() {
    return send("GET", "/changes?limit=1", "").at("/changes/0");
  }

  /**
   * Restarts a process whenever the rollout asks for that. Returns the rollout once it has stopped,
   * or a missing node if it is published.
   */
  JsonNode operate() {
    JsonNode rollout = awaitNews("");
    while (rollout.path("state").asText().equals("running")) {
      String why = rollout.path("why").asText();
      log("waiting: " + why);
      if (why.contains("Restart")) {
        restartFirstProcess();
      }
      rollout = awaitNews(why);
    }
    return rollout;
  }

  private JsonNode awaitNews(String why) {
    return await(name + ": news after '" + why + "'")
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(10))
        .until(
            this::rollout,
            rollout ->
                !rollout.path("state").asText().equals("running")
                    || !rollout.path("why").asText().equals(why));
  }

  private JsonNode rollout() {
    return send("GET", "/rollouts", "").at("/rollouts/0");
  }

  void restore() {
    if (!rollout().isMissingNode()) {
      send("DELETE", "/rollouts/till.yml", "");
    }
    send("PUT", "/configs/till.yml?bake=0s", goodFile);
    payments.failAtRandom(0);
    shoppers.forEach(Shopper::reset);
  }

  JsonNode send(String method, String path, String body) {
    return cluster.send(method, "namespaces/" + name + path, body);
  }

  void log(String message) {
    System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), name, message);
  }

  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
    payments.close();
  }
}
