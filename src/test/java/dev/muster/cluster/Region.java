package dev.muster.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A cluster that may connect to others on this machine, and the requests of tests of regions. */
final class Region implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);
  static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(30));

  final MusterCluster cluster;

  Region(int size, Path directory) {
    cluster = new MusterCluster(size, directory.resolve("data"), directory.resolve("logs"));
    cluster.nodes().forEach(node -> node.set("muster.outbound.allow", "127.0.0.1/32"));
  }

  /** Starts the nodes of all regions together, and waits until they support bridges. */
  static void start(Region... regions) {
    List<MusterProcess> nodes =
        Stream.of(regions).flatMap(region -> region.cluster.nodes().stream()).toList();
    nodes.forEach(MusterProcess::start);
    // The nodes compete for the CPU, so together they get the time that each would have alone.
    Await.until(
        MusterProcess.READY_WITHIN.multipliedBy(nodes.size()),
        () -> "all nodes are ready: " + nodes.stream().map(MusterProcess::output).toList(),
        () -> nodes.stream().allMatch(node -> !node.isAlive() || node.isReady()));
    List.of(regions).forEach(region -> region.cluster.start());
  }

  URI uri() {
    return cluster.uris().get(0);
  }

  /** Sends a request below {@code /api/v1/namespaces/}. The JSON may have single quotes. */
  Response send(String method, String path, String json) throws IOException {
    return HTTP.send(
        uri(),
        method,
        "/api/v1/namespaces/" + path,
        json.replace('\'', '"'),
        "Content-Type",
        "application/json");
  }

  JsonNode get(String path) throws IOException {
    return send("GET", path, "").expect(200).json();
  }

  /** Sends an idempotent write until it is acknowledged, because an election may interrupt it. */
  void write(String method, String path, String json) {
    var last = new AtomicReference<Response>();
    Await.until(
        TIMEOUT,
        () -> method + " " + path + ": " + last,
        () -> {
          last.set(send(method, path, json));
          return last.get().status() < 500;
        });
    last.get().expect(200, 201, 202);
  }

  /** Registers a persistent instance of a service, given as {@code namespace/services/name}. */
  void register(String service, String id, String address) {
    String instance = "{'address':'%s','port':80,'ephemeral':false}".formatted(address);
    write("PUT", service + "/instances/" + id, instance);
  }

  /** Returns the sorted addresses of a service's instances, for a query that may be empty. */
  List<String> addresses(String service, String query) throws IOException {
    return get(service + "/instances" + query)
        .path("instances")
        .valueStream()
        .map(instance -> instance.path("address").asText())
        .sorted()
        .toList();
  }

  void awaitAddresses(String service, String query, String... expected) {
    awaitEqual(service + query, List.of(expected), () -> addresses(service, query));
  }

  static void awaitEqual(String what, Object expected, Callable<?> actual) {
    var last = new AtomicReference<Object>();
    Await.until(
        TIMEOUT,
        () -> what + " is " + expected + ", not " + last,
        () -> {
          last.set(actual.call());
          return expected.equals(last.get());
        });
  }

  @Override
  public void close() {
    cluster.close();
  }
}
