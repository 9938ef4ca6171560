package dev.muster.canary;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The processes of a checkout under traffic, with a namespace and a token of their own. */
final class Shop implements AutoCloseable {
  static final int QUIET_SECONDS = 15;

  /** What the application needs to start, and a default URL that does not work. */
  final String name;

  final Payments payments = new Payments();
  final String goodFile =
      """
      checkout:
        enabled: true
        url: %s/pay
        pause-millis: 0
        price-cents: 350
      """
          .formatted(payments.url());
  final List<Shopper> shoppers;
  final List<Pod> pods;

  private final Servers servers;
  private final SecureCluster cluster;
  private final Kind kind;
  private final boolean registers;
  private String token = "";
  private String lastWhy = "";

  Shop(Servers servers, SecureCluster cluster, Kind kind, int size, boolean registers)
      throws IOException {
    this.servers = servers;
    this.cluster = cluster;
    this.kind = kind;
    this.registers = registers;
    List<Integer> ports = Stream.generate(Servers::freePort).limit(size).toList();
    this.pods = ports.stream().map(port -> new Pod(port, process -> start(port, process))).toList();
    this.shoppers = ports.stream().map(Shopper::new).toList();
    this.name = kind.module() + "-x" + size + "-" + ports.get(0);
  }

  /** Starts the processes one after the other, and returns when all of them serve requests. */
  void deploy() {
    send("PUT", "", "{}");
    send(
        "PUT",
        "/configs/application.yml",
        """
        till: {version: first, lanes: 1, password: secret, zone: UTC, fails: false}
        checkout.url: %s/sandbox
        """
            .formatted(payments.url()));
    send("PUT", "/configs/till.yml", goodFile);
    token = cluster.createToken(name);
    pods.forEach(Pod::restart);
  }

  private Process start(int port, String process) {
    List<String> properties =
        Application.properties(servers, kind, String.join(",", cluster.urls), name, port);
    // Like a new pod. On a busy machine, a process would otherwise start on its cached values.
    properties.add("muster.cache-directory=" + servers.directory.resolve("cache-" + process));
    List<String> nameSettings =
        kind == Kind.QUARKUS
            ? List.of("muster.client-name", "muster.registration.instance-id")
            : List.of("muster.instance-id");
    nameSettings.forEach(setting -> properties.add(setting + "=" + process));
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

  /** Returns the pods whose current process a text names. */
  List<Pod> namedIn(String text) {
    return pods.stream().filter(pod -> text.contains(pod.processName())).toList();
  }

  /** Returns the pods that the rollout's status lists for a restart. */
  List<Pod> namedByRollout() {
    return namedIn(
        cluster.find("namespaces/" + name + "/rollouts/till.yml").findValues("restart").toString());
  }

  /** Returns the pods that the problem {@code restart-needed} names. */
  List<Pod> namedByProblem() {
    return namedIn(restartProblem().toString());
  }

  JsonNode restartProblem() {
    for (JsonNode problem : cluster.send("GET", "problems", "").path("problems")) {
      if (problem.path("kind").asText().equals("restart-needed")
          && problem.path("namespace").asText().equals(name)) {
        return problem;
      }
    }
    return Servers.JSON.missingNode();
  }

  void restart(Pod pod) {
    log("restarting " + pod.processName());
    pod.restart();
  }

  /** Waits until every process has responded with nothing but a status for some time. */
  void awaitAll(int status, int seconds) {
    Servers.until(
        name + " responds with " + status,
        () -> shoppers.stream().allMatch(shopper -> shopper.secondsOf(status) >= seconds));
  }

  /** Insists on an empty file, which Muster would otherwise refuse before any canary gets it. */
  void startRollout(String content) {
    shoppers.forEach(Shopper::reset);
    String allow = content.isEmpty() ? "&allow=empty" : "";
    send("PUT", "/rollouts/till.yml?steps=10:1m,100" + allow, content);
  }

  /** Returns the newest entry of the timeline. */
  JsonNode lastChange() {
    return send("GET", "/changes?limit=1", "").at("/changes/0");
  }

  /**
   * Restarts the processes that the running rollout names. Returns the rollout once it has stopped,
   * or a missing node if it is published.
   */
  JsonNode operate() {
    return await(name + ": the rollout stops")
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(15))
        .until(this::obeyRollout, rollout -> !isRunning(rollout));
  }

  private JsonNode obeyRollout() {
    List<Pod> named = namedByRollout();
    JsonNode rollout = rollout(); // Read second, because a halted rollout names processes too.
    if (isRunning(rollout)) {
      String why = rollout.path("why").asText();
      if (!why.equals(lastWhy)) {
        log("waiting: " + why);
        lastWhy = why;
      }
      named.forEach(this::restart);
    }
    return rollout;
  }

  private static boolean isRunning(JsonNode rollout) {
    return rollout.path("state").asText().equals("running");
  }

  /** Waits until the bake time of the newest change is over, and returns that change. */
  JsonNode awaitBake() {
    return await(name + ": the bake time ends")
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(10))
        .until(this::lastChange, change -> !change.at("/bake/state").asText().equals("baking"));
  }

  JsonNode rollout() {
    return send("GET", "/rollouts", "").at("/rollouts/0");
  }

  /** Runs the scenarios in turn, and then stops the processes. */
  void runAll(List<Consumer<Shop>> scenarios) {
    try {
      assertAll(name, scenarios.stream().map(scenario -> () -> run(scenario)));
    } finally {
      close();
    }
  }

  /** Runs a scenario and restores the good file, so that one failure does not hide the others. */
  private void run(Consumer<Shop> scenario) {
    awaitAll(200, QUIET_SECONDS);
    try {
      scenario.accept(this);
    } catch (RuntimeException | AssertionError e) {
      log("FAILED: " + e);
      throw e;
    } finally {
      restore();
    }
  }

  private void restore() {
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
    pods.forEach(Pod::close);
    payments.close();
  }
}
