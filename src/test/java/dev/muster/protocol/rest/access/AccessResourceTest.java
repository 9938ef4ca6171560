package dev.muster.protocol.rest.access;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.allOf;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.containsStringIgnoringCase;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@TestProfile(TokensOnly.class)
class AccessResourceTest {
  private static final String ACCESS = "/api/v1/access";
  private static final String SESSION = ACCESS + "/session";
  private static final AtomicInteger NAMES = new AtomicInteger();

  @Inject WaitingCalls waitingCalls;

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin;

  @BeforeEach
  void readAdminToken() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the initial token file exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Await.until(
        "the initial token is accepted", () -> as(admin).get(ACCESS + "/me").statusCode() == 200);
  }

  private static RequestSpecification as(String token) {
    return given().header("Authorization", "Bearer " + token);
  }

  private static String uniqueName(String prefix) {
    return prefix + "-" + NAMES.incrementAndGet();
  }

  private void limitWrites(long perSecond) {
    as(admin)
        .contentType(ContentType.JSON)
        .body("{\"requestsPerSecond\":{\"identityWrites\":%d}}".formatted(perSecond))
        .put("/api/v1/cluster/settings")
        .then()
        .statusCode(200)
        .body("requestsPerSecond.identityWrites", equalTo((int) perSecond));
  }

  @Test
  void rateLimitsWritesButNotHeartbeats() {
    String namespace = "/api/v1/namespaces/" + uniqueName("rates");
    as(admin).put(namespace).then().statusCode(201);
    String loop = tokenWithGrant("publish,register", "/namespaces");
    String other = tokenWithGrant("publish", "/namespaces");
    String item = namespace + "/configs/a";
    String instance = namespace + "/services/s/instances/1";
    limitWrites(1);
    try {
      Response last = as(loop).body("x").put(item);
      for (int i = 0; i < 1_000 && last.statusCode() != 429; i++) {
        last = as(loop).body("x" + i).put(item);
      }
      last.then()
          .statusCode(429)
          .header("Retry-After", "1")
          .body("code", equalTo("too-many-requests"))
          .body("limit", equalTo("identityWrites"))
          .body("max", equalTo(1));
      as(other).body("y").put(item).then().statusCode(200);
      as(loop)
          .contentType(ContentType.JSON)
          .body("{\"address\":\"10.0.0.1\",\"port\":80,\"ttlSeconds\":60}")
          .put(instance)
          .then()
          .statusCode(201);
      for (int i = 0; i < 30; i++) {
        as(loop).put(instance + "/lease").then().statusCode(200);
      }
      assertTrue(
          given()
              .get("/q/metrics")
              .asString()
              .lines()
              .anyMatch(
                  line ->
                      line.startsWith("muster_requests_limited_total{limit=\"identityWrites\"")
                          && !line.endsWith(" 0.0")));
    } finally {
      limitWrites(1_000);
    }
  }

  @Test
  void checkHeadersAreMaskedWithoutRegisterPermission() {
    String namespace = uniqueName("masked");
    String service = "/namespaces/" + namespace + "/services/SHOP@@cart:1";
    String instance = "/api/v1" + service + "/instances/c1";
    String reader = tokenWithGrant("read", service);
    String owner = tokenWithGrant("read,register", service);
    String body =
        """
        {"address":"127.0.0.1","port":%d,"checks":[
          {"id":"up","type":"http","path":"/q/health","headers":{"X-Key":"%%s"}}]}
        """
            .formatted(RestAssured.port);
    as(admin).put("/api/v1/namespaces/" + namespace).then().statusCode(201);
    as(owner)
        .contentType(ContentType.JSON)
        .body(body.formatted("s3cret"))
        .put(instance)
        .then()
        .statusCode(201);
    as(owner)
        .contentType(ContentType.JSON)
        .body(body.formatted("<redacted>"))
        .put(instance)
        .then()
        .statusCode(400)
        .body("field", equalTo("checks[0].headers"));

    for (String path :
        List.of(instance, "/api/v1/tree/services/" + namespace + "/SHOP@@cart:1/c1")) {
      as(reader).get(path).then().body(containsString("\"x-key\":\"<redacted>\""));
      as(owner)
          .get(path)
          .then()
          .header("Cache-Control", "no-store")
          .body(containsString("\"x-key\":\"s3cret\""));
    }
    as(owner).delete(instance).then().statusCode(200);
  }

  @Test
  void rejectsRoleUpdateWithStaleEtag() {
    String role = uniqueName("shared");
    String body = "{\"description\":\"%s\",\"grants\":[]}";
    putRole(role, body.formatted("new"), "If-None-Match", "*").then().statusCode(201);
    putRole(role, body.formatted("another"), "If-None-Match", "*")
        .then()
        .statusCode(412)
        .body("code", equalTo("already-exists"));
    String seen = as(admin).get(ACCESS + "/roles/" + role).header("ETag");
    String first =
        putRole(role, body.formatted("first"), "If-Match", seen)
            .then()
            .statusCode(200)
            .extract()
            .header("ETag");
    putRole(role, body.formatted("second"), "If-Match", seen)
        .then()
        .statusCode(412)
        .body("code", equalTo("revision-conflict"));
    as(admin)
        .get(ACCESS + "/roles/" + role)
        .then()
        .header("ETag", first)
        .body("description", equalTo("first"));
  }

  @ParameterizedTest
  @CsvSource({"/namespace/prod, 1", "/api/v1/namespaces/prod, 1", "/namespaces/prod, 0"})
  void warnsAboutAGrantThatCanNeverMatch(String on, int warnings) {
    String role = uniqueName("typo");
    String body = "{\"grants\":[{\"verbs\":[\"read\"],\"on\":\"" + on + "\"}]}";
    putRole(role, body, "If-None-Match", "*")
        .then()
        .statusCode(201)
        .body("warnings.size()", equalTo(warnings));
    as(admin).get(ACCESS + "/roles/" + role).then().body("warnings.size()", equalTo(warnings));
  }

  private Response putRole(String name, String body, String header, String value) {
    return as(admin)
        .contentType(ContentType.JSON)
        .header(header, value)
        .body(body)
        .put(ACCESS + "/roles/" + name);
  }

  /** Creates a token whose role grants the comma-separated verbs on the address. */
  private String tokenWithGrant(String verbs, String on) {
    String role = uniqueName("role");
    putRole(
            role,
            "{\"grants\":[{\"verbs\":[\"%s\"],\"on\":\"%s\"}]}"
                .formatted(verbs.replace(",", "\",\""), on))
        .then()
        .statusCode(201);
    return tokenWithRole(role);
  }

  private String tokenWithRole(String roles) {
    return createToken(
            "{\"name\":\"%s\",\"roles\":[%s]}".formatted(uniqueName("token"), quoted(roles)))
        .then()
        .statusCode(201)
        .extract()
        .path("token");
  }

  private static String quoted(String roles) {
    return roles.isEmpty() ? "" : "\"" + roles + "\"";
  }

  private Response createToken(String body) {
    return as(admin).contentType(ContentType.JSON).body(body).post(ACCESS + "/tokens");
  }

  @Test
  void requiresValidToken() {
    given()
        .get("/api/v1/namespaces")
        .then()
        .statusCode(401)
        .header("WWW-Authenticate", "Bearer realm=\"muster\"")
        .body("code", equalTo("token-needed"));
    as("muster_admin_" + "0".repeat(40))
        .get("/api/v1/namespaces")
        .then()
        .statusCode(401)
        .body("code", equalTo("invalid-token"));
    given()
        .header("Authorization", "Basic YTpi")
        .get("/api/v1/namespaces")
        .then()
        .statusCode(401)
        .body("code", equalTo("invalid-token"));
    // Health endpoints reveal no stored data and need no token.
    Await.until("the node is ready", () -> given().get("/q/health/ready").statusCode() == 200);
  }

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
  @ValueSource(strings = {"item", "poll"})
  void deniesLongPollAfterPermissionIsRevoked(String endpoint) throws IOException {
    String namespace = uniqueName("waiting");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String item = "/api/v1/namespaces/" + namespace + "/configs/a";
    as(admin).contentType("text/plain").body("old").put(item).then().statusCode(201);
    String revision = as(admin).get(item).getHeader("ETag").replace("\"", "");
    String role = uniqueName("role");
    String grants = "{\"grants\":[{\"verbs\":[\"read\"],\"on\":\"/namespaces/%s\"}]}";
    putRole(role, grants.formatted(namespace)).then().statusCode(201);
    String headers =
        "HTTP/1.1\r\nHost: x\r\nPrefer: wait=30\r\nAuthorization: Bearer "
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
      as(admin).contentType("text/plain").body("new").put(item).then().statusCode(200);
      String response = Http.readUntil(socket, "not-allowed");
      assertTrue(response.startsWith("HTTP/1.1 403"), response);
    }
  }

  private Response putRole(String name, String body) {
    return as(admin).contentType(ContentType.JSON).body(body).put(ACCESS + "/roles/" + name);
  }

  @Test
  void fenceRequiresAccessToLock() {
    String namespace = uniqueName("fenced");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String item = "/api/v1/namespaces/" + namespace + "/configs/a";
    String fence = namespace + "/locks/vault=1";
    as(tokenWithGrant("publish", "/namespaces/" + namespace + "/configs"))
        .header("Muster-Fence", fence)
        .contentType("text/plain")
        .body("x")
        .put(item)
        .then()
        .statusCode(403)
        .body("on", equalTo("/namespaces/" + namespace + "/locks/vault"));
    as(tokenWithGrant("publish,lock", "/namespaces/" + namespace))
        .header("Muster-Fence", fence)
        .contentType("text/plain")
        .body("x")
        .put(item)
        .then()
        .statusCode(412);
  }

  @Test
  void limitsReadsToGrantedAddresses() {
    String one = uniqueName("one");
    String two = uniqueName("two");
    for (String namespace : new String[] {one, two}) {
      as(admin).put("/api/v1/namespaces/" + namespace).then().statusCode(201);
      as(admin)
          .contentType("text/plain")
          .body("x")
          .put("/api/v1/namespaces/" + namespace + "/configs/web/a")
          .then()
          .statusCode(201);
    }
    String token = tokenWithGrant("read", "/namespaces/" + one + "/configs/web");
    as(token).get("/api/v1/namespaces").then().body("namespaces.name", contains(one));
    as(token)
        .get("/api/v1/namespaces?counts=true&limit=1")
        .then()
        .body("namespaces.name", contains(one))
        .body("next", nullValue());
    String configs = "/api/v1/namespaces/" + one + "/configs";
    as(token).get(configs + "/web/a").then().statusCode(200);
    as(token).get(configs + "?prefix=web/").then().statusCode(200);
    as(token).get(configs + "?prefix=web").then().statusCode(403);
    as(token).get(configs).then().statusCode(403).body("on", equalTo(configs.substring(7)));
    as(token).get("/api/v1/tree/config/" + one + "/web/a").then().statusCode(200);
    as(token).get("/api/v1/tree/config/" + two + "/web/a").then().statusCode(403);
    String poll = "{\"items\":[{\"namespace\":\"%s\",\"name\":\"web/a\"}],\"content\":true}";
    as(token)
        .contentType(ContentType.JSON)
        .body(poll.formatted(one))
        .post("/api/v1/poll")
        .then()
        .statusCode(200);
    as(token)
        .contentType(ContentType.JSON)
        .body(poll.formatted(two))
        .post("/api/v1/poll")
        .then()
        .statusCode(403)
        .body("on", equalTo("/namespaces/" + two + "/configs/web/a"));
  }

  @Test
  void filtersTreeEventsByPermission() throws IOException {
    String mine = uniqueName("mine");
    String others = uniqueName("others");
    as(admin).put("/api/v1/namespaces/" + mine);
    as(admin).put("/api/v1/namespaces/" + others);
    String token = tokenWithGrant("read", "/namespaces/" + mine);
    as(token).get("/api/v1/tree").then().statusCode(403);
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET /api/v1/tree?recursive=true HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n"
              + "Authorization: Bearer "
              + token
              + "\r\n\r\n");
      Http.readUntil(socket, "\n\n");
      for (String namespace : new String[] {others, mine}) {
        as(admin)
            .contentType("text/plain")
            .body("x")
            .put("/api/v1/namespaces/" + namespace + "/configs/seen");
      }
      String events = Http.readUntil(socket, "/config/" + mine + "/seen");
      assertFalse(events.contains(others), events);
    }
  }

  @Test
  void copyRequiresReadOnSourceAndTarget() {
    String from = uniqueName("from");
    String to = uniqueName("to");
    as(admin).put("/api/v1/namespaces/" + from);
    as(admin).put("/api/v1/namespaces/" + to);
    String copy = "/api/v1/namespaces/" + to + "/copy?from=" + from;
    as(tokenWithGrant(
            "publish", "/namespaces/" + to)) // The response would reveal the target's items.
        .post(copy)
        .then()
        .statusCode(403)
        .body("on", equalTo("/namespaces/" + to + "/configs"));
    as(tokenWithGrant("publish,read", "/namespaces/" + to))
        .post(copy)
        .then()
        .statusCode(403)
        .body("verb", equalTo("read"))
        .body("on", equalTo("/namespaces/" + from + "/configs"));
    as(tokenWithGrant("publish,read", "/namespaces/*")).post(copy).then().statusCode(200);
  }

  @Test
  void multiLockClaimRequiresPermissionOnEachLock() {
    String namespace = uniqueName("locks");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String locks = "/api/v1/namespaces/" + namespace + "/locks/";
    String token = tokenWithGrant("lock,read", "/namespaces/" + namespace + "/locks/a");
    as(token)
        .put(locks + "a/claims/1")
        .then()
        .statusCode(403)
        .body("code", equalTo("invalid-secret"));
    as(token)
        .header("Muster-Session-Secret", "00")
        .put(locks + "a,b/claims/1")
        .then()
        .statusCode(403)
        .body("on", equalTo("/namespaces/" + namespace + "/locks/b"));
    for (String force : new String[] {"force", "force=true"}) {
      as(token)
          .delete(locks + "a/claims/1?" + force)
          .then()
          .statusCode(403)
          .body("verb", equalTo("admin"));
    }
  }

  @Test
  void recordsCallerAsAuthor() {
    String namespace = uniqueName("authors");
    as(admin).put("/api/v1/namespaces/" + namespace);
    String item = "/api/v1/namespaces/" + namespace + "/configs/a";
    as(admin).contentType("text/plain").body("1").put(item + "?author=jane").then().statusCode(201);
    as(admin).contentType("text/plain").body("2").put(item).then().statusCode(200);
    as(admin)
        .get("/api/v1/namespaces/" + namespace + "/history/a")
        .then()
        .body("releases.author", contains("admin", "jane via admin"));
  }

  @ParameterizedTest
  @CsvSource({
    "read,    /namespaces/x, true,  Role 'reader' grants read on /.",
    "publish, /namespaces/x, false, None of the assigned roles (reader) grants publish on /namespaces/x.",
  })
  void explainsPermissionDecisions(String verb, String on, boolean allowed, String why) {
    String name = uniqueName("asked");
    String token =
        createToken("{\"name\":\"%s\",\"roles\":[\"reader\"]}".formatted(name)).path("token");
    String can = ACCESS + "/can?verb=" + verb + "&on=" + on;
    as(token)
        .get(can)
        .then()
        .statusCode(200)
        .body("allowed", equalTo(allowed))
        .body("why", equalTo(why));
    as(admin).get(can + "&token=" + name).then().body("allowed", equalTo(allowed));
    as(token).get(can + "&token=admin").then().statusCode(403);
    as(token).get(ACCESS + "/can?verb=fly&on=/").then().statusCode(400);
    as(token).get(ACCESS + "/can?verb=read&on=x").then().statusCode(400);
  }

  // ---- Browsers

  @Test
  void storesTokenInHttpOnlyCookie() {
    Response signedIn =
        given()
            .contentType(ContentType.JSON)
            .body("{\"token\":\" " + admin + "\\n\"}")
            .post(SESSION);
    signedIn
        .then()
        .statusCode(200)
        .body("name", equalTo("admin"))
        .body("lets", equalTo("tokens"))
        .body("grants.on", contains("/"))
        .header(
            "Set-Cookie",
            allOf(
                containsStringIgnoringCase("; HttpOnly"),
                containsString("; SameSite=Strict"),
                not(containsString("Secure"))));
    String cookie = signedIn.getHeader("Set-Cookie").replaceAll(";.*", "");
    given().header("Cookie", cookie).get(ACCESS + "/me").then().body("name", equalTo("admin"));
    given()
        .header("X-Forwarded-Proto", "https")
        .contentType(ContentType.JSON)
        .body("{\"token\":\"" + admin + "\"}")
        .post(SESSION)
        .then()
        .header("Set-Cookie", containsString("; Secure"));
    given().delete(SESSION).then().header("Set-Cookie", containsString("Max-Age=0"));
    given()
        .contentType(ContentType.JSON)
        .body("{\"token\":\"guessed\"}")
        .post(SESSION)
        .then()
        .statusCode(401)
        .header("Set-Cookie", nullValue());
  }

  @ParameterizedTest
  @CsvSource({
    "Sec-Fetch-Site, cross-site,             403",
    "Sec-Fetch-Site, same-site,              403",
    "Sec-Fetch-Site, same-origin,            201",
    "Origin,         http://evil.example.org, 403",
    "Origin,         null,                   403",
    "Origin,         http://muster.test:80,  201",
  })
  void rejectsCrossSiteWrites(String header, String value, int status) {
    given()
        .header("Cookie", Authenticator.COOKIE + "=" + admin)
        .header("Host", "muster.test:80")
        .header(header, value)
        .put("/api/v1/namespaces/" + uniqueName("csrf"))
        .then()
        .statusCode(status);
  }
}
