package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.protocol.nacos.NacosTestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Reads through every protocol from one node of three, while the others are down. */
@Tag("extended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class QuorumLossIT {
  private static final String API = "/api/v1/namespaces/default";
  private static final int DNS_PORT = Ports.free();
  private static final int NACOS_PORT = Ports.free();

  private static final Map<String, String> NACOS_ITEM =
      Map.of("dataId", "cart.properties", "group", "DEFAULT_GROUP");

  /** A read that waits for a quorum fails the test, because the node would wait much longer. */
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(20));

  /** A part of the response to each path. */
  private static final Map<String, String> READS =
      Map.of(
          API + "/configs/cart.properties",
          "pool=8",
          "/api/v1/prometheus/sd?namespace=default",
          "10.0.0.7",
          "/spring/cart/default",
          "pool",
          "/spring/cart/default/main/cart.properties",
          "pool=8",
          "/eureka/apps",
          "10.0.0.7",
          "/apollo/configs/cart/default/application",
          "pool",
          "/nacos/v1/cs/configs?dataId=cart.properties&group=DEFAULT_GROUP",
          "pool=8",
          "/v1/kv/cart.properties?stale&raw",
          "pool=8",
          "/v1/health/service/cart?stale&index=999999",
          "10.0.0.7",
          "/v1/agent/members",
          "127.0.0.1");

  @TempDir static Path data;
  private static MusterCluster cluster;
  private static MusterProcess node;

  @BeforeAll
  static void configure() {
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", "QuorumLossIT"));
    node =
        cluster
            .nodes()
            .get(0)
            .set("muster.request.timeout", "2m")
            .set("muster.zookeeper.read-only-mode", "true")
            .set("muster.nacos.port", "" + NACOS_PORT)
            .set("muster.dns.enabled", "true")
            .set("muster.dns.port", "" + DNS_PORT);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void anEmptyNodeIsUnavailable() throws IOException {
    node.start().awaitStarted();
    for (String path : READS.keySet()) {
      // Consul's clients retry only a 500.
      CLIENT.get(node.uri(), path).expect(path.startsWith("/v1/") ? 500 : 503);
    }
    assertEquals(
        "not-done", CLIENT.put(node.uri(), API, null).expect(503).json().path("outcome").asText());
    assertEquals(Rcode.SERVFAIL, resolve().getRcode());
    try (var nacos = new NacosTestClient(NACOS_PORT, "")) {
      assertEquals(503, nacos.request("ServerCheck", Map.of()).path("errorCode").asInt());
      assertEquals(503, nacos.request("ConfigQuery", NACOS_ITEM).path("errorCode").asInt());
    }
    CLIENT.get(node.uri(), "/api/v1/cluster").expect(200);
    CLIENT.get(node.uri(), "/nacos/v1/console/health/liveness").expect(200);
  }

  @Test
  @Order(2)
  void theSurvivorServesItsLastState() throws Exception {
    cluster.start();
    CLIENT.put(node.uri(), API, null).expect(200, 201);
    for (String item : List.of("cart.properties", "cart/application.properties")) {
      CLIENT.put(node.uri(), API + "/configs/" + item, "pool=8").expect(201);
    }
    CLIENT
        .putJson(
            node.uri(),
            API + "/services/cart/instances/c1",
            Map.of("address", "10.0.0.7", "port", 80, "ttlSeconds", 600))
        .expect(201);

    // Unlike a kill, a pause leaves the node to notice the outage while reads are waiting.
    cluster.nodes().stream().skip(1).forEach(MusterProcess::pause);
    assertServesLastState();
  }

  @Test
  @Order(3)
  void theSurvivorServesItsLastStateAfterARestart() throws Exception {
    cluster.nodes().forEach(MusterProcess::kill);
    node.start().awaitStarted();
    assertServesLastState();
    String silent = CLIENT.get(node.uri(), "/api/v1/audit").json().path("silentNodes").toString();
    assertEquals("[\"n2\",\"n3\"]", silent);
  }

  @Test
  @Order(4)
  void aNacosClientThatWritesIsAskedToTryAnotherNode() {
    try (var nacos = new NacosTestClient(NACOS_PORT, "")) {
      var write = CompletableFuture.runAsync(() -> nacos.request("ConfigRemove", NACOS_ITEM));
      assertEquals(1, nacos.nextPush().orElseThrow().size(), "a reset has only a request id");
      assertEquals("pool=8", nacos.request("ConfigQuery", NACOS_ITEM).path("content").asText());
      assertFalse(write.isDone());
    }
  }

  @Test
  @Order(5)
  void aStoppingNodeSendsNacosClientsAwayOneByOne() {
    var clients = Stream.generate(() -> new NacosTestClient(NACOS_PORT, "")).limit(51).toList();
    try {
      long startNanos = System.nanoTime();
      var stopped = CompletableFuture.runAsync(node::stop);
      clients.forEach(client -> assertTrue(client.nextPush().isEmpty()));
      assertTrue(System.nanoTime() - startNanos >= 1_000_000_000, "50 gaps of 20 ms");
      stopped.join();
    } finally {
      clients.forEach(NacosTestClient::close);
    }
  }

  private static void assertServesLastState() throws Exception {
    assertTrue(resolve().getSection(Section.ANSWER).toString().contains("10.0.0.7"), "DNS");
    for (var read : new TreeMap<>(READS).entrySet()) {
      String text = CLIENT.get(node.uri(), read.getKey()).expect(200).text();
      assertTrue(text.contains(read.getValue()), () -> read + ": " + text);
    }
    try (var nacos = new NacosTestClient(NACOS_PORT, "")) {
      assertTrue(nacos.request("ServerCheck", Map.of()).path("success").asBoolean());
      assertEquals("pool=8", nacos.request("ConfigQuery", NACOS_ITEM).path("content").asText());
    }
    var route = new ZooKeeperRoute(new MusterCluster(List.of(node)), node);
    try (var zooKeeper = ZooKeeperClient.reader(route, 10_000)) {
      assertEquals(
          6, zooKeeper.client().getData("/config/default/cart.properties", false, null).length);
    }
  }

  private static Message resolve() throws IOException {
    var resolver =
        new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), DNS_PORT));
    return resolver.send(
        Message.newQuery(
            Record.newRecord(Name.fromString("cart.default.muster."), Type.A, DClass.IN)));
  }
}
