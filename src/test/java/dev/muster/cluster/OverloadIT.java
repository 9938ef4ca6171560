package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterClient.Response;
import dev.muster.protocol.nacos.NacosTestClient;
import io.vertx.core.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes clients accumulate more than a 256 MiB node can hold. A node that runs out of memory exits,
 * which fails the test.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OverloadIT {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String ITEM = SHOP + "/configs/small";
  private static final String INSTANCE = SHOP + "/services/cart/instances/c1";
  private static final String LONG_NAME = "x".repeat(4_000);

  private final List<AutoCloseable> clients = new ArrayList<>();
  private final int nacosPort = Ports.free();
  private final MusterClient client = new MusterClient(Duration.ofMinutes(1));

  @TempDir static Path directory;

  private final int readinessPort = Ports.free();
  private MusterProcess node;
  private URI uri;
  private String etag;
  private int starts;

  @BeforeEach
  void startUnlessRunning() throws IOException {
    if (node == null || !node.isAlive()) {
      node =
          new MusterProcess("n1", directory.resolve("data" + ++starts), directory)
              .jvm(MemoryIT.heap(256))
              .set("muster.readiness.port", Integer.toString(readinessPort))
              .set("muster.nacos.enabled", "true")
              .set("muster.nacos.port", Integer.toString(nacosPort))
              .set("muster.zookeeper.connections-per-address", "0")
              .set("muster.zookeeper.max-session-timeout", "10m");
      uri = node.start().awaitReady().uri();
      client.put(uri, SHOP, "").expect(201);
      client.put(uri, ITEM, "a").expect(201);
      client.put(uri, "/api/v1/tree/large", "x".repeat(1_000_000)).expect(201);
      client
          .putJson(uri, INSTANCE, Map.of("address", "10.0.0.1", "port", 80, "ttlSeconds", 600))
          .expect(201);
    }
    etag = client.get(uri, ITEM).expect(200).etag();
  }

  @AfterEach
  void everythingIsReleased() throws Exception {
    for (AutoCloseable each : clients) {
      each.close();
    }
    clients.clear();
    assertTrue(node.isAlive(), node::output);
    for (String use : List.of("http_reserve", "requests", "zookeeper_", "nacos_")) {
      Await.until(
          Duration.ofSeconds(30),
          () -> use + " is released",
          () -> metric("memory_bytes", use) == 0);
    }
    Await.until(
        Duration.ofSeconds(30),
        () -> "the connections are released",
        () -> metric("memory_bytes", "http_connections") < 1 << 20);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Test
  void excessLongPollsAreRejectedWhileExistingOnesAreServed() throws Exception {
    Socket existing = send(poll(""));
    floodPolls();
    Response excess =
        new MusterClient(Duration.ofMinutes(1))
            .get(uri, ITEM, "If-None-Match", etag, "Prefer", "wait=60")
            .expect(429);
    assertEquals("too-many-watchers", excess.code());
    assertTrue(
        client.get(uri, "/q/metrics").text().contains("\nmuster_clients_memory_budget_bytes "));
    assertEquals(List.of("1"), excess.headers().allValues("Retry-After"));
    newClientsCanProbeRenewAndWrite();
    assertEquals(200, status(existing));

    // The connection is already admitted, so its next poll waits for a second and is not rejected.
    etag = client.get(uri, ITEM).etag();
    existing.getOutputStream().write(poll("").replace("wait=60", "wait=1").getBytes(US_ASCII));
    assertEquals(304, status(existing));
  }

  @Test
  void silentConnectionsDoNotLockOutProbes() throws Exception {
    flood(4_000, i -> "");
    awaitRejections("http_reserve", 0);
    newClientsCanProbeRenewAndWrite();
  }

  @Test
  void largeHeadsAndPipelinedRequestsAreRejected() throws Exception {
    String headers = "a:b\r\n".repeat(5_000);
    List<IntFunction<String>> floods =
        List.of(i -> poll(headers), i -> "GET / HTTP/1.1\r\n" + headers);
    for (IntFunction<String> request : floods) {
      long before = metric("rejected_total", "requests");
      flood(Soak.times(100, 600), request);
      awaitRejections("requests", before);
      newClientsCanProbeRenewAndWrite();
      everythingIsReleased();
      startUnlessRunning();
    }
    long before = metric("rejected_total", "requests");
    send(poll("").repeat(Soak.times(50_000, 300_000)));
    awaitRejections("requests", before);
    client.get(uri, "/q/health/ready").expect(200);
  }

  @Test
  void pollsDoNotRetainReplacedData() throws Exception {
    String content = "x".repeat(900_000);
    for (int i = 0; i < 300; i++) {
      client.put(uri, "/api/v1/tree/churn", content + i).expect(200, 201);
      send(poll(""));
    }
    client.delete(uri, "/api/v1/tree/churn").expect(200);
  }

  @Test
  void unreadResponsesDoNotStallTheNode() throws Exception {
    flood(200, i -> "GET /api/v1/tree/large HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(8));
    awaitRejections("responses", 0);
    newClientsCanProbeRenewAndWrite();
    everythingIsReleased();
    client.get(uri, "/api/v1/tree/large").expect(200);
  }

  @Test
  void excessZooKeeperWatchesAreRejected() throws Exception {
    ZooKeeperConnection existing = zooKeeper();
    assertEquals(Code.NONODE, existing.watch(List.of("/awaited")));
    floodWatches();
    assertEquals(Code.NONODE, zooKeeper().watch(List.of("/other")));
    zooKeeper().createEphemeral("/awaited");
    assertEquals("/awaited", existing.nextEvent().getPath());

    // Clients ignore an error for the watches that they restore, so the connection must close.
    ZooKeeperConnection moved = zooKeeper();
    assertThrows(
        IOException.class,
        () -> {
          for (int i = 0; i < 100; i++) {
            moved.restoreWatches(longPaths(i));
          }
        });
  }

  @Test
  void zooKeeperClientsThatDoNotReadAreDisconnected() throws Exception {
    ZooKeeperConnection existing = zooKeeper();
    floodZooKeeperBuffers();
    assertEquals(Code.OK, existing.watch(List.of("/large")));
  }

  @Test
  void excessNacosListenersAreRejected() {
    floodNacosListeners();
    assertTrue(nacos().request("HealthCheck", Map.of()).path("success").asBoolean());
  }

  @Test
  @Tag("release")
  void excessNacosSubscriptionsAreRejected() {
    // The connections take turns, because the server closes an idle one and frees its memory.
    List<NacosTestClient> connections = Stream.generate(this::nacos).limit(7).toList();
    int code = 0;
    NacosTestClient connection = null;
    for (int i = 0; i < 20_000 && code == 0; i++) {
      connection = connections.get(i % connections.size());
      Map<String, Object> service = Map.of("serviceName", "s" + i, "subscribe", true);
      code = connection.request("SubscribeService", service).path("errorCode").asInt();
    }
    assertEquals(429, code);
    assertTrue(connection.request("HealthCheck", Map.of()).path("success").asBoolean());
  }

  @Test
  @Tag("soak")
  void allLimitsHoldTogetherWithAFullTree() throws Exception {
    String content = "x".repeat(530_000); // Occupies twice its size under G1.
    for (int i = 0; client.put(uri, "/api/v1/tree/" + i, content).status() == 201; i++) {
      assertTrue(i < 100);
    }
    floodWatches();
    floodNacosListeners();
    floodZooKeeperBuffers();
    floodSessions();
    flood(200, this::batchPoll);
    awaitRejections("poll_data", 0);
    floodPolls();
    newClientsCanProbeRenewAndWrite();
    everythingIsReleased();
    node.kill();
    startUnlessRunning();
  }

  private void floodPolls() throws IOException {
    Socket last = flood(Soak.times(4_000, 15_000), i -> poll(""));
    assertEquals(429, status(last));
  }

  private void floodWatches() throws IOException {
    ZooKeeperConnection greedy = zooKeeper();
    Code last = Code.NONODE;
    for (int i = 0; i < 1_000 && last == Code.NONODE; i++) {
      last = greedy.watch(longPaths(i));
    }
    assertEquals(Code.QUOTAEXCEEDED, last);
  }

  private void floodZooKeeperBuffers() throws IOException {
    for (int i = 0; i < 100; i++) {
      zooKeeper().requestData("/large", 20);
    }
    awaitRejections("zookeeper_buffers", 0);
  }

  private void floodNacosListeners() {
    int code = 0;
    for (int i = 0; i < 200 && code == 0; i++) {
      String prefix = i + "-" + "x".repeat(200);
      List<Map<String, String>> items =
          IntStream.range(0, 3_000)
              .mapToObj(n -> Map.of("tenant", "shop", "dataId", prefix + n, "md5", ""))
              .toList();
      code =
          nacos()
              .request("ConfigBatchListen", Map.of("configListenContexts", items))
              .path("errorCode")
              .asInt();
    }
    assertEquals(429, code);
  }

  private void floodSessions() throws Exception {
    Map<String, Object> session = Map.of("ttlSeconds", 3_600, "owner", "x".repeat(256));
    String body = Json.encode(session);
    Callable<Response> openUntilRejected =
        () -> {
          Response last;
          int opened = 0;
          do {
            last =
                client.send(
                    uri, "POST", "/api/v1/sessions", body, "Content-Type", "application/json");
          } while (last.status() == 201 && ++opened < 20_000);
          return last;
        };
    ExecutorService openers = Executors.newFixedThreadPool(32);
    try {
      for (Future<Response> last : openers.invokeAll(Collections.nCopies(32, openUntilRejected))) {
        assertEquals("too-many-sessions", last.get().expect(429).code());
      }
    } finally {
      openers.shutdownNow();
    }
  }

  private void newClientsCanProbeRenewAndWrite() throws IOException {
    var newClient = new MusterClient(Duration.ofMinutes(1));
    newClient.get(uri, "/q/health/ready").expect(200);
    URI readiness = URI.create("http://127.0.0.1:" + readinessPort);
    newClient.get(readiness, "/q/health/ready").expect(200);
    newClient.get(readiness, ITEM).expect(404);
    newClient.put(uri, INSTANCE + "/lease", "").expect(200);
    newClient.put(uri, ITEM, "after " + etag).expect(200);
  }

  private String poll(String headers) {
    return "GET %s HTTP/1.1\r\nHost: localhost\r\nPrefer: wait=60\r\nIf-None-Match: %s\r\n%s\r\n"
        .formatted(ITEM, etag, headers);
  }

  private String batchPoll(int list) {
    String body =
        IntStream.range(0, 3_000)
            .mapToObj(i -> "{\"namespace\":\"shop\",\"name\":\"%d/%d\"}".formatted(list, i))
            .collect(Collectors.joining(",", "{\"items\":[", "]}"));
    return "POST /api/v1/poll HTTP/1.1\r\nHost: localhost\r\nPrefer: wait=60\r\n"
        + "Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(body.length(), body);
  }

  private static List<String> longPaths(int batch) {
    return IntStream.range(0, 100).mapToObj(i -> "/" + batch + "/" + i + LONG_NAME).toList();
  }

  /** Sends each request on its own connection, and returns the last one. */
  private Socket flood(int connections, IntFunction<String> request) throws IOException {
    for (int i = 1; i < connections; i++) {
      send(request.apply(i));
      // In a backlog, the node would serve the newest connection first.
      if (i % 10 == 0 || i == connections - 1) {
        awaitEventLoops();
      }
    }
    return send(request.apply(0));
  }

  /**
   * Waits until every event loop of the node has processed the earlier connections, which are
   * assigned round-robin. A backlog on one loop could otherwise evict a later connection from the
   * memory reserved for new clients.
   */
  private void awaitEventLoops() throws IOException {
    for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
      try (Socket socket = send("GET /api/v1/ping HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
        var unused = socket.getInputStream().read();
      } catch (SocketException rejected) {
        // A rejection also shows that the event loop has caught up.
      }
    }
  }

  private Socket send(String request) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.httpPort());
    clients.add(socket);
    socket.setSoTimeout(60_000);
    try {
      socket.getOutputStream().write(request.getBytes(US_ASCII));
    } catch (SocketException rejected) {
      socket.close();
    }
    return socket;
  }

  /** Reads the next response's status, and skips the rest of any earlier response. */
  private static int status(Socket socket) throws IOException {
    var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    while (true) {
      String line = in.readLine();
      assertNotNull(line, "The connection closed without a response.");
      int start = line.indexOf("HTTP/1.1 ");
      if (start >= 0) {
        return Integer.parseInt(line.substring(start + 9, start + 12));
      }
    }
  }

  private ZooKeeperConnection zooKeeper() throws IOException {
    var connection = new ZooKeeperConnection(node.zooKeeperPort(), 600_000);
    clients.add(connection);
    return connection;
  }

  private NacosTestClient nacos() {
    var connection = new NacosTestClient(nacosPort, "shop");
    clients.add(connection);
    return connection;
  }

  private void awaitRejections(String use, long before) {
    Await.until(
        Duration.ofSeconds(30),
        () -> "rejections of " + use + "\n" + node.output(),
        () -> metric("rejected_total", use) > before);
  }

  /** Sums a metric over the uses that start with the prefix. */
  private long metric(String name, String usePrefix) throws IOException {
    return client
        .get(uri, "/q/metrics", "Accept", "text/plain")
        .expect(200)
        .text()
        .lines()
        .filter(line -> line.startsWith("muster_clients_" + name + "{use=\"" + usePrefix))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf("} ") + 2)))
        .sum();
  }
}
