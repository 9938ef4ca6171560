package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.probe.Certificates;
import dev.muster.protocol.http.OpenIdProvider;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.HttpCookie;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests two nodes behind the documented nginx configuration, and a third without authentication.
 */
@Timeout(120)
@Tag("release")
class NginxIT {
  private static final String CLIENT = "127.0.0.1";
  private static final String FORGED = "192.0.2.1";
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String ACCESS = "/api/v1/access";

  @TempDir static Path directory;

  @AutoClose("stop")
  static OpenIdProvider provider;

  @AutoClose static MusterCluster cluster;
  @AutoClose static Nginx nginx;
  private static Certificates tls;
  private static HttpClient http;
  private static String proxy;
  private static String token;

  @BeforeAll
  static void start() throws Exception {
    provider = new OpenIdProvider();
    Map<String, String> oidc = provider.start();
    cluster = new MusterCluster(3, directory, Path.of("target/cluster-logs/NginxIT"));
    cluster.nodes().forEach(node -> node.set("muster.access.trusted-proxies", Nginx.ADDRESS));
    for (MusterProcess node : securedNodes()) {
      oidc.forEach(node::set);
      node.set("muster.access.tokens-on-loopback", "true");
      node.set("quarkus.oidc.token.refresh-token-time-skew", "10M");
    }
    cluster.start();

    tls = Certificates.of(directory, "ip:127.0.0.1");
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(tls.keys());
    SSLContext ssl = SSLContext.getInstance("TLS");
    ssl.init(null, trust.getTrustManagers(), null);
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(ssl).build();
    nginx = new Nginx(directory.resolve("nginx"), tls, securedNodes());
    proxy = nginx.origin() + "/muster";

    String admin = "{\"name\":\"test\",\"roles\":[\"admin\"]}";
    token =
        json(send(201, request("POST", unauthenticatedNode().uri() + ACCESS + "/tokens", admin)))
            .getString("token");
    write(201, request("PUT", unauthenticatedNode().uri() + SHOP, ""));
  }

  @Test
  void onlyTheProxyCanReportTheClientAddress() throws Exception {
    write(201, admin("PUT", SHOP + "/configs/audited", "1").header("X-Forwarded-For", FORGED));
    write(
        200,
        direct(admin("PUT", SHOP + "/configs/audited", "2")).header("X-Forwarded-For", FORGED));
    JsonArray records =
        json(send(200, admin("GET", "/api/v1/audit?subject=namespaces/shop/configs/audited", "")))
            .getJsonArray("records");
    assertEquals(
        List.of(CLIENT, CLIENT),
        records.stream().map(each -> ((JsonObject) each).getString("from")).toList());
    assertTrue(securedNodes().get(0).output().contains("add it to muster.access.trusted-proxies"));
  }

  @ParameterizedTest
  @CsvSource({CLIENT + ", canary", Nginx.ADDRESS + ", stable", FORGED + ", stable"})
  void canariesSelectByTheClientAddress(String target, String expected) throws Exception {
    write(201, admin("PUT", SHOP + "/configs/" + target, "stable"));
    write(201, admin("PUT", SHOP + "/rollouts/" + target + "?addresses=" + target, "canary"));
    var read = admin("GET", SHOP + "/configs/" + target, "").header("X-Forwarded-For", FORGED);
    assertEquals(expected, send(200, read).body());
  }

  @Test
  void rateLimitsCountTheClientAddress() throws Exception {
    String limit = "{\"requestsPerSecond\":{\"identityReads\":%d}}";
    write(200, admin("PUT", "/api/v1/cluster/settings", limit.formatted(1)));
    try {
      HttpRequest anonymous =
          request("DELETE", proxy + ACCESS + "/session", "")
              .header("X-Forwarded-For", FORGED)
              .build();
      Await.until(
          Duration.ofSeconds(30),
          () -> "the client is rate-limited",
          () -> {
            var response = http.send(anonymous, BodyHandlers.ofString());
            return response.statusCode() == 429 && response.body().contains(CLIENT);
          });
    } finally {
      write(200, admin("PUT", "/api/v1/cluster/settings", limit.formatted(10_000)));
    }
  }

