package dev.muster.canary;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.canary.Application.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * The supervised processes of a ledger behind a balancer, with a namespace and a database of their
 * own.
 */
final class Ledgers implements AutoCloseable {
  /** Enough for the balancer's probes, which are a second apart. */
  static final Duration DELAY = Duration.ofSeconds(5);

  static final String OPT_IN = "muster.restart=exit";

  private static final String SPRING_FILE =
      """
      spring.datasource: {url: '%s', username: ledger, password: %s, hikari.maximum-pool-size: %d}
      ledger: {table: %s, zone: %s}
      """;
  private static final String QUARKUS_FILE =
      """
      quarkus.datasource: {jdbc.url: '%s', username: ledger, password: %s, jdbc.max-size: %d}
      ledger: {table: %s, zone: %s}
      """;

  /** More first starts at once than there are cores would starve the cluster. */
  private static final Semaphore STARTS =
      new Semaphore(Runtime.getRuntime().availableProcessors(), true);

  /** The content of the application's file. A response shows the pool size of its process. */
  record Values(int poolSize, String password, String table, String zone) {
    static final Values FIRST = new Values(2, Postgres.PASSWORD, "entries", "UTC");

    Values withLargerPool() {
      return new Values(poolSize + 1, password, table, zone);
    }

    Values withPassword(String newPassword) {
      return new Values(poolSize, newPassword, table, zone);
    }

    Values withMissingTable() {
      return new Values(poolSize, password, "entires", zone);
    }

    Values withUnknownZone() {
      return new Values(poolSize, password, table, "Europe/Romee");
    }
  }

  final List<Pod> pods;
  final Balancer balancer;
  final Postgres database;

  private final Servers servers;
  private final SecureCluster cluster;
  private final Kind kind;
  private final String name;
  private final List<String> settings;

  private Values inUse = Values.FIRST;
  private String lastStatus = "";

  Ledgers(Servers servers, SecureCluster cluster, Kind kind, int size, List<String> settings) {
    this.servers = servers;
    this.cluster = cluster;
    this.kind = kind;
    this.settings = new ArrayList<>(settings);
    List<Integer> ports = Stream.generate(Servers::freePort).limit(size).toList();
    this.name = kind.module() + "-" + ports.get(0);
    this.pods =
        new CopyOnWriteArrayList<>(
            ports.stream().map(port -> new Pod(port, process -> start(port, process))).toList());
    this.balancer = new Balancer(pods);
    this.database = new Postgres(servers);
  }

  /**
   * Unpacks the Spring application and archives its classes, which makes each start much cheaper.
   */
  static void prepareSpring(Servers servers) {
    List<String> extract =
        Servers.javaCommand("../ledger-starter/target/ledger.jar", List.of("jarmode=tools"));
    extract.addAll(
        List.of("extract", "--destination", servers.directory.resolve("ledger").toString()));
    servers.run("prepare", extract);
    List<String> train =
        Servers.javaCommand(
            springJar(servers),
            List.of(
                "spring.context.exit=onRefresh",
                "spring.cloud.inetutils.ignored-interfaces=.*",
                "spring.datasource.url=jdbc:postgresql:unused",
                "spring.sql.init.mode=never",
                "ledger.table=unused",
                "ledger.zone=UTC"));
    train.add(1, "-XX:ArchiveClassesAtExit=" + springJar(servers) + ".jsa");
    servers.run("prepare", train);
  }

  private static String springJar(Servers servers) {
    return servers.directory.resolve("ledger/ledger.jar").toString();
  }

  void deploy() {
    send("PUT", "", "{}");
    write(inUse);
    settings.add("muster.token=" + cluster.createToken(name));
    STARTS.acquireUninterruptibly();
    try {
      pods.forEach(Pod::restart);
    } finally {
      STARTS.release();
    }
    balancer.start(kind == Kind.QUARKUS ? "/q/health/ready" : "/actuator/health/readiness");
  }

