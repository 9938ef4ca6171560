package dev.muster.cluster;

import static dev.muster.cluster.NativeNode.API;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.protocol.nacos.NacosTestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.SimpleResolver;

/** Exercises each protocol and format in the native executable, where metadata could be missing. */
@Tag("native")
class NativeProtocolsIT {
  private static final int DNS_PORT = Ports.free();
  private static NativeNode node;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    node = new NativeNode(directory);
    node.process.set("muster.dns.enabled", "true").set("muster.dns.port", "" + DNS_PORT);
    node.start();
    node.send("PUT", API + "/configs/cart/application.properties", "retries=3").expect(201);
    node.sendJson(
            "PUT",
            API + "/services/cart/instances/c1",
            "{\"address\": \"10.0.0.7\", \"port\": 8443, \"ttlSeconds\": 600}")
        .expect(201);
  }

  @AfterEach
  void logsNoError() {
    assertFalse(node.process.output().contains("ERROR"), node.process::output);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void runsTheReadmeCommands() throws Exception {
    Walkthrough readme = Walkthrough.ofReadme(node.process.uri());
    readme.assertPrinted(node.shell(readme.script()));
  }

  @Test
  void servesTheDashboard() throws IOException {
    String script = ok("/").replaceFirst("(?s).*src=\"\\.?(/assets/[^\"]+)\".*", "$1");
    assertContains("javascript", node.get(script).expect(200).headers().map().toString());
  }

  /** Covers new routes too. A class without metadata causes a 500 or an empty object. */
  @Test
  void everyReadInTheApiDocumentResponds() throws IOException {
    JsonNode paths = node.get("/q/openapi?format=json").expect(200).json().path("paths");
    assertTrue(paths.size() > 50);
    for (var route : paths.properties()) {
      if (route.getValue().has("get")) {
        String path =
            route
                .getKey()
                .replaceAll("namespaces/\\{\\w+}", "namespaces/default")
                .replaceAll("\\{[^}]+}", "cart");
        Response response = node.get(path, "Accept", "application/json");
        assertTrue(response.status() < 500 && !response.text().equals("{}"), path + response);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /spring/cart/default                                    | "retries":"3"
          /spring/cart-default.yml                                | retries:
          /apollo/configs/cart/default/application                | "retries":"3"
          /eureka/apps/CART                                       | <ipAddr>10.0.0.7</ipAddr>
          /v1/kv/cart/application.properties?raw                  | retries=3
          /v1/health/service/cart                                 | "Address":"10.0.0.7"
          /nacos/v1/ns/instance/list?serviceName=cart             | "ip":"10.0.0.7"
          /q/openapi                                              | openapi: 3.
          /q/metrics                                              | muster_tree_bytes
          """)
  void servesOtherProtocolsOverHttp(String path, String expected) throws IOException {
    assertContains(expected, ok(path));
  }

  @Test
  void acceptsWritesOfConsulAndEureka() throws IOException {
    String set = "[{\"KV\": {\"Verb\": \"set\", \"Key\": \"txn\", \"Value\": \"b25l\"}}]";
    node.sendJson("PUT", "/v1/txn", set).expect(200);
    assertEquals("one", ok(API + "/configs/txn"));
    String instance =
        """
        <instance><instanceId>e1</instanceId><app>PAY</app><hostName>e1</hostName>
        <ipAddr>10.0.0.8</ipAddr><status>UP</status><port enabled="true">80</port>
        <dataCenterInfo><name>MyOwn</name></dataCenterInfo></instance>
        """;
    node.send("POST", "/eureka/apps/PAY", instance, "Content-Type", "application/xml").expect(204);
    assertContains("e1", ok(API + "/services/pay/instances"));
    node.send("POST", "/eureka/apps/PAY", "<instance", "Content-Type", "application/xml")
        .expect(400);
  }

  @Test
  void importsItsOwnExport() throws Exception {
    String source = node.process.uri() + API;
    String copy = node.process.uri() + "/api/v1/namespaces/copy";
    node.send("PUT", "/api/v1/namespaces/copy", "").expect(201);

    node.shell(
        "curl -sf "
            + source
            + "/export | curl -s --fail-with-body --data-binary @- -H 'Content-Type: application/zip' "
            + copy
            + "/import");

    assertEquals("retries=3", ok("/api/v1/namespaces/copy/configs/cart/application.properties"));
  }

  @Test
  void servesNacosOverGrpc() {
    try (var nacos = new NacosTestClient(node.process.httpPort() + 1_000, "")) {
      nacos.request("ConfigPublish", Map.of("dataId", "n", "group", "g", "content", "text"));
      JsonNode config = nacos.request("ConfigQuery", Map.of("dataId", "n", "group", "g"));
      assertEquals("text", config.path("content").asText(), config::toString);
    }
  }

  @Test
  void servesZooKeeper() throws Exception {
    var client = new ZooKeeper("127.0.0.1:" + node.process.zooKeeperPort(), 30_000, event -> {});
    try {
      client.create("/a", "one".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      assertEquals("one", new String(client.getData("/a", false, null), UTF_8));
    } finally {
      client.close();
    }
  }

  @Test
  void servesDns() throws IOException {
    Lookup lookup = new Lookup("cart.default.muster.");
    lookup.setResolver(
        new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), DNS_PORT)));
    assertEquals("10.0.0.7", ((ARecord) lookup.run()[0]).getAddress().getHostAddress());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          yaml       | a: 1     | a: [1
          json       | {"a": 1} | {"a":
          properties | a=1      | a=\\u12
          toml       | a = 1    | a = [1
          hocon      | a = 1    | a = {
          xml        | <a>1</a> | <a>1</b>
          """)
  void validatesEachFormat(String extension, String valid, String malformed) throws IOException {
    String item = API + "/configs/formats/a." + extension;
    node.send("PUT", item, valid).expect(201);
    assertEquals("invalid-content", node.send("PUT", item, malformed).code());
  }

  @Test
  void validatesAgainstASchema() throws IOException {
    String schema = "{\"properties\": {\"pool\": {\"maximum\": 5}}}";
    node.sendJson("PUT", API + "/schemas/limits.yaml", schema).expect(201);
    node.send("PUT", API + "/configs/limits.yaml", "pool: 5").expect(201);
    Response rejected = node.send("PUT", API + "/configs/limits.yaml", "pool: 6").expect(422);
    assertEquals(List.of("/pool"), rejected.json().findValuesAsText("pointer"));
  }

  private static String ok(String path) throws IOException {
    return node.get(path).expect(200).text();
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