  @Test
  void onlyTheProxyCanReportTheHostAndPrefix() throws Exception {
    var signIn =
        request("POST", proxy + ACCESS + "/session", JsonObject.of("token", token).encode())
            .header("Origin", nginx.origin());
    assertEquals("muster-token=" + token, cookie(send(200, signIn), "muster-token"));

    String host = URI.create(proxy).getAuthority();
    JsonObject error = json(send(403, direct(signIn).header("X-Forwarded-Host", host)));
    assertEquals("foreign-origin", error.getString("code"));
    assertTrue(error.getString("detail").contains("muster.access.trusted-proxies"));

    String callback = securedNodes().get(0).uri() + ACCESS + "/sign-on";
    var signOn =
        get(callback)
            .header("X-Forwarded-Host", host)
            .header("X-Forwarded-Proto", "https")
            .header("X-Forwarded-Prefix", "/other");
    assertEquals(callback, redirectParameter(send(302, signOn), "redirect_uri"));
  }

  @Test
  void aNodeWithoutAuthenticationRejectsTheProxy() throws Exception {
    try (Nginx other = new Nginx(directory.resolve("open"), tls, List.of(unauthenticatedNode()))) {
      JsonObject error = json(send(403, get(other.origin() + "/muster" + SHOP)));
      assertEquals("foreign-host", error.getString("code"));
      assertTrue(error.getString("detail").contains("muster.access.tokens-on-loopback"));
    }
  }

  @ParameterizedTest
  @CsvSource({"'', 301", "/q/swagger-ui, 302"})
  void redirectsKeepThePrefixAndPort(String path, int status) throws Exception {
    var response = send(status, get(proxy + path));
    assertEquals(
        URI.create(proxy + path + "/"), response.uri().resolve(header(response, "Location")));
  }

  @Test
  void encodedNamesArriveUnchanged() throws Exception {
    write(201, admin("PUT", "/api/v1/tree/a%3Bb", "value"));
    assertEquals("value", send(200, direct(admin("GET", "/api/v1/tree/a%3Bb", ""))).body());
  }

  @Test
  void aLongPollWaitsOnAWeakenedEtag() throws Exception {
    String item = SHOP + "/configs/polled";
    String strong = header(write(201, admin("PUT", item, "before")), "ETag");
    String weak =
        header(send(200, admin("GET", item, "").header("Accept-Encoding", "gzip")), "ETag");
    assertEquals("W/" + strong, weak);
    var read = admin("GET", item, "").header("If-None-Match", weak);
    send(304, read);

    var poll =
        http.sendAsync(
            read.header("Prefer", "wait=60").header("Muster-Client", "poller").build(),
            BodyHandlers.ofString());
    Await.until(
        Duration.ofSeconds(30),
        () -> "the poll waits",
        () -> send(200, admin("GET", SHOP + "/listeners/polled", "")).body().contains("poller"));
    assertFalse(poll.isDone());
    write(200, admin("PUT", item, "after").header("If-Match", weak));
    assertEquals("after", poll.get().body());
  }

  @Test
  void eventsAreNotBuffered() throws Exception {
    String item = SHOP + "/configs/streamed";
    write(201, admin("PUT", item, "before"));
    HttpRequest watch = admin("GET", item, "").header("Accept", "text/event-stream").build();
    try (Stream<String> lines = http.send(watch, BodyHandlers.ofLines()).body()) {
      String id = "id: " + header(write(200, admin("PUT", item, "after")), "Muster-Revision");
      assertTrue(
          CompletableFuture.supplyAsync(() -> lines.anyMatch(id::equals))
              .get(30, TimeUnit.SECONDS));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 25, 30, 200})
  void singleSignOnWorksOnEveryNode(int groups) throws Exception {
    String role = "last-of-" + groups;
    write(
        201,
        admin(
            "PUT",
            ACCESS + "/roles/" + role,
            JsonObject.of("holders", List.of("group:" + group(groups))).encode()));
    String session = signOn(claims(groups, 3_600), "unused");
    for (String base :
        List.of(
            proxy,
            securedNodes().get(0).uri().toString(),
            securedNodes().get(1).uri().toString())) {
      JsonObject me = json(send(200, get(base + ACCESS + "/me").header("Cookie", session)));
      assertEquals("sso:jane", me.getString("name"));
      assertTrue(me.getJsonArray("roles").contains(role), me.encode());
    }
  }

  @Test
  void aLargeSessionIsRefreshedAndEndsAtSignOut() throws Exception {
    String refreshToken =
        provider.issue(claims(200, 3_600).put("preferred_username", "renamed").encode(), "unused");
    String first = signOn(claims(200, 300), refreshToken); // Already within the refresh skew.
    String second =
        cookie(send(200, get(proxy + ACCESS + "/me").header("Cookie", first)), "q_session");
    for (String session : List.of(second, first)) {
      assertEquals(
          "sso:renamed",
          json(send(200, get(proxy + ACCESS + "/me").header("Cookie", session))).getString("name"));
    }

    var signedOut =
        write(200, request("DELETE", proxy + ACCESS + "/session", "").header("Cookie", second));
    assertTrue(
        cookies(signedOut, "q_session")
            .anyMatch(cookie -> cookie.hasExpired() && cookie.getPath().equals("/muster/")));
    send(401, get(proxy + ACCESS + "/me").header("Cookie", second));
    send(302, get(proxy + ACCESS + "/sign-on").header("Cookie", second));
  }

