package dev.muster.protocol.rest.access;

import static io.restassured.RestAssured.given;
import static org.hamcrest.MatcherAssert.assertThat;
import static org.hamcrest.Matchers.allOf;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.containsStringIgnoringCase;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.everyItem;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.service.Caller;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
@TestProfile(TokensOnly.class)
class UsersResourceTest {
  private static final String ACCESS = "/api/v1/access";
  private static final String SESSION = ACCESS + "/session";
  private static final String PASSWORD = "correct horse battery";
  private static final AtomicInteger NAMES = new AtomicInteger();

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin;

  @BeforeEach
  void readAdminToken() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the initial token file exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until(
        "the initial token is accepted", () -> as(admin).get(ACCESS + "/me").statusCode() == 200);
  }

  private static RequestSpecification as(String token) {
    return given().header("Authorization", "Bearer " + token);
  }

  private static RequestSpecification withCookie(String cookie) {
    return given().header("Cookie", Authenticator.COOKIE + "=" + cookie);
  }

  private static String uniqueName(String prefix) {
    return prefix + "-" + NAMES.incrementAndGet();
  }

  private Response putUser(String name, String body) {
    return as(admin).contentType(ContentType.JSON).body(body).put(ACCESS + "/users/" + name);
  }

  private String createUser(String role) {
    String name = uniqueName("user");
    putUser(name, "{\"roles\":[\"%s\"],\"password\":\"%s\"}".formatted(role, PASSWORD))
        .then()
        .statusCode(201)
        .body("password", nullValue());
    return name;
  }

  private static Response signIn(RequestSpecification request, String name, String password) {
    return request
        .contentType(ContentType.JSON)
        .body("{\"name\":\"%s\",\"password\":\"%s\"}".formatted(name, password))
        .post(SESSION);
  }

  private static String cookie(Response signedIn) {
    return signedIn.then().statusCode(200).extract().cookie(Authenticator.COOKIE);
  }

  private static String signIn(String name) {
    return cookie(signIn(given(), name, PASSWORD));
  }

  @Test
  void authenticatesFromSignInUntilSignOut() {
    String name = uniqueName("jane");
    String password = putUser(name, "{\"roles\":[\"admin\"]}").path("password");
    Response signedIn = signIn(given(), name, password);
    signedIn.then().statusCode(200).body("name", equalTo(name)).body("kind", equalTo("user"));
    assertThat(
        signedIn.getHeaders().getValues("Set-Cookie"),
        everyItem(
            allOf(
                containsStringIgnoringCase("; HttpOnly"),
                containsString("; SameSite=Strict"),
                containsString("; Path=/"))));
    String cookie = cookie(signedIn);
    withCookie(cookie).get(ACCESS + "/me").then().body("name", equalTo(name));
    as(cookie).get(ACCESS + "/me").then().body("name", equalTo(name));
    as(admin)
        .get(ACCESS + "/users/" + name)
        .then()
        .body("lastSignIn", notNullValue())
        .body("createdBy", equalTo("admin"));

    String namespace = uniqueName("authors");
    withCookie(cookie).put("/api/v1/namespaces/" + namespace).then().statusCode(201);
    String item = "/api/v1/namespaces/" + namespace + "/configs/a";
    withCookie(cookie).contentType("text/plain").body("1").put(item).then().statusCode(201);
    withCookie(cookie)
        .get("/api/v1/namespaces/" + namespace + "/history/a")
        .then()
        .body("releases.author", contains(name));

    withCookie(cookie).delete(SESSION).then().header("Set-Cookie", containsString("Max-Age=0"));
    withCookie(cookie)
        .get(ACCESS + "/me")
        .then()
        .statusCode(401)
        .body("code", equalTo("invalid-token"));
  }

  /** Prevents session fixation: a planted cookie must not become the new session's secret. */
  @Test
  void alwaysIssuesNewSessionSecret() {
    String name = createUser("reader");
    String attackers = signIn(createUser("reader"));
    String forged = "muster-session_" + name + "_" + "0".repeat(40);
    Set<String> secrets = new HashSet<>(Set.of(attackers, forged));
    for (String planted : new String[] {attackers, forged}) {
      assertTrue(secrets.add(cookie(signIn(withCookie(planted), name, PASSWORD))));
    }
    withCookie(forged).get(ACCESS + "/me").then().statusCode(401);
    withCookie(attackers).get(ACCESS + "/me").then().body("name", not(equalTo(name)));
  }

  @Test
  void throttlesGuessesWithoutRevealingUsernames() {
    String name = createUser("reader");
    String nobody = uniqueName("nobody");
    Response wrong = signIn(given(), name, "a wrong password");
    wrong.then().statusCode(403).body("code", equalTo("wrong-password"));
    assertEquals(wrong.asString(), signIn(given(), nobody, "a wrong password").asString());
    for (String guessed : new String[] {name, nobody}) {
      Response last = wrong;
      for (int i = 0; i < 20 && last.statusCode() == 403; i++) {
        last = signIn(given(), guessed, "a wrong password");
      }
      last.then()
          .statusCode(429)
          .header("Retry-After", notNullValue())
          .header("Set-Cookie", nullValue())
          .body("code", equalTo("too-many-sign-ins"));
    }
  }

  @Test
  void changesPasswordAndEndsOtherSessions() {
    String name = createUser("reader");
    String otherSession = signIn(name);
    String currentSession = signIn(name);
    String change = "{\"old\":\"%s\",\"password\":\"%s\"}";
    withCookie(currentSession)
        .contentType(ContentType.JSON)
        .body(change.formatted("not the old one", "a quite different one"))
        .put(ACCESS + "/password")
        .then()
        .statusCode(403);
    withCookie(currentSession)
        .contentType(ContentType.JSON)
        .body(change.formatted(PASSWORD, "short"))
        .put(ACCESS + "/password")
        .then()
        .statusCode(400)
        .body("limit", equalTo("access.password"))
        .body("min", equalTo(12));
    Response changed =
        withCookie(currentSession)
            .contentType(ContentType.JSON)
            .body(change.formatted(PASSWORD, "a quite different one"))
            .put(ACCESS + "/password");
    String next = cookie(changed);
    assertNotEquals(currentSession, next);
    withCookie(next).get(ACCESS + "/me").then().body("name", equalTo(name));
    withCookie(currentSession).get(ACCESS + "/me").then().statusCode(401);
    withCookie(otherSession).get(ACCESS + "/me").then().statusCode(401);
    as(admin)
        .contentType(ContentType.JSON)
        .body(change.formatted(PASSWORD, PASSWORD))
        .put(ACCESS + "/password")
        .then()
        .statusCode(409)
        .body("code", equalTo("no-password"));
  }

  @Test
  void signsOutDisabledUserImmediately() throws IOException {
    String name = createUser("reader");
    String cookie = signIn(name);
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "GET /api/v1/tree HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\nCookie: "
              + Authenticator.COOKIE
              + "="
              + cookie
              + "\r\n\r\n");
      Http.readUntil(socket, "\n\n");
      putUser(name, "{\"roles\":[\"reader\"],\"disabled\":true}").then().statusCode(200);
      String end = Http.readUntil(socket, "invalid-token");
      assertTrue(end.contains("event: problem"), end);
    }
    withCookie(cookie).get(ACCESS + "/me").then().statusCode(401);
    signIn(given(), name, PASSWORD).then().statusCode(403);
  }

  @Test
  void onlyAdministratorsManageUsers() {
    String name = createUser("reader");
    String cookie = signIn(name);
    String all =
        as(admin)
            .get(ACCESS + "/users?limit=1000")
            .then()
            .statusCode(200)
            .body("users.name", hasItem(name))
            .extract()
            .asString();
    assertFalse(all.contains("argon2"), all);
    String can = ACCESS + "/can?verb=publish&on=/&user=" + name;
    as(admin).get(can).then().body("allowed", equalTo(false));
    as(admin).get(can + "&token=admin").then().statusCode(400);
    withCookie(cookie).get(can).then().statusCode(403);
    withCookie(cookie).get(ACCESS + "/users").then().statusCode(403);

    String generated =
        putUser(name, "{\"roles\":[\"reader\"],\"drawPassword\":true}")
            .then()
            .statusCode(200)
            .header("Cache-Control", equalTo("no-store"))
            .extract()
            .path("password");
    withCookie(cookie).get(ACCESS + "/me").then().statusCode(401);
    signIn(given(), name, generated).then().statusCode(200);
    as(admin)
        .get("/api/v1/tree/muster/access/users/" + name + "?stat")
        .then()
        .statusCode(200)
        .body(not(containsString("argon2")));
    as(admin)
        .get("/api/v1/audit/acts?limit=1")
        .then()
        .body("records[0].action", equalTo("user.put"))
        .body(not(containsString(generated)));
    as(admin).header("If-Match", "\"1\"").delete(ACCESS + "/users/" + name).then().statusCode(412);
    as(admin).delete(ACCESS + "/users/" + name).then().statusCode(200);
    as(admin)
        .delete(ACCESS + "/users/" + name)
        .then()
        .statusCode(404)
        .body("code", equalTo("unknown-user"));
  }

  @Test
  void rejectsUserUpdateWithStaleEtag() {
    String path = ACCESS + "/users/" + createUser("reader");
    String seen = as(admin).get(path).header("ETag");
    RequestSpecification first = as(admin).contentType(ContentType.JSON).header("If-Match", seen);
    first.body("{\"roles\":[]}").put(path).then().statusCode(200);
    RequestSpecification second = as(admin).contentType(ContentType.JSON).header("If-Match", seen);
    second
        .body("{\"roles\":[\"admin\"]}")
        .put(path)
        .then()
        .statusCode(412)
        .body("code", equalTo("revision-conflict"));
    RequestSpecification create =
        as(admin).contentType(ContentType.JSON).header("If-None-Match", "*");
    create
        .body("{\"roles\":[]}")
        .put(path)
        .then()
        .statusCode(412)
        .body("code", equalTo("already-exists"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}                                          | missing-field",
        "{'roles':['none']}                          | unknown-role",
        "{'roles':[],'password':'short'}             | limit-exceeded",
        "{'roles':[],'password':'Password12345'}     | weak-password",
      })
  void rejectsInvalidUsers(String body, String code) {
    putUser(uniqueName("user"), body.replace('\'', '"')).then().body("code", equalTo(code));
  }

  @Test
  void rejectsPasswordInBasicAuthentication() {
    given()
        .header("Authorization", "Basic amFuZTpzZWNyZXQ=")
        .get(ACCESS + "/me")
        .then()
        .statusCode(401)
        .body("detail", containsString("/access/session"));
  }

  @Test
  void laggingNodeReturnsRetryableError() {
    Response signedIn = signIn(given(), createUser("reader"), PASSWORD);
    assertTrue(Long.parseLong(signedIn.getHeader("Muster-Revision")) > 0);
    String unreplicated = "muster-session_later_" + "0".repeat(40);
    withCookie(unreplicated)
        .header("Muster-Min-Revision", Long.toString(Long.MAX_VALUE / 2))
        .get(ACCESS + "/me")
        .then()
        .statusCode(503)
        .body("code", equalTo("revision-not-reached"));
    withCookie(unreplicated)
        .header("Muster-Min-Revision", "1")
        .get(ACCESS + "/me")
        .then()
        .statusCode(401);
  }

  @Test
  void groupsIpv6AddressesByNetwork() {
    assertEquals(Caller.network("2001:db8:1:2::1"), Caller.network("2001:db8:1:2:3::4"));
    assertNotEquals(Caller.network("2001:db8:1:2::1"), Caller.network("2001:db8:1:3::1"));
    assertNotEquals(Caller.network("10.0.0.1"), Caller.network("10.0.0.2"));
    assertEquals("", Caller.network("not an address"));
  }
}
