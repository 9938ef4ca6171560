package dev.muster.canary;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Muster, Prometheus and a Git server on the loopback interface, and the test's other processes.
 */
final class Servers implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();
  static final String MUSTER_JAR =
      System.getProperty("muster.jar", "../../../target/quarkus-app/quarkus-run.jar");

  /** Stays below the ephemeral range, where another socket could take a port before its use. */
  private static final AtomicInteger NEXT_PORT = new AtomicInteger(15_000);

  /** Many short-lived JVMs share the cores, so they compile, collect and verify little. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx256m",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-XX:MetaspaceSize=256m",
          "-XX:-UsePerfData",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final Path directory;
  final List<String> nodes =
      Stream.generate(() -> "http://127.0.0.1:" + freePort()).limit(3).toList();
  final String prometheus = "http://127.0.0.1:" + freePort();
  final int gitPort = freePort();

  private final Queue<Process> processes = new ConcurrentLinkedQueue<>();

  /** The status is 0 if there was no response. */
  record Response(int status, String body) {
    JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  Servers() throws IOException {
    this.directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "run-");
  }

  /**
   * Starts the servers. Prometheus scrapes the given ports, at Spring Boot's and Quarkus's paths.
   */
  void start(List<Integer> springPorts, List<Integer> quarkusPorts) throws IOException {
    startMuster(nodes.size());
    startGit();
    Path config =
        Files.writeString(
            directory.resolve("prometheus.yml"),
            """
            global: {scrape_interval: 2s}
            scrape_configs:
              - {job_name: spring, metrics_path: /actuator/prometheus, static_configs: [{targets: [%s]}]}
              - {job_name: quarkus, metrics_path: /q/metrics, static_configs: [{targets: [%s]}]}
            """
                .formatted(targets(springPorts), targets(quarkusPorts)));
    launch(
        "prometheus",
        List.of(
            Objects.requireNonNullElse(System.getenv("PROMETHEUS"), "prometheus"),
            "--config.file=" + config,
            "--storage.tsdb.path=" + directory.resolve("series"),
            "--web.listen-address=" + URI.create(prometheus).getAuthority()));
    nodes.forEach(
        node -> until("Muster is ready", () -> get(node + "/q/health/ready").status == 200));
    until("Prometheus is ready", () -> get(prometheus + "/-/ready").status == 200);
  }

  /** Starts a cluster at the first of the {@link #nodes}, without waiting for it. */
  void startMuster(int size) {
    String members =
        IntStream.range(0, size)
            .mapToObj(i -> "n" + i + "@127.0.0.1:" + freePort())
            .collect(Collectors.joining(","));
    for (int i = 0; i < size; i++) {
      java(
          "muster-" + i,
          MUSTER_JAR,
          List.of(
              "quarkus.http.host=127.0.0.1",
              "quarkus.http.port=" + URI.create(nodes.get(i)).getPort(),
              "muster.node.name=n" + i,
              "muster.cluster.members=" + members,
              "muster.data.dir=" + directory.resolve("data-" + i),
              "muster.outbound.allow=127.0.0.1/32",
              "muster.zookeeper.enabled=false",
              "muster.nacos.enabled=false"));
    }
  }

  void startGit() {
    launch(
        "git",
        List.of(
            "git",
            "daemon",
            "--export-all",
            "--listen=127.0.0.1",
            "--port=" + gitPort,
            "--base-path=" + directory));
  }

  private static String targets(List<Integer> ports) {
    return ports.stream().map(port -> "'127.0.0.1:" + port + "'").collect(Collectors.joining(", "));
  }

  static int freePort() {
    while (NEXT_PORT.get() < 18_000) {
      try (var socket =
          new ServerSocket(NEXT_PORT.getAndIncrement(), 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException taken) {
        // Try the next port.
      }
    }
    throw new IllegalStateException("No port is free");
  }

  Process java(String name, String jar, List<String> properties) {
    return launch(name, javaCommand(jar, properties));
  }

  /** Returns the start of a command, to which the caller adds a program. */
  static List<String> javaCommand() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(List.of(java));
    command.addAll(JVM_OPTIONS);
    return command;
  }

  static List<String> javaCommand(String jar, List<String> properties) {
    List<String> command = javaCommand();
    if (jar.equals(MUSTER_JAR)) {
      // The JVM ignores a startup cache that is missing or does not fit.
      command.add("-XX:AOTCache=" + Path.of(jar).resolveSibling("../cache/server.aot"));
      command.add("-XX:+UseCompactObjectHeaders");
      command.add("-Xlog:aot*=off");
    }
    properties.forEach(property -> command.add("-D" + property));
    command.addAll(List.of("-jar", jar));
    return command;
  }

  /** Starts a process that ends with the test, and whose output goes to a file of that name. */
  Process launch(String name, List<String> command) {
    try {
      var log = ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile());
      Process process =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log).start();
      processes.add(process);
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command to its end. It must succeed. */
  void run(String name, List<String> command) {
    assertEquals(
        0,
        launch(name, command).onExit().join().exitValue(),
        () -> command + " failed; see " + directory.resolve(name + ".log"));
  }

  static Response get(String url) {
    return send("GET", url, "");
  }

  static Response send(String method, String url, String json) {
    return send(method, url, json, "");
  }

  static String contentType(String path) {
    if (path.contains(".env")) {
      return "text/plain";
    }
    return path.contains(".yml") ? "application/yaml" : "application/json";
  }

  /** Sends a request with a token, unless that is empty. */
  static Response send(String method, String url, String json, String token) {
    var request =
        HttpRequest.newBuilder(URI.create(url))
            .timeout(Duration.ofSeconds(30))
            .header("Content-Type", contentType(url))
            .method(method, HttpRequest.BodyPublishers.ofString(json));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return send(HTTP, request);
  }

  /** Blocks, because on two cores {@code sendAsync} starts a thread for each response. */
  static Response send(HttpClient http, HttpRequest.Builder request) {
    try {
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
      return new Response(response.statusCode(), response.body());
    } catch (IOException e) {
      return new Response(0, "");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Response(0, "");
    }
  }

  static void until(String what, Callable<Boolean> condition) {
    await(what)
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofMillis(250))
        .atMost(Duration.ofMinutes(5))
        .until(condition);
  }

  @Override
  public void close() {
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }
}
