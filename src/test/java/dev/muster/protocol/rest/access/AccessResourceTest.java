package dev.muster.protocol.rest.access;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.allOf;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.containsStringIgnoringCase;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests tokens, roles, rate limits and the session cookie. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class AccessResourceTest extends AccessFixture {
  private static final String SESSION = ACCESS + "/session";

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
              .anyMatch(line ->
                  line.startsWith("muster_requests_limited_total{limit=\"identityWrites\"")
                      && !line.endsWith(" 0.0")));
    } finally {
      limitWrites(1_000);
    }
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
