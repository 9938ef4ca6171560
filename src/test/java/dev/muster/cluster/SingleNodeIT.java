package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a single node with default settings, including recovery from SIGKILL. */
class SingleNodeIT {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  private final String namespace = "/api/v1/namespaces/shop-" + NAMESPACES.incrementAndGet();
  private final String item = item("checkout/application.yaml");
  private final String instances = namespace + "/services/payment/instances";
  private final MusterClient client = new MusterClient(Duration.ofSeconds(20));

  @TempDir static Path data;
  private static MusterProcess node;
  private URI uri;

  @BeforeAll
  static void configure() {
    node =
        new MusterProcess(
            "n1", data.resolve("n1"), Path.of("target", "cluster-logs", "SingleNodeIT"));
  }

  /** The tests share the node, and each gets an empty namespace. */
  @BeforeEach
  void start() throws IOException {
    if (!node.isAlive()) {
      node.start().awaitReady();
    }
    uri = node.uri();
    client.putJson(uri, namespace, Map.of()).expect(201);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void keepsAcknowledgedDataAfterKill() throws Exception {
    Response published =
        client.put(uri, item, "a: 1", "Content-Type", "application/yaml").expect(201);
    Response poll = pollWhile(published.etag(), () -> client.put(uri, item, "a: 2").expect(200));
    assertEquals("a: 2", poll.expect(200).text());
    client.putJson(uri, instances + "/p1", instance()).expect(201);
    assertEquals(Set.of("p1"), passing());

    node.kill();
    node.start().awaitReady();

    Response again = client.get(uri, item).expect(200);
    assertEquals("a: 2", again.text());
    assertEquals(poll.etag(), again.etag());
    assertTrue(again.revision() >= poll.revision());
    assertEquals(Set.of("p1"), passing());
    Response next = client.put(uri, item, "a: 3", "If-Match", again.etag()).expect(200);
    assertTrue(next.modifiedRevision() > again.modifiedRevision());
  }

  @Test
  @Tag("extended")
  void everyAcknowledgedWriteSurvivesAKillInTheMiddleOfWriting() throws Exception {
    for (int round = 0; round < 3; round++) {
      int acknowledged = writeUntilKilled("k" + round);
      node.start().awaitReady();
      String value = client.get(uri, item("k" + round)).expect(200).text();
      // One more write may have been in flight and applied without a response.
      assertTrue(
          Set.of(Integer.toString(acknowledged), Integer.toString(acknowledged + 1))
              .contains(value),
          () -> "acknowledged " + acknowledged + ", found " + value);
    }
  }

  /** Whenever the kill strikes, the namespace is whole or gone, and a repeat deletes it. */
  @Test
  @Tag("extended")
  void deletesNamespaceOfTenThousandItemsDespiteAKill() throws Exception {
    Await.until(
        "the leader allows large deletions",
        () -> client.get(uri, "/api/v1/cluster/settings").text().contains("safe_defaults"));
    String keys =
        IntStream.range(0, 10_000)
            .mapToObj(i -> "{\"key\":\"x" + i + "\",\"flags\":0,\"value\":\"\"}")
            .collect(Collectors.joining(",", "[", "]"));
    client.send(uri, "POST", namespace + "/import", keys).expect(200);
    String items = "/api/v1/tree/config/" + namespace.substring(namespace.lastIndexOf('/') + 1);

    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      String request = "DELETE " + namespace + "?force=true HTTP/1.1\r\nHost: localhost\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      client.get(uri, namespace).expect(200, 404); // Gives the deletion time to start.
      node.kill();
    }
    node.start().awaitReady();

    Response left = client.get(uri, namespace + "?counts=true").expect(200, 404);
    if (left.status() == 200) {
      assertEquals(10_000, left.json().path("items").asInt());
      client.delete(uri, namespace + "?force=true").expect(200);
    }
    client.get(uri, items).expect(404);
    client.putJson(uri, namespace, Map.of()).expect(201);
    assertEquals(0, client.get(uri, namespace + "/history").expect(200).json().get("items").size());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void listensOnlyForHttpZooKeeperAndNacosClients() throws IOException {
    assertEquals(
        Set.of(node.httpPort(), node.zooKeeperPort(), node.httpPort() + 1_000),
        ListeningPorts.of(node.pid()));
  }

  @Test
  void rejectsMalformedHttpWithProblem() throws IOException {
    assertRejected("hello\r\n\r\n", "malformed-request");
    String head = "POST /api/v1/sessions HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n";
    for (String coding : List.of("gzip", "xchunked", "identity")) {
      assertRejected(head + "Transfer-Encoding: " + coding + "\r\n\r\n{}", "ambiguous-length");
    }
  }

  private void assertRejected(String request, String code) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(response.startsWith("HTTP/1.1 400"), response);
      assertTrue(response.contains("\"code\":\"" + code + "\""), response);
    }
  }

  @Test
  @Tag("extended")
  void completesPollsAndStreamsOnShutdown() throws Exception {
    String etag = client.put(uri, item, "a: 1").expect(201).etag();
    CompletableFuture<Response> poll =
        CompletableFuture.supplyAsync(() -> {
          try {
            return client.get(uri, item, "If-None-Match", etag, "Prefer", "wait=15");
          } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
          }
        });
    try (Socket stream = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
      stream.setSoTimeout(20_000);
      String request = "GET " + item + " HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n";
      stream.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      Await.until(
          Duration.ofSeconds(60),
          () -> "the poll and the stream are connected",
          () ->
              List.of("true", "true")
                  .equals(
                      client
                          .get(uri, item.replace("/configs/", "/listeners/"))
                          .json()
                          .findValuesAsText("connected")));
      node.stop();
      assertEquals(304, poll.get(60, TimeUnit.SECONDS).status());
      assertEquals(List.of("close"), poll.join().headers().allValues("Connection"));
      String events = new String(stream.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(events.endsWith("\r\n0\r\n\r\n"), events);
      assertTrue(events.indexOf("event: bookmark") < events.lastIndexOf("event: bookmark"), events);
    }
  }

  @Test
  @Tag("extended")
  void flushesDeliveryStatusOnShutdown() throws Exception {
    client.put(uri, item, "a: 1").expect(201);
    client.get(uri, item, "Muster-Client", "cart").expect(200);
    node.stop();
    node.start().awaitReady();
    Response reports = client.get(uri, item.replace("/configs/", "/reports/")).expect(200);
    assertEquals("cart", reports.json().at("/reports/0/client").asText());
  }

  @Test
  @Tag("extended")
  void reportsStartupFailureInOneLine() {
    assertStartFails("is in use", second -> {});
    assertStartFails(
        "quarkus.http.port",
        second ->
            second
                .set("muster.data.dir", data.resolve("n2").toString())
                .set("quarkus.http.port", "" + node.httpPort()));
    assertStartFails(
        "muster.cluster.members",
        second ->
            second.set(
                "muster.cluster.members",
                "n1@127.0.0.1:" + node.httpPort() + ",n2@127.0.0.1:1,n3@127.0.0.1:2"));
    assertStartFails(
        "muster.request.timeout", second -> second.set("muster.request.timeout", "0s"));
    assertStartFails("muster.request.timeout", second -> second.set("muster.request.timeout", "x"));
    assertStartFails(
        "must include this node", second -> second.set("muster.cluster.members", "a@h:1"));
    assertStartFails("data directory", second -> second.set("muster.data.dir", "/proc/none"));
  }

  @Test
  @Tag("extended")
  void startsWithUnresolvableHostName() throws IOException {
    Path hosts = Files.createFile(data.resolve("hosts"));
    try (MusterProcess other = new MusterProcess("n1", data.resolve("nameless"), data)) {
      other.jvm("-Djdk.net.hosts.file=" + hosts).start().awaitReady();
    }
  }

  @Test
  @Tag("extended")
  void anOccupiedNacosPortIsFatalOnlyIfItWasConfigured() throws IOException {
    node.kill();
    try (var taken =
        new ServerSocket(node.httpPort() + 1_000, 1, InetAddress.getLoopbackAddress())) {
      assertStartFails(
          "muster.nacos.port",
          second -> second.set("muster.nacos.port", "" + taken.getLocalPort()));
      node.start().awaitReady();
      assertTrue(node.output().contains("Cannot listen for Nacos clients"), node::output);
    } finally {
      node.kill(); // The next test needs a node with all ports.
    }
  }

  @Test
  @Tag("extended")
  void mistypedClusterVariableStopsAnEmptyNode() {
    try (MusterProcess empty =
        new MusterProcess("n1", data.resolve("empty"), data.resolve("typo"))) {
      empty.environment("MUSTER_CLUSTER_MEMBER", "n1@127.0.0.1:7800,n2@127.0.0.1:7801").start();
      Await.until("the node exits or serves", () -> !empty.isAlive() || empty.isReady());
      assertFalse(empty.isAlive(), empty::output);
      assertEquals(78, empty.awaitExit(), empty::output);
      assertTrue(empty.output().contains("The nearest is MUSTER_CLUSTER_MEMBERS"), empty::output);
    }
  }

  private void assertStartFails(String expectedMessage, Consumer<MusterProcess> change) {
    try (MusterProcess second =
        new MusterProcess("n1", data.resolve("n1"), data.resolve("second"))) {
      change.accept(second);
      second.start();
      assertEquals(78, second.awaitExit(), second::output);
      List<String> errors = second.output().lines().filter(line -> line.contains("ERROR")).toList();
      assertEquals(1, errors.size(), second::output);
      assertTrue(errors.get(0).contains(expectedMessage), second::output);
      assertFalse(second.output().contains("\tat "), second::output);
    }
  }

  private int writeUntilKilled(String key) throws Exception {
    CompletableFuture<Integer> writer =
        CompletableFuture.supplyAsync(() -> {
          int written = 0;
          try {
            while (true) {
              client.put(uri, item(key), Integer.toString(written + 1)).expect(200, 201);
              written++;
            }
          } catch (IOException killed) {
            return written;
          }
        });
    Await.until(
        Duration.ofSeconds(60),
        () -> "some writes",
        () -> {
          Response response = client.get(uri, item(key));
          return response.status() == 200 && Integer.parseInt(response.text()) > 30;
        });
    node.kill();
    return writer.get(60, TimeUnit.SECONDS);
  }

  private interface Change {
    void make() throws IOException;
  }

  /** Starts a long poll, makes the change, and returns the poll's response. */
  private Response pollWhile(String etag, Change change) throws Exception {
    CompletableFuture<Response> poll =
        CompletableFuture.supplyAsync(() -> {
          try {
            return client.get(uri, item, "If-None-Match", etag, "Prefer", "wait=15");
          } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
          }
        });
    change.make();
    return poll.get(60, TimeUnit.SECONDS);
  }

  private Set<String> passing() throws IOException {
    Set<String> ids = new TreeSet<>();
    client
        .get(uri, instances + "?health=passing")
        .expect(200)
        .json()
        .path("instances")
        .forEach(instance -> ids.add(instance.path("id").asText()));
    return ids;
  }

  private String item(String key) {
    return namespace + "/configs/" + key;
  }

  private static Map<String, ?> instance() {
    return Map.of("address", "10.0.0.1", "port", 8080, "ttlSeconds", 3600, "tags", List.of("blue"));
  }

  /** Reads a process's listening TCP ports from {@code /proc}. */
  private static final class ListeningPorts {
    private static final String LISTEN = "0A";

    static Set<Integer> of(long pid) throws IOException {
      Path process = Path.of("/proc", Long.toString(pid));
      Set<String> inodes = new TreeSet<>();
      try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
        for (Path descriptor : descriptors.toList()) {
          if (Files.isSymbolicLink(descriptor)) {
            inodes.add(Files.readSymbolicLink(descriptor).toString());
          }
        }
      }
      Set<Integer> ports = new TreeSet<>();
      for (String table : List.of("net/tcp", "net/tcp6")) {
        for (String line : Files.readAllLines(process.resolve(table))) {
          String[] columns = line.trim().split("\\s+", -1);
          if (columns[3].equals(LISTEN) && inodes.contains("socket:[" + columns[9] + "]")) {
            String local = columns[1];
            ports.add(Integer.parseInt(local.substring(local.lastIndexOf(':') + 1), 16));
          }
        }
      }
      return ports;
    }
  }
}