  /** Returns the session cookie. nginx alternates, so the two steps go to different nodes. */
  private static String signOn(JsonObject claims, String refreshToken) throws Exception {
    String callback = proxy + ACCESS + "/sign-on";
    var started = send(302, get(callback));
    assertEquals(callback, redirectParameter(started, "redirect_uri"));
    assertEquals("openid profile", redirectParameter(started, "scope"));
    String code =
        provider.issue(
            claims.put("nonce", redirectParameter(started, "nonce")).encode(), refreshToken);
    String query = "?code=" + code + "&state=" + redirectParameter(started, "state");
    var completed = send(303, get(callback + query).header("Cookie", cookie(started, "q_auth")));
    assertEquals(URI.create(proxy + "/"), completed.uri().resolve(header(completed, "Location")));
    return cookie(completed, "q_session");
  }

  private static JsonObject claims(int groups, long lifetimeSeconds) {
    long now = Instant.now().getEpochSecond();
    return JsonObject.of("iss", provider.url(), "aud", OpenIdProvider.CLIENT, "sub", "1")
        .put("preferred_username", "jane")
        .put("iat", now)
        .put("exp", now + lifetimeSeconds)
        .put("groups", IntStream.rangeClosed(1, groups).mapToObj(NginxIT::group).toList());
  }

  private static String group(int number) {
    return new UUID(0, number).toString();
  }

  private static List<MusterProcess> securedNodes() {
    return cluster.nodes().subList(0, 2);
  }

  private static MusterProcess unauthenticatedNode() {
    return cluster.nodes().get(2);
  }

  private static HttpRequest.Builder request(String method, String url, String body) {
    return HttpRequest.newBuilder(URI.create(url)).method(method, BodyPublishers.ofString(body));
  }

  private static HttpRequest.Builder get(String url) {
    return HttpRequest.newBuilder(URI.create(url));
  }

  private static HttpRequest.Builder admin(String method, String path, String body) {
    return request(method, proxy + path, body).header("Authorization", "Bearer " + token);
  }

  /** Sends the request to a node instead of the proxy. */
  private static HttpRequest.Builder direct(HttpRequest.Builder request) {
    String path = request.build().uri().toString().substring(proxy.length());
    return request.uri(securedNodes().get(0).uri().resolve(path));
  }

  private static HttpResponse<String> send(int status, HttpRequest.Builder request)
      throws Exception {
    HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
    assertEquals(status, response.statusCode(), response.body());
    return response;
  }

  /** Sends a write and waits until every node behind the proxy has applied it. */
  private static HttpResponse<String> write(int status, HttpRequest.Builder request)
      throws Exception {
    HttpResponse<String> response = send(status, request);
    for (MusterProcess node : securedNodes()) {
      HttpRequest read =
          get(node.uri() + "/api/v1/cluster?consistency=linearizable")
              .header("Authorization", "Bearer " + token)
              .build();
      Await.until(
          Duration.ofSeconds(30),
          () -> node.name() + " has caught up",
          () -> http.send(read, BodyHandlers.discarding()).statusCode() == 200);
    }
    return response;
  }

  private static JsonObject json(HttpResponse<String> response) {
    return new JsonObject(response.body());
  }

  private static String header(HttpResponse<?> response, String name) {
    return response.headers().firstValue(name).orElseThrow();
  }

  private static String redirectParameter(HttpResponse<?> response, String name) {
    return new QueryStringDecoder(header(response, "Location")).parameters().get(name).get(0);
  }

  private static Stream<HttpCookie> cookies(HttpResponse<?> response, String prefix) {
    return response.headers().allValues("Set-Cookie").stream()
        .filter(header -> header.startsWith(prefix))
        .map(header -> HttpCookie.parse(header).get(0));
  }

  /**
   * Returns the cookie as a browser would keep it, and checks that it is confined to the proxy's
   * URL.
   */
  private static String cookie(HttpResponse<?> response, String prefix) {
    HttpCookie cookie = cookies(response, prefix).reduce((earlier, later) -> later).orElseThrow();
    assertEquals("/muster/", cookie.getPath());
    assertTrue(
        cookie.getSecure() && cookie.isHttpOnly() && !cookie.hasExpired(),
        response.headers().toString());
    return cookie.getName() + "=" + cookie.getValue();
  }
}
