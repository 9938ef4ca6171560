package dev.muster.cluster;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.outbox.Receiver;
import dev.muster.outbox.Receiver.Request;
import dev.muster.protocol.rest.Http;
import dev.muster.webhook.SigningSecret;
import io.restassured.filter.log.ErrorLoggingFilter;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Causes events in a real server, and checks what a receiver gets. */
@Tag("release")
class WebhookEventsIT {
  private static final String SECRET = "whsec_" + "c2VjcmV0".repeat(4);

  @TempDir private static Path directory;
  private static MusterProcess node;

  private Receiver receiver;
  private String admin = "";
  private String name = "";
  private String namespace = "";
  private String webhook = "";

  @BeforeAll
  static void start() {
    node = new MusterProcess("n1", directory.resolve("data"), directory);
    node.set("muster.outbound.allow", "127.0.0.1/32")
        .set("muster.access.tokens-on-loopback", "true")
        .set("muster.secrets.keys", TestMasterKeys.text("test"))
        .start()
        .awaitReady();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void createNamespace() throws IOException {
    receiver = new Receiver();
    Path file = node.data().resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until("the token works", () -> admin().get(Http.API + "/access/me").statusCode() == 200);
    name = "hooks-" + Long.toString(System.nanoTime(), 36);
    namespace = Http.API + "/namespaces/" + name;
    webhook = namespace + "/webhooks/a";
    admin().put(namespace).then().statusCode(201);
  }

  @AfterEach
  void deleteNamespace() {
    admin().delete(namespace + "?force=true").then().statusCode(200);
    receiver.close();
  }

  private static RequestSpecification as(String token) {
    return given()
        .filter(new ErrorLoggingFilter())
        .baseUri("http://127.0.0.1")
        .port(node.httpPort())
        .header("Authorization", "Bearer " + token);
  }

  private RequestSpecification admin() {
    return as(admin);
  }

  private RequestSpecification json(Object body) {
    return admin().contentType(ContentType.JSON).body(body);
  }

  private ValidatableResponse put(Object body) {
    return json(body).put(webhook).then();
  }

  private static JsonNode data(Request request) {
    return request.json().path("data");
  }

  @Test
  void deliversASignedPublicationWithoutItsContent() {
    put(Map.of("url", receiver.url("/in"), "secret", SECRET)).statusCode(201);
    put(Map.of("events", List.of("config.published"))).statusCode(200); // Keeps the secret.
    admin().body("hunter2").put(namespace + "/configs/db?secret=true").then().statusCode(201);
    admin().delete(namespace + "/configs/db").then().statusCode(200);

    List<Request> requests = receiver.await(2);
    Request first = requests.get(0);
    long seconds = Long.parseLong(first.headers().getFirst("webhook-timestamp"));
    assertEquals(
        SigningSecret.parse(SECRET).sign(first.id(), seconds, first.body()),
        first.headers().getFirst("webhook-signature"));
    assertFalse(first.body().contains("hunter2"), first.body());
    assertEquals("published", data(first).at("/items/0/action").asText());
    assertEquals("deleted", data(requests.get(1)).at("/items/0/action").asText());

    Await.until("the queue is empty", () -> admin().get(webhook).path("pending").equals(0));
    String next =
        admin()
            .get(webhook + "/deliveries?limit=1")
            .then()
            .body("deliveries.id", contains(requests.get(1).id()))
            .body("deliveries.status", contains("delivered"))
            .extract()
            .path("next");
    admin()
        .get(webhook + "/deliveries?cursor=" + next)
        .then()
        .body("deliveries.id", contains(first.id()));

    put(Map.of("secret", "")).statusCode(200);
    admin().post(webhook + "/test").then().statusCode(200).body("result", equalTo("queued"));
    assertNull(receiver.await(3).get(2).headers().getFirst("webhook-signature"));
  }

  @Test
  void reportsEveryReviewEvent() {
    put(Map.of("url", receiver.url("/"))).statusCode(201);
    String bob =
        json(Map.of("name", name, "roles", List.of("admin")))
            .post(Http.API + "/access/tokens")
            .path("token");
    String requests = namespace + "/change-requests";
    var changes =
        Map.of(
            "changes",
            IntStream.range(0, 60)
                .mapToObj(i -> Map.of("item", "a/" + i, "content", "x"))
                .toList());
    var other = Map.of("changes", List.of(Map.of("item", "b", "content", "x")));
    json(other).post(requests + "?message=why").then().statusCode(201);
    json(changes).put(requests + "/1").then().statusCode(200);
    for (String action :
        List.of(
            "comment&message=hm",
            "approve&version=2&message=fine",
            "unapprove",
            "publish&at=" + Instant.now().plusSeconds(3_600),
            "publish")) {
      as(bob).post(requests + "/1?action=" + action).then().statusCode(200);
    }
    json(other).post(requests).then().statusCode(201);
    as(bob).post(requests + "/2?action=reject&version=1&message=no").then().statusCode(200);
    json(other).post(requests).then().statusCode(201);
    admin().delete(requests + "/3").then().statusCode(200);

    List<Request> events = receiver.await(12);
    assertEquals(
        """
        review.opened review.updated review.commented review.approved review.unapproved \
        review.scheduled review.published config.published review.opened review.rejected \
        review.opened review.withdrawn\
        """,
        String.join(" ", events.stream().map(e -> e.json().path("type").asText()).toList()));
    assertEquals(1, data(events.get(0)).path("request").asInt());
    assertEquals("why", data(events.get(0)).path("message").asText());
    assertEquals("b", data(events.get(0)).at("/items/0/name").asText());
    assertEquals(60, data(events.get(1)).path("itemCount").asInt());
    assertEquals(name, data(events.get(3)).path("actor").asText());
    assertEquals("fine", data(events.get(3)).path("comment").asText());
    assertEquals(60, data(events.get(7)).path("itemCount").asInt());
    assertEquals(50, data(events.get(7)).path("items").size());
  }

  @Test
  void reportsOneEventForAPublicationThatExceedsALogEntry() {
    put(Map.of("url", receiver.url("/"), "events", List.of("config.*", "review.opened")))
        .statusCode(201);
    var changes =
        IntStream.range(0, 1_000)
            .mapToObj(i -> Map.of("item", "a/" + i, "content", "x".repeat(1_500)))
            .toList();
    json(Map.of("changes", changes)).post(namespace + "/change-requests").then().statusCode(201);
    admin().post(namespace + "/change-requests/1?action=publish").then().statusCode(200);
    for (Request request : receiver.await(2)) {
      assertEquals(1_000, data(request).path("itemCount").asInt(), request.body());
    }
  }

  @Test
  void reportsOtherProtocolsAndLeaderTasks() {
    put(Map.of("url", receiver.url("/"))).statusCode(201);
    var sets =
        List.of("a", "b").stream()
            .map(key -> Map.of("KV", Map.of("Verb", "set", "Key", key, "Value", "eA==")))
            .toList();
    json(sets).put("/v1/txn?ns=" + name).then().statusCode(200);
    assertEquals(2, data(receiver.await(1).get(0)).path("itemCount").asInt());

    admin().body("y").put(namespace + "/rollouts/a?percent=100&failures=0").then().statusCode(201);
    String revision =
        admin().header("Muster-Client", "pod").get(namespace + "/configs/a").header("ETag");
    admin()
        .header("Muster-Client", "pod")
        .queryParam("revision", revision.replace("\"", ""))
        .queryParam("failed", "hunter2")
        .put(namespace + "/reports/a")
        .then()
        .statusCode(200);
    Request halted = receiver.await(2).get(1);
    assertEquals("rollout.halted", halted.json().path("type").asText());
    assertFalse(halted.body().contains("hunter2"), halted.body());
    admin().get("/q/metrics").then().body(containsString("muster_rollouts_halted 1.0"));
  }

  @Test
  void reportsARejectedValueUntilItIsCorrected() {
    put(Map.of("url", receiver.url("/"), "events", List.of("config.rejected", "config.recovered")))
        .statusCode(201);
    String item = namespace + "/configs/pool";
    admin().body("many").put(item).then().statusCode(201);
    String revision = admin().header("Muster-Client", "pod").get(item).header("ETag");
    admin()
        .header("Muster-Client", "pod")
        .queryParam("revision", revision.replace("\"", ""))
        .queryParam("failed", "hunter2")
        .put(namespace + "/reports/pool")
        .then()
        .statusCode(200);
    Request rejected = receiver.await(1).get(0);
    assertEquals("config.rejected", rejected.json().path("type").asText());
    assertEquals("pool", data(rejected).path("item").asText());
    assertFalse(rejected.body().contains("hunter2"), rejected.body());
    admin().get("/q/metrics").then().body(containsString("muster_config_rejected 1.0"));

    admin().body("8").put(item).then().statusCode(200);
    assertEquals("config.recovered", receiver.await(2).get(1).json().path("type").asText());
    admin().get("/q/metrics").then().body(containsString("muster_config_rejected 0.0"));
  }

  @Test
  void goneDisablesUntilTheSameSettingsAreSaved() {
    receiver.respondWith(410);
    put(Map.of("url", receiver.url("/"))).statusCode(201);
    admin().post(webhook + "/test").then().statusCode(200);
    Await.until("it is disabled", () -> admin().get(webhook).<Boolean>path("disabled"));
    admin().get(webhook).then().body("error", containsString("410"));
    admin().post(webhook + "/test").then().statusCode(422);
    receiver.respondWith(200);
    put(Map.of()).statusCode(200);
    assertEquals(200, receiver.await(2).get(1).status());
  }

  @Test
  void neverReturnsACredential() {
    receiver.respondWith(500);
    put(Map.of("url", receiver.url("/T0KEN"), "format", "slack", "secret", SECRET)).statusCode(201);
    admin().post(webhook + "/test").then().statusCode(200);
    assertEquals("/T0KEN", receiver.await(1).get(0).target());
    Await.until("the error is shown", () -> "HTTP 500".equals(admin().get(webhook).path("error")));
    admin()
        .get(webhook)
        .then()
        .body("url", nullValue())
        .body("origin", equalTo(receiver.url("")))
        .body("signed", equalTo(true));
    for (String path :
        List.of(
            namespace + "/webhooks",
            webhook + "/deliveries",
            Http.API + "/tree/muster/webhooks/" + name + "/a?stat",
            Http.API + "/audit?action=webhook.put",
            "/q/metrics")) {
      String body = admin().get(path).then().statusCode(200).extract().asString();
      assertFalse(body.contains("T0KEN") || body.contains("c2VjcmV0"), path);
    }
    put(Map.of("format", "standard")).statusCode(400).body("field", equalTo("url"));
  }
}
