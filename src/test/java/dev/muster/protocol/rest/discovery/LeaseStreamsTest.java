package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.discovery.InstancesResourceTest.problem;
import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.LongPollTestBase;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.session.SessionId;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests lease renewal by an open stream, over real sockets. */
@QuarkusTest
class LeaseStreamsTest extends LongPollTestBase {
  private static final String SESSIONS = "/api/v1/sessions";

  @Inject MemoryHeartbeats heartbeats;

  private String secret = "";

  @AfterEach
  void restoreNode() {
    watchers.drain(false);
    heartbeats.partition(false);
  }

  private long open(int ttlSeconds) {
    Response opened =
        given()
            .contentType("application/json")
            .body("{\"ttlSeconds\":" + ttlSeconds + "}")
            .post(SESSIONS);
    secret = opened.path("secret");
    return SessionId.parse(opened.path("id")).getAsLong();
  }

  private Socket stream(long session, String query) throws Exception {
    return get(
        SESSIONS + "/" + SessionId.format(session) + "/stream" + query,
        "Muster-Session-Secret: " + secret + "\r\n");
  }

  private static Socket get(String path, String headers) throws Exception {
    Socket socket = Http.connect();
    Http.write(
        socket,
        "GET "
            + path
            + " HTTP/1.1\r\nHost: test\r\nAccept: text/event-stream\r\n"
            + headers
            + "\r\n");
    return socket;
  }

  private long heartbeatCount(long session) {
    return heartbeats.renewed().stream().filter(id -> id == session).count();
  }

  private boolean isOpen(long session) {
    return store.local().sessions().containsKey(session);
  }

  @Test
  void openStreamKeepsRenewingSession() throws Exception {
    long session = open(2);
    try (Socket socket = stream(session, "")) {
      Http.readUntil(socket, "event: kept\ndata: {");
      for (int i = 0; i < 3; i++) {
        long before = heartbeatCount(session);
        Await.until("another heartbeat", () -> heartbeatCount(session) > before);
      }
      Http.readUntil(socket, ":\n\n");
    }
    awaitWaitingCalls(0);
    assertTrue(isOpen(session), "the session stays until its TTL passes");
  }

  @Test
  void closingStreamEndsSessionOnRequest() throws Exception {
    long session = open(3_600);
    try (Socket socket = stream(session, "?onClose=end")) {
      Http.readUntil(socket, "event: kept");
    }
    Await.until("the session has ended", () -> !isOpen(session));
  }

  @Test
  void connectionResetEndsSession() throws Exception {
    long session = open(3_600);
    try (Socket socket = stream(session, "?onClose=end")) {
      Http.readUntil(socket, "event: kept");
      socket.setSoLinger(true, 0);
    }
    Await.until("the session has ended", () -> !isOpen(session));
  }

  @Test
  void nodeShutdownKeepsSession() throws Exception {
    long session = open(3_600);
    try (Socket socket = stream(session, "?onClose=end")) {
      Http.readUntil(socket, "event: kept");
      watchers.drain(true);
      Http.readUntil(socket, "event: moved");
      Http.readUntil(socket, "0\r\n\r\n");
    }
    awaitWaitingCalls(0);
    store.linearizable().join();
    assertTrue(isOpen(session));
  }

  @Test
  void partitionedNodeTellsClientToReconnect() throws Exception {
    long session = open(2);
    try (Socket socket = stream(session, "?onClose=end")) {
      Http.readUntil(socket, "event: kept");
      heartbeats.partition(true);
      Http.readUntil(socket, "event: moved");
    }
    awaitWaitingCalls(0);
    store.linearizable().join();
    assertTrue(isOpen(session));
  }

  @Test
  void reportsSessionEndAndClosesStream() throws Exception {
    long session = open(30);
    try (Socket socket = stream(session, "?onClose=end")) {
      Http.readUntil(socket, "event: kept");
      given()
          .header("Muster-Session-Secret", secret)
          .delete(SESSIONS + "/" + SessionId.format(session))
          .then()
          .statusCode(200);
      Http.readUntil(socket, "event: ended");
      Http.readUntil(socket, "0\r\n\r\n");
    }
  }

  @Test
  void closingStreamRemovesInstanceOnRequest() throws Exception {
    String instance = "/api/v1/namespaces/" + Http.createNamespace() + "/services/s/instances/i";
    Response registered =
        given()
            .contentType("application/json")
            .body("{\"address\":\"10.0.0.1\",\"port\":80}")
            .put(instance);
    long session = SessionId.parse(registered.path("session")).getAsLong();
    try (Socket socket = get(instance + "/lease", "")) {
      Http.readUntil(socket, "event: kept");
      Await.until("a heartbeat", () -> heartbeats.renewed().contains(session));
    }
    awaitWaitingCalls(0);
    given().get(instance).then().statusCode(200);
    try (Socket socket = get(instance + "/lease?onClose=end", "")) {
      Http.readUntil(socket, "event: kept");
    }
    Await.until("the session has ended", () -> !isOpen(session));
    given().get(instance).then().statusCode(404);
  }

  @Test
  void rejectsInvalidStreamRequest() {
    long session = open(30);
    String path = SESSIONS + "/" + SessionId.format(session) + "/stream";
    problem(given().header("Muster-Session-Secret", secret).get(path), 400, "invalid-header")
        .body("detail", containsString("text/event-stream"));
    problem(events().get(path + "?onClose=never"), 400, "invalid-parameter");
    problem(events().header("Muster-Session-Secret", "x").get(path), 403, "invalid-secret");
    problem(
        events().header("Muster-Session-Secret", secret).get(SESSIONS + "/1/stream"),
        404,
        "unknown-session");
    problem(
        events()
            .get("/api/v1/namespaces/" + Http.createNamespace() + "/services/s/instances/i/lease"),
        404,
        "unknown-instance");
    assertFalse(heartbeats.renewed().contains(1L));
  }

  private static io.restassured.specification.RequestSpecification events() {
    return given().header("Accept", "text/event-stream");
  }
}
