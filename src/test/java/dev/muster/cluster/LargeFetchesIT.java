package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import dev.muster.outbound.StubServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Offers a small heap more than it can hold. A node that runs out of memory fails the test. */
@Tag("release")
class LargeFetchesIT {
  private static final String NAMESPACES = "/api/v1/namespaces/";
  private static final String LIMIT = "MiB of memory that this node's heap leaves for";
  private static final Duration WITHIN = Duration.ofSeconds(100);
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(60));

  @TempDir static Path root;
  private static MusterProcess node;

  @BeforeAll
  static void start() {
    node =
        new MusterProcess(
            "n1", root.resolve("data"), Path.of("target", "cluster-logs", "LargeFetchesIT"));
    node.jvm(MemoryIT.heap(256)).set("muster.outbound.allow", "127.0.0.1/32");
  }

  @BeforeEach
  void ensureRunning() {
    if (!node.isAlive()) {
      node.start().awaitReady();
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void put(String namespace, String resource, Map<String, ?> body)
      throws IOException {
    CLIENT.put(node.uri(), NAMESPACES + namespace, null).expect(200, 201);
    CLIENT.putJson(node.uri(), NAMESPACES + namespace + resource, body).expect(200, 201, 202);
  }

  private static JsonNode await(String resource, Predicate<JsonNode> condition) {
    var last = new AtomicReference<JsonNode>();
    Await.until(
        WITHIN,
        () -> resource + " changes from " + last,
        () -> {
          if (node.isAlive()) {
            last.set(CLIENT.get(node.uri(), NAMESPACES + resource).expect(200).json());
          }
          return !node.isAlive() || condition.test(last.get());
        });
    assertTrue(node.isAlive(), node::output);
    return last.get();
  }

  private static void awaitLimit(String resource) {
    await(resource, status -> status.toString().contains(LIMIT));
  }

  private static String repeat(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
  }

  private static String eureka(int instances) {
    String metadata =
        IntStream.range(0, 12)
            .mapToObj(i -> "'key" + i + "':'" + "v".repeat(60) + "'")
            .collect(Collectors.joining(","));
    return "{'applications':{'application':[{'instance':%s}]}}"
        .formatted(
            repeat(
                instances,
                i ->
                    "{'instanceId':'i%1$d','app':'A%2$d','hostName':'h%1$d','ipAddr':'127.0.0.1','status':'UP','port':{'$':%3$d,'@enabled':'true'},'dataCenterInfo':{'name':'MyOwn'},'metadata':{%4$s}}"
                        .formatted(i, i / 100, 1 + i, metadata)));
  }

  @Test
  void aEurekaThatIsTooLargeFailsItsBridgeUntilItShrinks() throws IOException {
    var registry = new AtomicReference<>(eureka(45_000));
    try (var server = new StubServer(request -> registry.get())) {
      put(
          "eureka",
          "/bridges/old",
          Map.of(
              "type",
              "eureka",
              "url",
              server.url(),
              "direction",
              "import",
              "services",
              List.of("a0")));
      JsonNode failed =
          await(
              "eureka/bridges/old",
              bridge -> bridge.at("/status/state").asText().equals("failing"));
      assertTrue(failed.toString().contains(LIMIT), failed::toString);
      registry.set(eureka(7_000));
      await("eureka/bridges/old", bridge -> bridge.at("/status/imported").asInt() == 100);
      CLIENT.delete(node.uri(), NAMESPACES + "eureka/bridges/old").expect(200, 202, 204);
    }
  }

  @Test
  void denseJsonAndLargeKeysAreRefused() throws IOException {
    String keys =
        repeat(120, i -> "{'Key':'k" + i + "','Value':'" + "AAAA".repeat(128 << 10) + "'}");
    String dense = "[{" + "'a':{'b':[]},".repeat(1 << 20) + "'a':1}]";
    try (var server =
        new StubServer(request ->
            request.contains("/kv/") ? keys : request.contains("/nacos/") ? dense : "{}")) {
      put(
          "dense",
          "/bridges/old",
          Map.of("type", "nacos", "url", server.url(), "direction", "import"));
      put(
          "keys",
          "/bridges/old",
          Map.of("type", "consul", "url", server.url(), "direction", "import", "config", Map.of()));
      for (String bridge : List.of("dense/bridges/old", "keys/bridges/old")) {
        awaitLimit(bridge);
        CLIENT.delete(node.uri(), NAMESPACES + bridge).expect(200, 202, 204);
      }
    }
  }

  /** Creates a repository with a small folder, and incompressible files outside of it. */
  private static TestRepository repository(String name, int mebibytes) throws IOException {
    var repository = new TestRepository(root, name);
    repository.git("config", "core.compression", "0");
    repository.git("config", "pack.window", "0");
    var random = new Random(1);
    byte[] noise = new byte[1 << 20];
    for (int i = 0; i < mebibytes; i++) {
      random.nextBytes(noise);
      Files.write(repository.directory().resolve("noise" + i), noise);
    }
    repository.commit("First", "config/a.yaml", "a: 1");
    return repository;
  }

  private static void follow(String namespace, String url) throws IOException {
    put(
        namespace,
        "/source",
        Map.of("url", url, "ref", "main", "folder", "config", "intervalSeconds", 86_400));
  }

  @Test
  void sourcesOfOneLargeRepositoryQueue() throws IOException {
    repository("shared", 13);
    try (var daemon = new GitDaemon(root)) {
      List<String> namespaces = IntStream.range(0, 12).mapToObj(i -> "team" + i).toList();
      for (String namespace : namespaces) {
        follow(namespace, daemon.url("shared"));
      }
      for (String namespace : namespaces) {
        JsonNode source =
            await(
                namespace + "/source", status -> !status.path("state").asText().equals("syncing"));
        assertEquals("synced", source.path("state").asText(), source::toString);
      }
    }
  }

  @Test
  void theLargestCommitsAreRefused() throws IOException {
    repository("pack", 31);
    var files = repository("files", 0);
    for (int i = 0; i < 63; i++) {
      Files.writeString(files.directory().resolve("config/" + i + ".txt"), "0".repeat(1 << 20));
    }
    files.commit("Fill the folder");
    try (var daemon = new GitDaemon(root)) {
      for (String name : List.of("pack", "files")) {
        follow(name, daemon.url(name));
        awaitLimit(name + "/source");
        CLIENT.delete(node.uri(), NAMESPACES + name + "/source").expect(200, 204);
      }
    }
  }
}
