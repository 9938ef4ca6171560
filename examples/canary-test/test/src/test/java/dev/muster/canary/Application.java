package dev.muster.canary;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three instances of the application {@code till}, in a namespace that follows a repository. */
final class Application {
  /** The query of docs/reference/changes.md. */
  private static final String ERROR_RATE =
      """
      (sum(rate(http_server_requests_seconds_count{instance=~"{{instances}}",uri!~"/actuator.*|/q/.*",outcome="SERVER_ERROR"}[{{window}}])) or vector(0))
      / sum(rate(http_server_requests_seconds_count{instance=~"{{instances}}",uri!~"/actuator.*|/q/.*"}[{{window}}]))
      """;

  enum Kind {
    STARTER,
    QUARKUS,
    CONFIG_CLIENT;

    String module() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String jar() {
      return "../"
          + module()
          + "/target/"
          + (this == QUARKUS ? "quarkus-app/quarkus-run.jar" : "till.jar");
    }
  }

  final Kind kind;
  final List<Integer> ports = Stream.generate(Servers::freePort).limit(3).toList();

  private final Servers servers;
  private final String namespace;
  private final String api;
  private final Path repository;
  private final Map<Integer, Process> processes = new HashMap<>();

  /** The ports of the instances that have served each version. */
  private final Map<String, Set<Integer>> served = new ConcurrentHashMap<>();

  private int requests;

  Application(Servers servers, Kind kind) {
    this.servers = servers;
    this.kind = kind;
    this.namespace = kind.module();
    this.api = servers.nodes.get(0) + "/api/v1/namespaces/" + namespace;
    this.repository = servers.directory.resolve(namespace);
  }

  /** Publishes the first commit, starts the instances, and gives the source a canary. */
  void deploy(Map<String, String> values) throws IOException {
    Files.createDirectory(repository);
    git("init", "-q", "-b", "main");
    push(values);
    assertEquals(201, Servers.send("PUT", api, "{}").status());
    var source =
        new HashMap<String, Object>(
            Map.of(
                "url",
                "git://127.0.0.1:" + servers.gitPort + "/" + namespace,
                "intervalSeconds",
                1));
    follow(source);
    Servers.until(
        "the first commit", () -> Servers.get(api + "/configs/till.properties").status() == 200);
    ports.forEach(this::start);
    awaitHealthy(values.getOrDefault("version", ""));
    var metric = Map.of("url", servers.prometheus, "query", ERROR_RATE, "max", 0.05);
    source.put("rollout", Map.of("steps", "10:10s,100", "metric", metric));
    follow(source);
  }

  private void follow(Map<String, Object> source) throws IOException {
    var response = Servers.send("PUT", api + "/source", Servers.JSON.writeValueAsString(source));
    assertTrue(response.status() / 100 == 2, response::toString);
  }

  /** Commits values, and returns once their canary has started. */
  void commit(Map<String, String> values) throws IOException {
    push(values);
    requests++;
    Servers.until(
        namespace + ": a canary",
        () -> progress().path("state").asText().matches("running|halted"));
  }

  private void push(Map<String, String> values) throws IOException {
    Files.writeString(
        repository.resolve("till.properties"),
        values.entrySet().stream()
            .map(each -> "till." + each + "\n")
            .sorted()
            .collect(Collectors.joining()));
    git("add", ".");
    git("-c", "user.name=Ann", "-c", "user.email=ann@example.com", "commit", "-qm", "Change");
  }

  private void git(String... arguments) {
    List<String> command = new ArrayList<>(List.of("git", "-C", repository.toString()));
    command.addAll(List.of(arguments));
    assertEquals(0, servers.launch("git", command).onExit().join().exitValue());
  }

  /** Returns the progress of the last commit. */
  JsonNode progress() {
    return Servers.get(api + "/change-requests/" + requests + "/progress").json();
  }

  /** Waits until the last commit has ended or asks for something new, and returns its progress. */
  JsonNode awaitNews(String knownReason) {
    Servers.until(
        namespace + ": news after '" + knownReason + "'",
        () -> {
          JsonNode progress = progress();
          return !progress.path("state").asText().equals("running")
              || !progress.at("/rollout/why").asText().equals(knownReason);
        });
    return progress();
  }

  /** Sets a parameter of the running rollout. */
  void updateRollout(String query) {
    assertEquals(
        200, Servers.send("POST", api + "/rollouts/till.properties?" + query, "").status());
  }

