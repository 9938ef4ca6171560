package dev.muster.protocol.rest.discovery;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.protocol.rest.Http;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.replicated.LocalStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Two processes use one id. Each host sends from a loopback address of its own. */
@QuarkusTest
@EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has all of 127.0.0.0/8 by default")
class TakeoverTest {
  private static final String OLD = "127.0.0.2";
  private static final String NEW = "127.0.0.3";
  private static final String OPERATOR = "127.0.0.1";
  private static final String FAIL = "{\"status\":\"fail\"}";

  @Inject LocalStore store;
  @Inject MemoryHeartbeats heartbeats;

  private String namespace;
  private String instance;

  private record Reply(int status, String etag, JsonPath json) {
    String session() {
      return json.getString("session");
    }
  }

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
    instance = Http.API + "/namespaces/" + namespace + "/services/cart/instances/cart-0";
  }

  @Test
  void aPredecessorCannotRenewFailDrainOrDeleteItsSuccessor() throws IOException {
    Reply first = register(OLD, "10.0.0.1");
    send(OLD, "PUT", "/drain", "");
    Reply second = register(NEW, "10.0.0.2");
    assertNotEquals(first.session(), second.session());
    long revision = store.local().revision();
    int renewals = heartbeats.renewed().size();

    Reply heartbeat = send(OLD, "PUT", "/lease", FAIL);

    assertEquals(200, heartbeat.status);
    assertEquals(second.session(), heartbeat.session());
    assertEquals(second.etag, heartbeat.etag);
    assertTrue(heartbeat.json.getBoolean("displaced"));
    assertTakenOver(send(OLD, "PUT", "/drain", ""));
    assertTakenOver(send(OLD, "DELETE", "/drain", ""));
    assertTakenOver(send(OLD, "DELETE", "", "", "If-Match: " + first.etag));
    assertEquals(revision, store.local().revision());
    assertEquals(renewals, heartbeats.renewed().size());
    stored().body("address", equalTo("10.0.0.2")).body("traffic.result", equalTo("serving"));
  }

  @Test
  void storesThePredecessorAsTheLastReleaseParsesIt() throws IOException {
    register(OLD, "10.0.0.1");
    register(NEW, "10.0.0.2");
    var node = store.local().tree().find(new InstanceKey(namespace, "cart", "cart-0").path());
    assertEquals(OLD + " - 10.0.0.1:80", node.attributes().get("predecessor"));
  }

  @Test
  void aDrainThatWaitsForACallerFailsAtTheTakeover() throws IOException {
    register(OLD, "10.0.0.1");
    given()
        .header("Muster-Client", "slow")
        .get(instance.replace("/cart-0", ""))
        .then()
        .statusCode(200);
    try (Socket drain = request(OLD, "PUT", "/drain", "", "Prefer: wait=60")) {
      Await.until("the drain", () -> given().get(instance + "/drain").path("draining"));
      register(NEW, "10.0.0.2");
      assertTakenOver(reply(drain));
    }
  }

  @Test
  void aProblemNamesBothHostsUntilTheSuccessorLeaves() throws IOException {
    register(OLD, "10.0.0.1");
    register(NEW, "10.0.0.2");
    assertNull(problem());

    send(OLD, "PUT", "/lease", "");
    Await.until("the problem", () -> problem() != null);
    assertTrue(problem().matches(".*10.0.0.2:80.*cart-0.*10.0.0.1:80.*127.0.0.2.*"), problem());

    assertEquals(200, send(NEW, "DELETE", "", "").status);
    assertEquals(404, send(OLD, "PUT", "/lease", "").status);
    assertEquals(201, register(OLD, "10.0.0.1").status);
    assertNull(problem());
  }

  @Test
  void othersActOnWhicheverProcessHasTheId() throws IOException {
    register(OLD, "10.0.0.1");
    String session = register(NEW, "10.0.0.2").session();

    assertNull(send(OPERATOR, "PUT", "/lease", "").json.get("displaced"));
    assertEquals(200, send(OPERATOR, "PUT", "/drain", "").status);
    assertEquals(200, send(OLD, "DELETE", "/drain", "", withSession(session)).status);
  }

  @Test
  void theInstancesOwnAddressIsNeverDisplaced() throws IOException {
    register(OLD, "10.0.0.1");
    register(NEW, OLD);
    assertEquals(200, send(OLD, "PUT", "/drain", "").status);
  }

  @Test
  void aRestartThatArrivesFromThePredecessorsSourceIsNotDisplaced() throws IOException {
    register(OLD, "10.0.0.1");
    String session = register(NEW, "10.0.0.2").session();

    assertEquals(session, register(OLD, "10.0.0.2").session());
    assertNull(send(OLD, "PUT", "/lease", "").json.get("displaced"));
  }

  @Test
  void anOperatorsEditDoesNotMakeTheOperatorThePredecessor() throws IOException {
    String session = register(OLD, "10.0.0.1").session();
    String heavier = "{\"address\":\"10.0.0.1\",\"port\":80,\"weight\":5}";
    assertEquals(session, send(OPERATOR, "PUT", "", heavier).session());
    register(NEW, "10.0.0.2");

    assertTakenOver(send(OLD, "PUT", "/drain", ""));
    assertEquals(200, send(OPERATOR, "PUT", "/drain", "").status);
  }

  @Test
  void behindOneProxyOnlyAProcessThatSendsItsSessionIsTakenOver() throws IOException {
    String shared = register(OLD, "10.0.0.1").session();
    assertEquals(shared, register(OLD, "10.0.0.2", withSession("new")).session());

    String own = register(OLD, "10.0.0.3").session();

    assertNotEquals(shared, own);
    assertTakenOver(send(OLD, "PUT", "/drain", "", withSession(shared)));
    assertEquals(200, send(OLD, "PUT", "/drain", "").status);
    assertEquals(400, send(OLD, "PUT", "/lease", "", withSession("mine")).status);
  }

  @Test
  void bulkEntriesOfAPredecessorAreDisplacedToo() throws IOException {
    register(OLD, "10.0.0.1");
    register(NEW, "10.0.0.2");
    String entry = "[{\"service\":\"cart\",\"id\":\"cart-0\"}]";
    instance = Http.API + "/namespaces/" + namespace + "/instances";

    var results =
        send(OLD, "POST", "", "{\"renew\":%s,\"deregister\":%s}".formatted(entry, entry)).json;

    assertTrue(results.getBoolean("results[0].displaced"));
    assertEquals(409, results.getInt("results[1].status"));
  }

  @Test
  void aDisplacedStreamStaysOpenUntilTheIdIsFreeAndEndsNoSuccessor() throws IOException {
    register(OLD, "10.0.0.1");
    try (Socket open = stream()) {
      send(NEW, "PUT", "", "{\"address\":\"10.0.0.2\",\"port\":80,\"ttlSeconds\":2}");
      stream().close();
      try (Socket reopened = stream()) {
        assertFalse(Http.readUntil(reopened, ":\n\n").contains("ended"));
        stored().body("address", equalTo("10.0.0.2"));
        send(NEW, "DELETE", "", "");
        Http.readUntil(reopened, "event: ended");
      }
      Http.readUntil(open, "event: ended");
    }
  }

  @Test
  void aStaleIfMatchFailsAHeartbeatAndADrain() throws IOException {
    String stale = "If-Match: " + register(OLD, "10.0.0.1").etag;
    assertEquals(200, send(OLD, "PUT", "/lease", FAIL, stale).status);

    assertEquals(412, send(OLD, "PUT", "/lease", "", stale).status);
    assertEquals(412, send(OLD, "PUT", "/drain", "", stale).status);
    assertEquals(412, send(OLD, "DELETE", "/drain", "", stale).status);
    stored().body("traffic.reason", equalTo("critical"));
    String current = "If-Match: " + stored().extract().header("ETag");
    assertEquals(200, send(OLD, "PUT", "/drain", "", current).status);
  }

  private static void assertTakenOver(Reply reply) {
    assertEquals(409, reply.status);
    assertEquals("instance-taken-over", reply.json.getString("code"));
  }

  private static String withSession(String session) {
    return "Muster-Lease-Session: " + session;
  }

  private ValidatableResponse stored() {
    return given().get(instance).then().statusCode(200);
  }

  private String problem() {
    return given()
        .get(Http.API + "/problems")
        .path(
            "problems.find { it.kind == 'instance-displaced' && it.namespace == '%s' }?.summary",
            namespace);
  }

  private Reply register(String source, String address, String... headers) throws IOException {
    return send(source, "PUT", "", "{\"address\":\"" + address + "\",\"port\":80}", headers);
  }

  private Socket stream() throws IOException {
    Socket socket = request(OLD, "GET", "/lease?onClose=end", "", "Accept: text/event-stream");
    Http.readUntil(socket, "event: kept");
    return socket;
  }

  private Reply send(String source, String method, String suffix, String body, String... headers)
      throws IOException {
    try (Socket socket = request(source, method, suffix, body, headers)) {
      return reply(socket);
    }
  }

  private static Reply reply(Socket socket) throws IOException {
    String[] response =
        new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .split("\r\n\r\n", 2);
    return new Reply(
        Integer.parseInt(response[0].substring(9, 12)),
        response[0].replaceFirst("(?is).*?etag: (\"\\d+\").*", "$1"),
        JsonPath.from(response[1]));
  }

  private Socket request(
      String source, String method, String suffix, String body, String... headers)
      throws IOException {
    Socket socket =
        new Socket(
            InetAddress.getLoopbackAddress(), RestAssured.port, InetAddress.getByName(source), 0);
    socket.setSoTimeout(30_000);
    StringBuilder head = new StringBuilder(method + " " + instance + suffix + " HTTP/1.1\r\n");
    head.append(
        "Host: localhost\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n");
    head.append(body.isEmpty() ? "" : "Content-Type: application/json\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    Http.write(socket, head + "\r\n" + body);
    return socket;
  }
}
