package dev.muster.protocol.http;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.allOf;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;

@QuarkusTest
@TestProfile(SingleSignOnTest.Profile.class)
class SingleSignOnTest {
  private static final String ACCESS = "/api/v1/access";
  private static final String GROUPS = "[\"shop-devs\",\"all\"]";
  private static final String PORTAL = "https://portal.test";
  private static final int CLOCK_TOLERANCE_SECONDS = 60;

  public static class Profile implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
      return Map.of(
          "muster.access.tokens-on-loopback",
          "true",
          "quarkus.oidc.token.principal-claim",
          "preferred_username",
          "quarkus.http.cors.enabled",
          "true",
          "quarkus.http.cors.origins",
          PORTAL,
          "muster.data.dir",
          "target/test-data/${test.fork:0}/single-sign-on");
    }

    @Override
    public List<TestResourceEntry> testResources() {
      return List.of(new TestResourceEntry(OpenIdProvider.class));
    }
  }

  @Inject WaitingCalls watchers;

  @ConfigProperty(name = "test.provider")
  String provider;

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin;

  @BeforeEach
  void giveRoleToGroup() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until(
        "the admin token is valid", () -> as(admin).get(ACCESS + "/me").statusCode() == 200);
    bindRole("group:shop-devs");
  }

  private void bindRole(String principal) {
    as(admin)
        .contentType(ContentType.JSON)
        .body(
            "{\"grants\":[{\"verbs\":[\"read\",\"publish\"],\"on\":\"/namespaces\"}],\"holders\":[\""
                + principal
                + "\"]}")
        .put(ACCESS + "/roles/shop")
        .then()
        .body("holders", contains(principal));
  }

  private static RequestSpecification as(String token) {
    return given().header("Authorization", "Bearer " + token);
  }

  private String claims(String issuer, String audience, long seconds, String more) {
    long now = Instant.now().getEpochSecond();
    return "{\"iss\":\"%s\",\"aud\":\"%s\",\"sub\":\"1\",\"preferred_username\":\"jane\",\"iat\":%d,\"exp\":%d%s}"
        .formatted(issuer, audience, now - 3_600, now + seconds, more);
  }

  private String token(String endpoint, String claims) {
    return given().body(claims).post(provider + endpoint).asString();
  }

  private String token(long seconds, String groups) {
    return token(
        "/sign", claims(provider, OpenIdProvider.CLIENT, seconds, ",\"groups\":" + groups));
  }

  /** Returns valid claims with some replaced. A null value removes a claim. */
  private JsonObject claimsWith(JsonObject changes) {
    var claims = new JsonObject(claims(provider, OpenIdProvider.CLIENT, 300, "")).mergeIn(changes);
    claims.getMap().values().removeIf(Objects::isNull);
    return claims;
  }

  private RequestSpecification withClaims(JsonObject changes) {
    return as(token("/sign", claimsWith(changes).encode()));
  }

  // Bearer tokens

  @Test
  void providerTokenGetsRolesOfItsGroups() {
    String jane = token(300, GROUPS);
    as(jane)
        .get(ACCESS + "/me")
        .then()
        .statusCode(200)
        .body("name", equalTo("sso:jane"))
        .body("roles", contains("shop"));
    as(admin).put("/api/v1/namespaces/signed-on");
    String item = "/api/v1/namespaces/signed-on/configs/a";
    as(jane).contentType("text/plain").body("x".repeat(100_000)).put(item).then().statusCode(201);
    as(jane)
        .get("/api/v1/namespaces/signed-on/history/a")
        .then()
        .body("releases.author", contains("sso:jane"));
    as(jane).get("/api/v1/cluster").then().statusCode(403);
  }

  @ParameterizedTest
  @CsvSource({
    "/sign,  PROVIDER,               muster-test, -61, expired",
    "/sign,  PROVIDER,               others,      300, (aud)",
    "/sign,  http://elsewhere.test,  muster-test, 300, (iss)",
    "/forge, PROVIDER,               muster-test, 300, signed",
  })
  void rejectsInvalidProviderToken(
      String endpoint, String issuer, String audience, long seconds, String reason) {
    String claims = claims(issuer.replace("PROVIDER", provider), audience, seconds, "");
    as(token(endpoint, claims))
        .get(ACCESS + "/me")
        .then()
        .statusCode(401)
        .contentType("application/problem+json")
        .body("code", equalTo("invalid-token"))
        .body("detail", containsString(reason));
  }

  @ParameterizedTest
  @CsvSource({
    "Printer Admins,   Admins,         403",
    "'Printer,Admins', Admins,         403",
    "Printer Admins,   Printer Admins, 200",
    "Admins,           Admins,         200"
  })
  void aStringIsOneGroup(String claim, String holder, int status) {
    bindRole("group:" + holder);
    withClaims(JsonObject.of("groups", claim)).get("/api/v1/namespaces").then().statusCode(status);
  }

  @ParameterizedTest
  @NullAndEmptySource
  void rejectsTokenWithoutUser(@Nullable String user) {
    withClaims(JsonObject.of("preferred_username", user, "groups", "shop-devs"))
        .get(ACCESS + "/me")
        .then()
        .statusCode(401)
        .body("code", equalTo("invalid-token"))
        .body("detail", containsString("preferred_username"), "detail", containsString("profile"));
  }

  @Test
  void toleratesASmallDifferenceOfClocks() {
    long now = Instant.now().getEpochSecond();
    for (JsonObject times :
        List.of(JsonObject.of("iat", now + 3, "nbf", now + 3), JsonObject.of("exp", now - 3))) {
      withClaims(times).get(ACCESS + "/me").then().statusCode(200);
    }
    withClaims(JsonObject.of("nbf", now + 200))
        .get(ACCESS + "/me")
        .then()
        .statusCode(401)
        .body("detail", containsString("(nbf)"));
  }

  @ParameterizedTest
  @CsvSource({"exp, , (exp)", "iat, , (iat)", "nbf, soon, malformed"})
  void namesAnInvalidClaim(String claim, @Nullable String value, String reason) {
    withClaims(JsonObject.of(claim, value))
        .get(ACCESS + "/me")
        .then()
        .statusCode(401)
        .body("detail", containsString(reason));
  }

  @ParameterizedTest
  @CsvSource({"RS256, another-key, signed", "HS256, the-key, (alg)"})
  void namesAnInvalidKeyOrAlgorithm(String algorithm, String key, String reason) {
    byte[] header = JsonObject.of("alg", algorithm, "kid", key).toBuffer().getBytes();
    String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(header);
    as(token(300, GROUPS).replaceFirst("[^.]+", encoded))
        .get(ACCESS + "/me")
        .then()
        .statusCode(401)
        .body("detail", containsString(reason));
  }

  @Test
  void denialSaysThatTheProviderHasOmittedTheGroups() {
    JsonObject overage = JsonObject.of("_claim_names", JsonObject.of("groups", "src1"));
    var hint = containsString("_claim_names");
    withClaims(overage).get("/api/v1/namespaces").then().statusCode(403).body("detail", hint);
    withClaims(JsonObject.of("_claim_names", JsonObject.of("address", "src1")))
        .get("/api/v1/namespaces")
        .then()
        .statusCode(403)
        .body("detail", not(hint));

    bindRole("sso:jane");
    withClaims(overage).get("/api/v1/namespaces").then().statusCode(200);
    withClaims(overage).get("/api/v1/cluster").then().statusCode(403).body("detail", hint);
  }

  @Test
  void aPageOnAnAllowedOriginReadsWithCors() {
    given()
        .cookie(Authenticator.COOKIE, admin)
        .header("Origin", PORTAL)
        .get(ACCESS + "/me")
        .then()
        .statusCode(200)
        .header("Access-Control-Allow-Origin", PORTAL)
        .header("Cross-Origin-Resource-Policy", "same-origin");
  }

  @Test
  void denialListsUserAndGroups() {
    String joe = token(300, "[\"sales\"]");
    as(joe).get(ACCESS + "/me").then().statusCode(200).body("roles", empty());
    as(joe)
        .get("/api/v1/namespaces")
        .then()
        .statusCode(403)
        .body("code", equalTo("not-allowed"))
        .body("detail", allOf(containsString("sso:jane"), containsString("group:sales")));
    bindRole("sso:jane");
    as(joe).get("/api/v1/namespaces").then().statusCode(200);
  }

  @Test
  void aGroupWithoutAdminDoesNotReplaceTheLastAdministrator() {
    as(admin)
        .delete(ACCESS + "/tokens/admin")
        .then()
        .statusCode(409)
        .body("code", equalTo("last-administrator"));
  }

  @Test
  void longPollFailsAfterRoleIsRebound() throws Exception {
    var waiting = startLongPoll(300, "renamed");
    assertFalse(waiting.isDone());
    bindRole("group:others");
    change("renamed");
    assertEquals(403, waiting.get().statusCode());
  }

  @Test
  void longPollFailsAfterTokenExpires() throws Exception {
    int seconds = 2;
    var waiting = startLongPoll(seconds, "ended");
    while (waiting.isDone()) { // On a slow machine, the token expires first.
      seconds *= 2;
      assertTrue(seconds < 100, waiting.get().toString());
      waiting = startLongPoll(seconds, "ended");
    }
    long end = System.currentTimeMillis() + seconds * 1_000L;
    Await.until("the token has expired", () -> System.currentTimeMillis() > end);
    change("ended");
    assertEquals(401, waiting.get().statusCode());
  }

  /**
   * Starts a long poll whose token is accepted for some seconds, and returns once it is waiting or
   * has completed.
   */
  private CompletableFuture<HttpResponse<String>> startLongPoll(int seconds, String namespace) {
    as(admin).put("/api/v1/namespaces/" + namespace);
    change(namespace);
    String item = Http.itemPath(namespace, "a");
    String etag = as(admin).get(item).getHeader("ETag");
    Await.until("earlier polls have ended", () -> watchers.count() == 0);
    String token = "Bearer " + token(seconds - CLOCK_TOLERANCE_SECONDS, GROUPS);
    var waiting =
        Http.getAsync(item, "Authorization", token, "If-None-Match", etag, "Prefer", "wait=30");
    Await.until("the poll is waiting", () -> watchers.count() > 0 || waiting.isDone());
    return waiting;
  }

  private void change(String namespace) {
    as(admin)
        .contentType("text/plain")
        .body(Instant.now().toString())
        .put(Http.itemPath(namespace, "a"));
  }

  // The browser flow

  @Test
  void browserCompletesAuthorizationCodeFlow() {
    given().get(ACCESS + "/me").then().statusCode(401).body("singleSignOn", equalTo(true));
    Response redirect = given().redirects().follow(false).get(SingleSignOn.PATH);
    assertEquals(302, redirect.statusCode());
    assertTrue(redirect.getHeader("Location").startsWith(provider + "/authorize?"));
    Map<String, String> parameters = query(redirect.getHeader("Location"));
    assertEquals("S256", parameters.get("code_challenge_method"));
    assertTrue(parameters.get("redirect_uri").endsWith(SingleSignOn.PATH));

    String claims =
        claims(
            provider,
            OpenIdProvider.CLIENT,
            300,
            ",\"groups\":" + GROUPS + ",\"nonce\":\"" + parameters.get("nonce") + "\"");
    Response callback = sendCallback(redirect.getCookies(), parameters.get("state"), claims);
    assertEquals(303, callback.statusCode(), callback.asString());
    assertEquals("../../../", callback.getHeader("Location"));
    assertEquals("", callback.getCookie(Authenticator.COOKIE));
    String sessionCookie =
        callback.getHeaders().getValues("Set-Cookie").stream()
            .filter(cookie -> cookie.startsWith("q_session="))
            .collect(Collectors.joining("\n"));
    assertTrue(sessionCookie.matches("q_session=e.*"), sessionCookie); // Exactly one cookie.
    assertTrue(
        sessionCookie.contains("HTTPOnly") && sessionCookie.contains("SameSite=Strict"),
        sessionCookie);
    as(admin)
        .get("/api/v1/audit?action=sign-in&kind=single-sign-on")
        .then()
        .body("records[0].who", equalTo("sso:jane"))
        .body("records[0].outcome", equalTo("done"));

    Map<String, String> session = Map.of("q_session", callback.getCookie("q_session"));
    given().cookies(session).get(ACCESS + "/me").then().body("name", equalTo("sso:jane"));
    given()
        .cookies(session)
        .header("Sec-Fetch-Site", "cross-site")
        .put("/api/v1/namespaces/csrf")
        .then()
        .statusCode(403)
        .body("code", equalTo("foreign-origin"));
    given().cookie("q_session", "forged").get(ACCESS + "/me").then().statusCode(401);
    given()
        .cookies(session)
        .delete(ACCESS + "/session")
        .then()
        .statusCode(200)
        .cookie("q_session", equalTo(""));
  }

  @Test
  void signOnWithoutUserLeavesNoSession() {
    Response redirect = given().redirects().follow(false).get(SingleSignOn.PATH);
    Map<String, String> parameters = query(redirect.getHeader("Location"));
    JsonObject claims =
        claimsWith(JsonObject.of("preferred_username", null, "nonce", parameters.get("nonce")));
    sendCallback(redirect.getCookies(), parameters.get("state"), claims.encode())
        .then()
        .statusCode(401)
        .body("detail", containsString("'openid profile'"))
        .cookie("q_session", equalTo(""));
  }

  @Test
  void expiredSessionAllowsSignInAndSignOut() {
    String session = ACCESS + "/session";
    RequestSpecification expired = given().cookie("q_session", "over");
    expired.get(ACCESS + "/me").then().statusCode(401);
    expired
        .contentType(ContentType.JSON)
        .body(Map.of("token", admin))
        .post(session)
        .then()
        .statusCode(200);
    given()
        .cookie("q_session", "over")
        .delete(session)
        .then()
        .statusCode(200)
        .cookie("q_session", equalTo(""));
  }

  @Test
  void rejectsCallbackWithWrongStateOrNonce() {
    String claims = claims(provider, OpenIdProvider.CLIENT, 300, "");
    Response redirect = given().redirects().follow(false).get(SingleSignOn.PATH);
    Response wrongState = sendCallback(redirect.getCookies(), "another", claims);
    assertTrue(wrongState.getCookie("q_session") == null, wrongState.asString());
    String state = query(redirect.getHeader("Location")).get("state");
    Response replayed = sendCallback(redirect.getCookies(), state, claims); // Lacks the nonce.
    assertEquals(401, replayed.statusCode());
    assertTrue(replayed.getCookie("q_session") == null);
  }

  private static Response sendCallback(Map<String, String> cookies, String state, String claims) {
    return given()
        .redirects()
        .follow(false)
        .cookies(cookies)
        .queryParam("state", state)
        .queryParam(
            "code",
            Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(claims.getBytes(StandardCharsets.UTF_8)))
        .get(SingleSignOn.PATH);
  }

  private static Map<String, String> query(String url) {
    return Arrays.stream(URI.create(url).getRawQuery().split("&"))
        .map(field -> field.split("=", 2))
        .collect(
            Collectors.toMap(
                field -> field[0], field -> URLDecoder.decode(field[1], StandardCharsets.UTF_8)));
  }
}
