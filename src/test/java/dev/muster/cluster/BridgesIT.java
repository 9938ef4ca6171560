package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.outbox.Receiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the API of bridges on a real server. The other registry is the Consul API of a second
 * namespace. The compatibility tests use the real registries.
 */
@Tag("extended")
class BridgesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final MusterClient HTTP = new MusterClient(TIMEOUT);

  @TempDir private static Path directory;
  private static MusterProcess node;
  private static String admin;
  private static int tests;

  private final String name = "n" + ++tests;
  private final String here = "/api/v1/namespaces/" + name;
  private final String there = here + "-old";
  private final String bridge = here + "/bridges/legacy";

  @BeforeAll
  static void start() throws IOException {
    node = new MusterProcess("n1", directory.resolve("data"), directory);
    node.set("muster.outbound.allow", "127.0.0.1/32")
        .set("muster.access.tokens-on-loopback", "true")
        .set("muster.secrets.keys", TestMasterKeys.text("test"))
        .start()
        .awaitReady();
    admin = Files.readString(node.data().resolve("admin-token")).trim();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void createNamespaces() throws IOException {
    send("PUT", here, "{}").expect(201);
    send("PUT", there, "{}").expect(201);
  }

  private static Response send(String method, String path, String body) throws IOException {
    return sendAs(admin, method, path, body);
  }

  private static Response sendAs(String token, String method, String path, String body)
      throws IOException {
    return HTTP.send(
        node.uri(),
        method,
        path,
        body.replace('\'', '"'),
        "Authorization",
        "Bearer " + token,
        "Content-Type",
        "application/json");
  }

  private String token(String role, String verbs, String on) throws IOException {
    String grants = "{'grants':[{'verbs':[%s],'on':'%s'}]}".formatted(verbs, on);
    send("PUT", "/api/v1/access/roles/" + name + role, grants).expect(200, 201);
    String token = "{'name':'%1$s','roles':['%1$s']}".formatted(name + role);
    return send("POST", "/api/v1/access/tokens", token).expect(201).json().path("token").asText();
  }

  private String remoteToken() throws IOException {
    return token("remote", "'read','register'", "/namespaces/" + name + "-old");
  }

  private String spec(String moreFields) {
    return "{'type':'consul','url':'%s/ns/%s-old'%s}".formatted(node.uri(), name, moreFields);
  }

  private static List<String> addresses(String namespace) throws IOException {
    return send("GET", namespace + "/services/cart/instances", "")
        .expect(200)
        .json()
        .path("instances")
        .valueStream()
        .map(instance -> instance.path("address").asText())
        .sorted()
        .toList();
  }

  private void bridgeOneInstanceEachWay() throws IOException {
    String instance = "{'address':'10.0.0.%d','port':80,'ephemeral':false}";
    send("PUT", here + "/services/cart/instances/new", instance.formatted(1)).expect(201);
    send("PUT", there + "/services/cart/instances/old", instance.formatted(2)).expect(201);
    String credential = remoteToken();
    Response created = send("PUT", bridge, spec(",'credential':'" + credential + "'")).expect(201);
    assertFalse(created.text().contains(credential));
    Await.until(
        TIMEOUT,
        () -> "both sides list both",
        () -> addresses(here).size() == 2 && addresses(there).size() == 2);
  }

  @Test
  void deletingTheNamespaceRemovesItsCopiesFromTheOtherRegistry() throws IOException {
    bridgeOneInstanceEachWay();
    Await.until(
        TIMEOUT,
        () -> "the namespace is deleted",
        () -> send("DELETE", here + "?force=true", "").expect(200, 409).status() == 200);
    assertEquals(List.of("10.0.0.2"), addresses(there));
  }

  @Test
  void deletionOutlastsAnOutageAndAKilledServer() throws IOException {
    bridgeOneInstanceEachWay();
    String role = "/api/v1/access/roles/" + name + "remote";
    String grants = "{'grants':[{'verbs':[%s],'on':'/namespaces/" + name + "-old'}]}";
    send("PUT", role, grants.formatted("'read'")).expect(200);
    JsonNode accepted = send("DELETE", bridge, "").expect(202).json();
    assertEquals("deleting", accepted.path("result").asText());
    assertEquals(1, accepted.path("warnings").size());
    assertEquals(
        "namespace-has-bridges", send("DELETE", here + "?force=true", "").expect(409).code());

    node.kill();
    node.start().awaitReady();
    assertEquals(2, addresses(there).size());
    send("PUT", role, grants.formatted("'read','register'")).expect(200);
    Await.until(TIMEOUT, () -> "the bridge is gone", () -> send("GET", bridge, "").status() == 404);
    assertEquals(List.of("10.0.0.1"), addresses(here));
    assertEquals(List.of("10.0.0.2"), addresses(there));
  }

  @Test
  void heartbeatsForACopyMakeTheClientRegister() throws IOException {
    bridgeOneInstanceEachWay();
    String copies = here + "/services/cart/instances?where=muster-origin";
    String id = send("GET", copies, "").json().at("/instances/0/id").asText();
    send("PUT", here + "/services/cart/instances/" + id + "/lease", "").expect(404);
    send("PUT", "/ns/" + name + "/eureka/apps/CART/" + id, "").expect(404);
    send(
            "PUT",
            "/ns/" + name + "/v1/agent/service/register",
            "{'Name':'cart','Address':'10.0.0.2','Port':80}")
        .expect(200);
    assertEquals(List.of("10.0.0.1", "10.0.0.2"), addresses(here));
    assertEquals(0, send("GET", copies, "").json().path("instances").size());
  }

  @Test
  void failureIsReturnedAndReachesWebhooks() throws IOException {
    try (Receiver receiver = new Receiver()) {
      String webhook = "{'url':'%s','events':['bridge.*']}".formatted(receiver.url("/"));
      send("PUT", here + "/webhooks/a", webhook).expect(201);
      send("PUT", bridge, spec(",'credential':'wrong'")).expect(201);
      assertEquals("bridge.failed", receiver.await(1).get(0).json().path("type").asText());
      JsonNode status = send("GET", bridge, "").json().path("status");
      assertEquals("failing", status.path("state").asText());
      assertTrue(status.path("error").asText().contains("403"), status.toString());
      send("PUT", bridge, spec(",'credential':'" + remoteToken() + "'")).expect(200);
      assertEquals("bridge.recovered", receiver.await(2).get(1).json().path("type").asText());
      send("DELETE", here + "/webhooks/a", "").expect(200);
    }
  }

  @Test
  void followingConfigurationCannotTestAGuessOfASecret() throws IOException {
    send("PUT", here + "/configs/password?secret=true", "{}").expect(201);
    send("PUT", "/ns/" + name + "-old/v1/kv/password", "{}").expect(200);
    String spec = spec(",'config':{},'credential':'" + remoteToken() + "'");
    String verbs = "'admin','read','register','publish'";
    String token = token("writer", verbs, "/namespaces/" + name);
    sendAs(token, "POST", bridge + "/preview", spec).expect(403);
    sendAs(token, "PUT", bridge, spec).expect(403);
    token = token("revealer", verbs + ",'reveal'", "/namespaces/" + name);
    sendAs(token, "POST", bridge + "/preview", spec).expect(200);
  }

  @ParameterizedTest
  @CsvSource({"consul, ''", "nacos, /nacos"})
  void anotherProtocolDoesNotCopyTheSecretsOfAMuster(String type, String path) throws IOException {
    send("PUT", there + "/configs/password?secret=true", "{}").expect(201);
    String credential = token("remote", "'read','reveal'", "/namespaces/" + name + "-old");
    String spec =
        "{'type':'%s','url':'%s/ns/%s-old%s','direction':'import','config':{},'credential':'%s'}"
            .formatted(type, node.uri(), name, path, credential);
    send("PUT", bridge, spec).expect(201);
    Await.until(
        TIMEOUT,
        () -> "following fails and names the type to use",
        () ->
            send("GET", bridge, "")
                .json()
                .at("/status/config/error")
                .asText()
                .contains("type muster"));
    send("GET", here + "/configs/password", "").expect(404);
  }

  @Test
  void callerNeedsThePermissionsForWhatTheBridgeDoes() throws IOException {
    String token = token("admin", "'admin','read'", "/namespaces/" + name);
    sendAs(token, "PUT", bridge, spec("")).expect(403);
    sendAs(token, "PUT", bridge, spec(",'direction':'export','config':{}")).expect(403);
    sendAs(token, "PUT", bridge, spec(",'direction':'export'")).expect(201);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          type       | {'url':'http://127.0.0.1:1'}
          type       | {'type':'etcd','url':'http://127.0.0.1:1'}
          url        | {'type':'consul','url':'127.0.0.1:1'}
          url        | {'type':'consul','url':'http://127.0.0.2:1'}
          url        | {'type':'consul','url':'http://a:b@127.0.0.1:1'}
          url        | {'type':'consul','url':'http://127.0.0.1:1?token=a'}
          url        | {'type':'consul','url':'http://127.0.0.1:1,http://127.0.0.2:1'}
          caCertificate | {'type':'consul','url':'https://127.0.0.1:1','caCertificate':'text'}
          direction  | {'type':'consul','url':'http://127.0.0.1:1','direction':'in'}
          services   | {'type':'consul','url':'http://127.0.0.1:1','services':['a b']}
          services   | {'type':'consul','url':'http://127.0.0.1:1','services':[null]}
          group      | {'type':'consul','url':'http://127.0.0.1:1','group':'g'}
          config     | {'type':'eureka','url':'http://127.0.0.1:1','config':{}}
          """)
  void rejectsInvalidSettings(String field, String body) throws IOException {
    assertEquals(field, send("PUT", bridge, body).expect(400).json().path("field").asText());
    assertEquals("unknown-bridge", send("GET", bridge, "").code());
  }
}