  /** A successor has its predecessor's cache directory, as under systemd. */
  private Process start(int port, String process) {
    List<String> properties =
        Application.properties(servers, kind, String.join(",", cluster.urls), name, port);
    properties.add(
        (kind == Kind.QUARKUS ? "muster.client-name=" : "muster.instance-id=") + process);
    properties.add("muster.tls.ca=" + cluster.certificate);
    properties.add("muster.restart-delay=" + DELAY.toSeconds() + "s");
    properties.addAll(settings);
    if (kind == Kind.QUARKUS) {
      return servers.java(
          name + "-" + port, "../ledger-quarkus/target/quarkus-app/quarkus-run.jar", properties);
    }
    List<String> command = Servers.javaCommand(springJar(servers), properties);
    command.add(1, "-XX:SharedArchiveFile=" + springJar(servers) + ".jsa");
    return servers.launch(name + "-" + port, command);
  }

  /** Waits for a time without failed calls, and then resets the counts and the supervisor's log. */
  void awaitQuiet() {
    await(name + " is quiet")
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofSeconds(Shop.QUIET_SECONDS))
        .atMost(Duration.ofMinutes(5))
        .until(() -> {
          Balancer.Counts counts = balancer.counts();
          balancer.reset();
          return counts.failures() == 0 && balancer.allReady();
        });
    pods.forEach(Pod::resetExitCodes);
  }

  /** Removes a pod for good, as an autoscaler does. Its process gets SIGTERM. */
  void scaleDown(Pod pod) {
    balancer.exclude(pod);
    pod.remove();
    pods.remove(pod);
  }

  /** Returns the last values that all processes have served. */
  Values inUse() {
    return inUse;
  }

  void write(Values values) {
    send("PUT", "/configs/till.yml", file(values));
  }

  void rollOut(Values values) {
    send("PUT", "/rollouts/till.yml?steps=10:30s,100", file(values));
  }

  private String file(Values values) {
    return (kind == Kind.QUARKUS ? QUARKUS_FILE : SPRING_FILE)
        .formatted(database.url(), values.password, values.poolSize, values.table, values.zone);
  }

  /** Returns the number of processes that answer a query with the pool size of these values. */
  long serving(Values values) {
    var expected = new Servers.Response(200, "pool of " + values.poolSize);
    return pods.stream().filter(pod -> pod.send("GET", "/work").equals(expected)).count();
  }

  void awaitAllServe(Values values) {
    until("all serve " + values, () -> balancer.allReady() && serving(values) == pods.size());
    inUse = values;
  }

  /** Waits until the rollout stops, which must be a halt. */
  void awaitHalt() {
    until("the rollout stops", () -> !rollout().path("state").asText().equals("running"));
    assertEquals("halted", rollout().path("state").asText("published"));
  }

  private JsonNode rollout() {
    return send("GET", "/rollouts", "").at("/rollouts/0");
  }

  /** Returns the exit codes of each pod that has had an exit. */
  List<List<Integer>> exits() {
    return pods.stream().map(Pod::exitCodes).filter(codes -> !codes.isEmpty()).toList();
  }

  /** Waits for a condition, and logs what Muster says meanwhile. */
  void until(String what, Callable<Boolean> condition) {
    await(name + ": " + what)
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofSeconds(2))
        .atMost(Duration.ofMinutes(8))
        .until(() -> {
          logStatus();
          return condition.call();
        });
  }

  /** Repeats an assertion for some time, and fails as soon as it does. */
  void holds(Duration time, Runnable assertion) {
    long startNanos = System.nanoTime();
    until(
        time + " has passed",
        () -> {
          assertion.run();
          return System.nanoTime() - startNanos >= time.toNanos();
        });
  }

  private void logStatus() {
    String status =
        rollout().path("why").asText() + " " + cluster.find("namespaces/" + name + "/restarts");
    if (!status.equals(lastStatus)) {
      lastStatus = status;
      log(status);
    }
  }

  JsonNode send(String method, String path, String body) {
    return cluster.send(method, "namespaces/" + name + path, body);
  }

  void log(String message) {
    System.out.printf("%tT %s: %s%n", System.currentTimeMillis(), name, message);
  }

  @Override
  public void close() {
    balancer.close();
    pods.forEach(Pod::close);
    database.close();
  }
}
