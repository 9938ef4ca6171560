package dev.muster.protocol.rest.access;

import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.token.Tokens;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Command;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a deleted token or a changed role takes effect at once, also on open requests. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class RevokedAccessTest extends AccessFixture {

  @Inject WaitingCalls waitingCalls;
  @Inject ReplicatedStore store;

  @Test
  void rejectsDeletedTokenImmediately() {
    String name = uniqueName("short");
    String token =
        createToken(
                "{\"name\":\"%s\",\"roles\":[\"reader\"],\"expiresInSeconds\":3600}"
                    .formatted(name))
            .path("token");
    as(token).get("/api/v1/cluster").then().statusCode(200);
    as(admin)
        .get(ACCESS + "/tokens?limit=1000")
        .then()
        .body("tokens.name", hasItem(name))
        .body("tokens.createdBy", hasItem("admin"))
        .body(not(containsString(token.substring(token.length() - 40))));
    as(admin).delete(ACCESS + "/tokens/" + name).then().statusCode(200);
    as(token).get("/api/v1/cluster").then().statusCode(401);
    as(admin)
        .get("/api/v1/audit/acts?limit=1")
        .then()
        .body("records[0].action", equalTo("token.delete"))
        .body("records[0].author", equalTo("admin"));
  }

  @Test
  void endsStreamsOfDeletedToken() throws IOException {
    String name = uniqueName("streaming");
    String token =
        createToken("{\"name\":\"%s\",\"roles\":[\"reader\"]}".formatted(name)).path("token");
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET /api/v1/tree HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n"
              + "Authorization: Bearer "
              + token
              + "\r\n\r\n");
      Http.readUntil(socket, "\n\n");
      as(admin).delete(ACCESS + "/tokens/" + name).then().statusCode(200);
      String end = Http.readUntil(socket, "invalid-token");
      assertTrue(end.contains("event: problem"), end);
    }
  }

  @Test
  void sendsNoEventsAfterTokenDeletion() throws IOException {
    String namespace = uniqueName("streamed");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String item = "/api/v1/namespaces/" + namespace + "/configs/a";
    as(admin).contentType("text/plain").body("old").put(item).then().statusCode(201);
    String name = uniqueName("streaming");
    String token =
        createToken("{\"name\":\"%s\",\"roles\":[\"reader\"]}".formatted(name)).path("token");
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET "
              + item
              + " HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\nAuthorization: Bearer "
              + token
              + "\r\n\r\n");
      Http.readUntil(socket, "\n\n");
      as(admin).delete(ACCESS + "/tokens/" + name).then().statusCode(200);
      as(admin).contentType("text/plain").body("newer").put(item).then().statusCode(200);
      String end = Http.readUntil(socket, "invalid-token");
      assertFalse(end.contains("newer"), end);
    }
  }

  @Test
  void changesNamespaceListEtagWhenRoleChanges() {
    String namespace = uniqueName("listed");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String role = uniqueName("role");
    String grants = "{\"grants\":[{\"verbs\":[\"read\"],\"on\":\"/namespaces/%s\"}]}";
    putRole(role, grants.formatted("none")).then().statusCode(201);
    String token = tokenWithRole(role);
    String etag = as(token).get("/api/v1/namespaces").getHeader("ETag");
    putRole(role, grants.formatted(namespace)).then().statusCode(200);
    as(token)
        .header("If-None-Match", etag)
        .get("/api/v1/namespaces")
        .then()
        .statusCode(200)
        .body("namespaces.name", contains(namespace));
  }

  @ParameterizedTest
  @CsvSource({"item, true", "item, false", "poll, true", "poll, false"})
  void deniesLongPollAfterPermissionIsRevoked(String endpoint, boolean changes) throws IOException {
    String namespace = uniqueName("waiting");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String item = "/api/v1/namespaces/" + namespace + "/configs/a";
    as(admin).contentType("text/plain").body("old").put(item).then().statusCode(201);
    String revision = as(admin).get(item).getHeader("ETag").replace("\"", "");
    String role = uniqueName("role");
    String grants = "{\"grants\":[{\"verbs\":[\"read\"],\"on\":\"/namespaces/%s\"}]}";
    putRole(role, grants.formatted(namespace)).then().statusCode(201);
    String headers =
        "HTTP/1.1\r\nHost: x\r\nPrefer: wait=60\r\nAuthorization: Bearer "
            + tokenWithRole(role)
            + "\r\n";
    String poll =
        "{\"items\":[{\"namespace\":\"%s\",\"name\":\"a\",\"revision\":%s}],\"content\":true}"
            .formatted(namespace, revision);
    Await.until("earlier long polls have ended", () -> waitingCalls.count() == 0);
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          endpoint.equals("item")
              ? "GET " + item + " " + headers + "If-None-Match: \"" + revision + "\"\r\n\r\n"
              : "POST /api/v1/poll "
                  + headers
                  + "Content-Type: application/json\r\nContent-Length: "
                  + poll.length()
                  + "\r\n\r\n"
                  + poll);
      Await.until("the long poll is waiting", () -> waitingCalls.count() == 1);
      putRole(role, grants.formatted("another")).then().statusCode(200);
      if (changes) {
        as(admin).contentType("text/plain").body("new").put(item).then().statusCode(200);
      }
      awaitWaitingCalls(0);
      String response = Http.readUntil(socket, "not-allowed");
      assertTrue(response.startsWith("HTTP/1.1 403"), response);
    }
  }

  @Test
  void endsOnlyTheLongPollOfTheDeletedToken() throws IOException {
    String namespace = uniqueName("polled");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String item = "/api/v1/namespaces/" + namespace + "/configs/a";
    as(admin).contentType("text/plain").body("old").put(item).then().statusCode(201);
    String poll =
        "GET %s HTTP/1.1\r\nHost: x\r\nPrefer: wait=60\r\nIf-None-Match: %s\r\n"
            .formatted(item, as(admin).get(item).getHeader("ETag"));
    String name = uniqueName("polling");
    String token =
        createToken("{\"name\":\"%s\",\"roles\":[\"reader\"]}".formatted(name)).path("token");
    Await.until("earlier long polls have ended", () -> waitingCalls.count() == 0);
    try (Socket revoked = Http.connect();
        Socket other = Http.connect()) {
      Http.write(revoked, poll + "Authorization: Bearer " + token + "\r\n\r\n");
      Http.write(other, poll + "Authorization: Bearer " + admin + "\r\n\r\n");
      Await.until("both long polls are waiting", () -> waitingCalls.count() == 2);
      as(admin).delete(ACCESS + "/tokens/" + name).then().statusCode(200);
      awaitWaitingCalls(1);
      String denial = Http.readUntil(revoked, "invalid-token");
      assertTrue(denial.startsWith("HTTP/1.1 401"), denial);

      as(admin).contentType("text/plain").body("newer").put(item).then().statusCode(200);
      String delivery = Http.readUntil(other, "newer");
      assertTrue(delivery.startsWith("HTTP/1.1 200"), delivery);
    }
  }

  /** Gives up long before the polls time out. */
  private void awaitWaitingCalls(int count) {
    Await.until(
        Duration.ofSeconds(30),
        () -> "the denied poll has ended",
        () -> waitingCalls.count() == count);
  }

  @Test
  void aDisabledUserIsAllowedNothing() {
    String name = uniqueName("disabled");
    for (boolean isDisabled : List.of(false, true, false)) {
      as(admin)
          .contentType("application/json")
          .body("{\"roles\":[\"reader\"],\"disabled\":%s}".formatted(isDisabled))
          .put(ACCESS + "/users/" + name);
      as(admin)
          .get(ACCESS + "/can?verb=read&on=/&user=" + name)
          .then()
          .body("allowed", equalTo(!isDisabled))
          .body("why", containsString(isDisabled ? "is disabled" : "grants read"));
    }
  }

  @Test
  void anExpiredTokenIsAllowedNothing() {
    String name = uniqueName("expired");
    var creation = Tokens.changesToCreate(name, "00", List.of("reader"), "admin", 1L);
    store.submit(new Command.Transact(List.of(), creation)).join();
    as(admin)
        .get(ACCESS + "/can?verb=read&on=/&token=" + name)
        .then()
        .body("allowed", equalTo(false))
        .body("why", containsString("has expired"));
  }
}
