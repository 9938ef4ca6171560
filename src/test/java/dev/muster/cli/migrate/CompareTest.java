package dev.muster.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.Cli;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Compares a node that requires tokens with a mock of the old server. The mock responses follow the
 * sources of Nacos 2.5 and Apollo 2.4. The tests in {@code compatibility/} use real Spring, Eureka
 * and Consul servers.
 */
@QuarkusTest
@TestProfile(TokensOnly.class)
class CompareTest {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();
  private static final String NO_SOURCES = "{'propertySources': []}";

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  /**
   * The mock's response to each request: a status code, or a body with single quotes in place of
   * double quotes.
   */
  private final Map<String, String> responses = new ConcurrentHashMap<>();

  private final Map<String, Headers> requests = new ConcurrentHashMap<>();
  private final Map<String, String> environment = new HashMap<>();
  private HttpServer old;
  private String token;
  private String namespace;

  private record Run(String out, String err) {
    List<String> lines() {
      return out.lines().toList();
    }
  }

  @BeforeEach
  void start() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the first token exists", () -> Files.exists(file));
    token = Files.readString(file).strip();
    Await.until("the admin token is valid", () -> send("GET", "/api/v1/access/me", "") == 200);
    namespace = "compare" + NAMESPACES.incrementAndGet();
    assertEquals(201, send("PUT", "/api/v1/namespaces/" + namespace, ""));
    environment.put("MUSTER_URL", "http://127.0.0.1:" + RestAssured.port);
    environment.put("MUSTER_NAMESPACE", namespace);
    environment.put("MUSTER_TOKEN", token);
    old = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    old.createContext(
        "/",
        exchange -> {
          String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
          requests.put(request, exchange.getRequestHeaders());
          String body = responses.getOrDefault(request, "404");
          exchange.getResponseHeaders().set("Config-Type", "yaml");
          exchange.sendResponseHeaders(body.matches("\\d{3}") ? Integer.parseInt(body) : 200, 0);
          exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
          exchange.close();
        });
    old.start();
  }

  @AfterEach
  void stop() {
    old.stop(0);
    for (Headers headers : requests.values()) {
      assertFalse(headers.values().toString().contains(token), "Muster's token was sent");
    }
  }

  @Test
  void springMasksSecretsInTextAndJson() {
    publish("shop.yml", "pool: 2\nmode: fast\nlogin: '{cipher}00'\nmuster.include: db.yml\n# root");
    publish("db.yml?secret=true", "port: 7654321");
    responses.put("GET /application/default", NO_SOURCES);
    responses.put(
        "GET /shop/default",
        "{'propertySources': [{'name': 'shop.yml', 'source': {'pool': 1, 'mode': 'fast',"
            + " 'login': 'root', 'port': 1234567, 'unknown': 'decrypted'}}]}");
    Run text = exits(1, "spring", "--only=shop/*");
    assertTrue(text.lines().contains("  pool: old \"1\", Muster \"2\""), text::toString);
    assertTrue(text.lines().contains("Applications: application db shop"), text::toString);
    assertEquals("Comparing 1/1\n", text.err);
    for (Run run : List.of(text, exits(1, "spring", "--only=shop/*", "--json"))) {
      for (String secret : List.of("root", "1234567", "7654321", "decrypted")) {
        assertFalse(run.toString().contains(secret), run::toString);
      }
    }
    assertTrue(exits(1, "spring", "--only=shop/*", "--show-secrets").out.contains("decrypted"));
  }

  @Test
  void neverReportsUnreadableDataAsEqual() {
    responses.put("GET /application/default", NO_SOURCES);
    assertTrue(exits(2, "spring").out.contains("nothing to compare"));

    publish("cart.yml", "a: 1");
    publish("shop.yml", "a: 1");
    String equal = "{'propertySources': [{'name': 'x', 'source': {'a': '1'}}]}";
    responses.put("GET /cart/default", equal);
    for (String failure : List.of("403", "404", "500", "302", "{}", "<html>hunter2")) {
      responses.put("GET /shop/default", failure);
      Run run = exits(2, "spring");
      assertTrue(run.out.contains("Cannot compare shop/default: The old server"), run::toString);
      assertFalse(run.toString().contains("hunter2"));
    }
    exits(0, "spring", "--exclude=shop/*");
    exits(2, "spring", "--only=typo");
    responses.put("GET /shop/default", equal);
    assertTrue(exits(0, "spring", "--json").out.startsWith("{\"result\":\"equal\""));

    environment.remove("MUSTER_TOKEN");
    assertTrue(exits(2, "spring").err.contains("Muster returned HTTP 401"));
  }

  @Test
  void reportsAnUnreachableServerWithoutItsPassword() {
    String closed = "127.0.0.1:" + Ports.free();
    for (String url : List.of("me:hunter2@" + closed, "me:hunter2 @" + closed, "me:1/hunter2@x")) {
      Run run = run(2, "compare", "eureka", "--with=http://" + url);
      assertFalse(run.toString().contains("hunter2"), run::toString);
    }
    responses.put("GET /apps", "{'applications': {}}");
    assertTrue(exits(2, "eureka", "--url=http://" + closed).err.contains("Muster is unreachable"));
    String failover = "--url=http://" + closed + "," + environment.get("MUSTER_URL");
    assertTrue(exits(2, "eureka", failover).out.contains("nothing to compare"));
  }

  @Test
  void springSendsTheLabelAndTheCredentialsOfTheUrl() {
    publish("application.yml", "a: 1");
    String request = "GET /application/default/release%28_%292";
    responses.put(request, "{'propertySources': [{'name': 'x', 'source': {'a': 1}}]}");
    Run run =
        run(0, "compare", "spring", "--label=release/2", "--with=http://me:p%40+@" + address());
    assertTrue(run.out.contains("without the label"), run.out);
    assertEquals(
        "Basic " + Base64.getEncoder().encodeToString("me:p@+".getBytes(UTF_8)),
        header(request, "Authorization"));
  }

  @Test
  void springComparesTheNamespaceThatServesTheLabel() {
    publish("application.yml", "a: 1");
    String staging = "/api/v1/namespaces/" + namespace + "-staging";
    assertEquals(201, send("PUT", staging, ""));
    assertEquals(201, send("PUT", staging + "/configs/cart.yml", "a: 2"));
    responses.put("GET /application/default/staging", NO_SOURCES);
    String cart = "{'propertySources': [{'name': 'x', 'source': {'a': %d}}]}";
    responses.put("GET /cart/default/staging", cart.formatted(2));
    exits(0, "spring", "--label=staging");
    responses.put("GET /cart/default/staging", cart.formatted(1));
    exits(1, "spring", "--label=staging");
  }

  @Test
  void nacosFindsConfigurationsAndInstancesOnEitherSide() {
    publish("a.yaml", "a: 1");
    publish("OPS/b.yaml?secret=true", "b: hunter2");
    publish("new.yaml", "a: 1");
    int port = old.getAddress().getPort(); // The server probes a persistent instance.
    String instance =
        "/ns/%s/nacos/v1/ns/instance?serviceName=web&groupName=OPS&ephemeral=false&ip=127.0.0.1&port=%d"
            .formatted(namespace, port);
    assertEquals(200, send("POST", instance, ""));
    environment.put("MUSTER_WITH_CREDENTIALS", "nacos:pw");
    responses.put("POST /nacos/v1/auth/users/login", "{'accessToken': 'jwt', 'tokenTtl': 18000}");
    String list = "GET /nacos/v1/cs/configs?search=accurate&dataId=&group=&tenant=dev&pageNo=";
    responses.put(
        list + "1&pageSize=100",
        "{'totalCount': 3, 'pageItems': [{'dataId': 'a.yaml', 'group': 'DEFAULT_GROUP'}]}");
    responses.put(list + "2&pageSize=100", "{'totalCount': 3, 'pageItems': []}");
    assertTrue(exits(2, "nacos", "--nacos-namespace=dev").err.contains("an incomplete list"));

    responses.put(
        list + "2&pageSize=100",
        "{'totalCount': 3, 'pageItems': [{'dataId': 'b.yaml', 'group': 'OPS'},"
            + " {'dataId': 'old.yaml', 'group': 'OPS'}]}");
    String config = "GET /nacos/v1/cs/configs?group=%s&dataId=%s&tenant=dev";
    responses.put(config.formatted("DEFAULT_GROUP", "a.yaml"), "a: 1");
    responses.put(config.formatted("OPS", "b.yaml"), "b: hunter1");
    responses.put(config.formatted("OPS", "old.yaml"), "a: 1");
    responses.put(
        "GET /nacos/v1/ns/catalog/services?withInstances=false&namespaceId=dev&pageNo=1&pageSize=100",
        "{'count': 1, 'serviceList': [{'name': 'web', 'groupName': 'OPS', 'ipCount': 1}]}");
    responses.put(
        "GET /nacos/v1/ns/instance/list?serviceName=OPS%40%40web&namespaceId=dev",
        """
        {'name': 'OPS@@web', 'lastRefTime': 1, 'hosts': [{'instanceId': 'generated',
          'ip': '127.0.0.1', 'port': %d, 'weight': 2.0, 'healthy': true, 'enabled': true,
          'ephemeral': false, 'clusterName': 'DEFAULT', 'serviceName': 'OPS@@web', 'metadata': {},
          'instanceHeartBeatInterval': 5000}]}\
        """
            .formatted(port));
    responses.put(
        "GET /nacos/v1/ns/service?groupName=OPS&serviceName=web&namespaceId=dev",
        "{'protectThreshold': 0.5}");
    assertEquals(
        """
        config DEFAULT_GROUP/new.yaml
          only in Muster

        config OPS/b.yaml
          content: old (masked), Muster (masked)

        config OPS/old.yaml
        service OPS@@web protectThreshold 0.5
          only on the old server

        service OPS@@web instance 127.0.0.1:%d in DEFAULT
          weight: old "2.0", Muster "1.0"
        """
            .formatted(port),
        exits(1, "nacos", "--nacos-namespace=dev").out.split("\nValues that ", -1)[0]);
    assertEquals("Bearer jwt", header(config.formatted("OPS", "b.yaml"), "Authorization"));
    assertEquals(200, send("DELETE", instance, ""));
  }

  @Test
  void apolloComparesEachClusterAndSignsItsRequests() throws Exception {
    publish("shop/application.properties", "timeout=5");
    publish("shop/west/application.properties", "timeout=6");
    publish("shop/access-keys?secret=true", "key");
    environment.put("MUSTER_WITH_CREDENTIALS", "cart:other\nshop:key");
    for (String cluster : List.of("default", "west", "east")) {
      responses.put(
          "GET /configs/shop/" + cluster + "/application",
          "{'appId': 'shop', 'releaseKey': '1', 'configurations': {'timeout': '5'}}");
    }
    responses.put("GET /configs/shop/east/log.yml", "{'configurations': {'content': 'a: 1'}}");
    assertEquals(
        """
        shop/west/application
          timeout: old "5", Muster "6"

        shop/east/log.yml
          only on the old server

        Applications: shop
        Clusters: default east west
        Namespaces: application log.yml
        """,
        exits(1, "apollo", "--cluster=east", "--apollo-namespace=log.yml")
            .out
            .split("Apollo's", -1)[0]);
    String path = "/configs/shop/west/application";
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec("key".getBytes(UTF_8), "HmacSHA1"));
    byte[] signed = (header("GET " + path, "Timestamp") + "\n" + path).getBytes(UTF_8);
    assertEquals(
        "Apollo shop:" + Base64.getEncoder().encodeToString(mac.doFinal(signed)),
        header("GET " + path, "Authorization"));
  }

  private String header(String request, String name) {
    return Objects.requireNonNull(requests.get(request)).getFirst(name);
  }

  private void publish(String item, String content) {
    assertEquals(201, send("PUT", Http.itemPath(namespace, item), content));
  }

  private int send(String method, String path, String body) {
    var request =
        RestAssured.given()
            .config(Http.EXACT_CONTENT_TYPE)
            .header("Authorization", "Bearer " + token);
    if (!body.isEmpty()) {
      request.contentType("text/plain").body(body.getBytes(UTF_8));
    }
    return request.request(method, path).statusCode();
  }

  private String address() {
    return "127.0.0.1:" + old.getAddress().getPort();
  }

  private Run exits(int code, String protocol, String... options) {
    return run(
        code,
        Stream.concat(
                Stream.of("compare", protocol, "--with=http://" + address()), Stream.of(options))
            .toArray(String[]::new));
  }

  private Run run(int code, String... arguments) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exit =
        new Cli(
                environment,
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new Terminal.Attached(false, false),
                () -> {})
            .execute(arguments);
    Run run = new Run(out.toString(UTF_8), err.toString(UTF_8));
    assertEquals(code, exit, run::toString);
    return run;
  }
}