  /** Makes all instances unready for a time. */
  void pauseDatabase(Duration duration) throws IOException {
    Files.createFile(pauseFile());
    await()
        .during(duration)
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            Servers.get(api + "/services/till/instances?health=passing")
                .json()
                .path("instances")
                .isEmpty());
    Files.delete(pauseFile());
  }

  private Path pauseFile() {
    return servers.directory.resolve(namespace + ".paused");
  }

  void kill(int port) {
    Objects.requireNonNull(processes.get(port)).destroyForcibly().onExit().join();
  }

  /** Waits until all instances serve a version without errors, and are registered as healthy. */
  void awaitHealthy(String version) {
    var expected = new Servers.Response(200, version);
    Servers.until(
        namespace + ": all serve " + version,
        () ->
            ports.stream().allMatch(port -> work(port).equals(expected))
                && Servers.get(api + "/services/till/instances?health=passing")
                        .json()
                        .path("instances")
                        .size()
                    == 3);
  }

  /** Sends one request to each instance, which gives Prometheus something to measure. */
  void sendTraffic() {
    ports.forEach(this::work);
  }

  private Servers.Response work(int port) {
    var response = Servers.get("http://127.0.0.1:" + port + "/work");
    served.computeIfAbsent(response.body(), first -> ConcurrentHashMap.newKeySet()).add(port);
    return response;
  }

  /** Returns the ports of the instances that have served a version or are not running. */
  Set<Integer> reachedBy(String version) {
    return ports.stream()
        .filter(port -> !isRunning(port) || served.getOrDefault(version, Set.of()).contains(port))
        .collect(Collectors.toSet());
  }

  boolean isRunning(int port) {
    Process process = processes.get(port);
    return process != null && process.isAlive();
  }

  /** Makes a Spring Cloud Config client read again. */
  void refresh(int port) {
    assertEquals(
        200, Servers.send("POST", "http://127.0.0.1:" + port + "/actuator/refresh", "").status());
  }

  /** Stops an instance in an orderly way if it runs, and starts it. */
  void restart(int port) {
    Process process = processes.get(port);
    if (process != null) {
      process.destroy();
      process.onExit().join();
    }
    start(port);
  }

  private void start(int port) {
    List<String> properties =
        properties(servers, kind, servers.nodes.get(ports.indexOf(port)), namespace, port);
    properties.add("database.pause-file=" + pauseFile());
    processes.put(port, servers.java(namespace + "-" + port, kind.jar(), properties));
  }

  /** Returns a modifiable list of an instance's settings, in which a later one takes precedence. */
  static List<String> properties(
      Servers servers, Kind kind, String url, String namespace, int port) {
    String name = namespace + "-" + port;
    List<String> properties = new ArrayList<>();
    if (kind != Kind.CONFIG_CLIENT) {
      properties.add("muster.url=" + url);
      properties.add("muster.namespace=" + namespace);
      properties.add("muster.registration.address=127.0.0.1");
      properties.add("muster.cache-directory=" + servers.directory.resolve(name));
    }
    if (kind != Kind.QUARKUS) {
      properties.add("spring.application.name=till");
      properties.add("server.address=127.0.0.1");
      properties.add("server.port=" + port);
      properties.add("spring.cloud.inetutils.ignored-interfaces=.*");
      properties.add("management.endpoints.web.exposure.include=health,prometheus,refresh");
    }
    properties.addAll(settings(kind, url + "/ns/" + namespace, name, port));
    return properties;
  }

  private static List<String> settings(Kind kind, String base, String name, int port) {
    return switch (kind) {
      case STARTER -> List.of("spring.config.import=muster:", "muster.start-timeout=90s");
      case QUARKUS ->
          List.of(
              "muster.app=till",
              "muster.registration.enabled=true",
              "muster.registration.service=till",
              "muster.start-timeout-millis=90000",
              "quarkus.http.host=127.0.0.1",
              "quarkus.http.port=" + port);
      case CONFIG_CLIENT ->
          List.of(
              "spring.config.import=configserver:" + base + "/spring",
              // The instances share a host, so they need names of their own.
              "spring.cloud.config.headers.Muster-Client=" + name,
              "eureka.instance.instance-id=" + name,
              "eureka.instance.hostname=127.0.0.1",
              "eureka.instance.ip-address=127.0.0.1",
              "eureka.client.service-url.defaultZone=" + base + "/eureka/",
              "eureka.client.fetch-registry=false",
              "eureka.client.refresh.enable=false",
              "eureka.client.healthcheck.enabled=true",
              "eureka.client.initial-instance-info-replication-interval-seconds=1",
              "eureka.client.instance-info-replication-interval-seconds=1");
    };
  }
}
