package dev.muster.protocol.rest.config.delivery;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.config.effective.EffectiveConfigTestBase;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.CanaryPolicy;
import dev.muster.supervision.controller.evidence.EvidenceReader;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Trial;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rollouts and delivery status for clients that stream or read effective configuration. */
@QuarkusTest
class CanaryDeliveryTest extends EffectiveConfigTestBase {
  private static final String ITEM = "cart.yml";

  private String url(String kind) {
    return Http.API + "/namespaces/" + namespace + "/" + kind + "/" + ITEM;
  }

  private void startCanary(String content) {
    given()
        .contentType("text/plain; charset=utf-8")
        .body(content)
        .put(url("rollouts") + "?clients=canary&allow=break")
        .then()
        .statusCode(201);
  }

  private void abort() {
    given().delete(url("rollouts")).then().statusCode(200);
  }

  private ValidatableResponse read(String client, String query) {
    return given().header("Muster-Client", client).get(path("cart", query)).then();
  }

  private CompletableFuture<HttpResponse<String>> nextChange(String client) {
    int waiting = watchers.count();
    String etag = read(client, "").extract().header("ETag");
    var poll =
        Http.getAsync(
            path("cart", "?as=properties"),
            "Muster-Client",
            client,
            "If-None-Match",
            etag,
            "Prefer",
            "wait=50");
    Await.until("the poll waits", () -> watchers.count() > waiting);
    return poll;
  }

  private void awaitDelivery(String client, long revision) {
    Await.until(
        "the delivery is recorded",
        () ->
            Deliveries.of(store.local(), namespace, ITEM, revision).stream()
                .anyMatch(delivery -> delivery.client().equals(client)));
  }

  private long canaryRevision() {
    return Rollouts.find(store.local(), namespace, ITEM).revision();
  }

  private Socket stream(String target, String client) throws IOException {
    Socket socket = Http.connect();
    Http.write(
        socket,
        "GET %s HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\nMuster-Client: %s\r\n\r\n"
            .formatted(target, client));
    assertTrue(Http.readUntil(socket, "\r\n\r\n").startsWith("HTTP/1.1 200"));
    return socket;
  }

  private static JsonPath nextPut(Socket stream) throws IOException {
    Http.readUntil(stream, "put\ndata: ");
    return JsonPath.from(Http.readUntil(stream, "\n"));
  }

  @Test
  void notifiesOnlyCanaryAndRevertsOnAbort() {
    put(ITEM, "retries: 3");
    var other = nextChange("other");
    var canary = nextChange("canary");
    given()
        .get(url("listeners"))
        .then()
        .body("subscribers.client", contains("canary", "other"))
        .body("behind", equalTo(0));

    startCanary("retries: 5");
    assertEquals("retries=5\n", canary.join().body());
    awaitDelivery("canary", canaryRevision());
    read("canary", "")
        .header("Muster-Rollout", "true")
        .body("layers[0].rollout", equalTo(true))
        .body("layers[0].revision", equalTo((int) canaryRevision()));
    read("canary", "?as=flat&rollouts=false").body("retries", equalTo("3"));
    read("other", "").body("properties[0].value", equalTo("3"));
    get("cart", "").body("properties[0].value", equalTo("3"));

    canary = nextChange("canary");
    put("application.yml", "retries: 1"); // This layer is newer than the canary.
    assertEquals("retries=5\n", canary.join().body());
    assertEquals(
        canary.join().headers().firstValue("ETag"), other.join().headers().firstValue("ETag"));
    canary = nextChange("canary");
    abort();
    assertEquals("retries=3\n", canary.join().body());
  }

  @ParameterizedTest
  @ValueSource(strings = {"muster.include: missing.yml", "retries: ${tries}\ntries: ${retries}"})
  void reportsUnmergeableCanaryAsFailed(String content) {
    put(ITEM, "retries: 3");
    put("application.yml", "timeout: 1");
    String healthy = url("rollouts").replace(ITEM, "application.yml");
    given().body("timeout: 2").put(healthy + "?clients=canary").then().statusCode(201);
    startCanary(content);
    read("canary", "").statusCode(422);
    awaitDelivery("canary", canaryRevision());
    assertEquals(
        Deliveries.Result.FAILED,
        Deliveries.of(store.local(), namespace, ITEM, canaryRevision()).get(0).result());
    awaitDeliveriesRecorded();
    assertEquals(List.of(), Deliveries.recipients(store.local(), namespace, "application.yml"));
  }

  @Test
  void listsCanaryWithoutActiveDocumentAsLayer() {
    put(ITEM, "retries: 3");
    startCanary("spring.config.activate.on-profile: typo\nretries: 5");
    read("canary", "").body("layers.rollout", contains(true)).body("properties", hasSize(0));
  }

  @ParameterizedTest
  @ValueSource(strings = {"?as=json", "?as=spring"})
  void aProcessTriesAnItemWhoseDocumentsWereAllForOtherProfiles(String query) {
    String forOthers = "spring.config.activate.on-profile: docker\nport: 8081\n";
    put("application.yml", "retries: 3");
    put(ITEM, forOthers);
    read("cart-1", query).body("layers.item", contains("application.yml", ITEM));
    awaitDeliveriesRecorded();

    given()
        .body(forOthers + "---\nretries: 5")
        .put(url("rollouts") + "?steps=10:1h,100")
        .then()
        .statusCode(201);

    Await.until("the process is in the trial", () -> processesInTrial().equals(List.of("cart-1")));
  }

  private List<String> processesInTrial() {
    State state = store.local();
    Trial trial = Trial.of(state, ChangeRollout.list(state, namespace).get(0));
    return new EvidenceReader(
            state, trial, new CanaryPolicy(trial), new RegisteredInstances(), state::ageMillis)
        .read().members().stream().map(Member::client).toList();
  }

  @Test
  void streamsDeliverCanaryToSelectedClient() throws IOException {
    put(ITEM + "?owner=shop", "retries: 3");
    try (Socket canary = stream(url("configs").replace("/" + ITEM, "?content=true"), "canary");
        Socket other = stream(url("configs") + "?content=true", "other")) {
      startCanary("retries: 5");
      JsonPath event = nextPut(canary);
      assertEquals("retries: 5", event.getString("content"));
      assertEquals("shop", event.getString("owner"));
      assertTrue(event.getBoolean("rollout"));
      awaitDelivery("canary", canaryRevision());
      abort();
      assertEquals("retries: 3", nextPut(canary).getString("content"));

      startCanary("retries: 7");
      assertEquals(canaryRevision(), nextPut(canary).getLong("revision"));
      int promoted = given().post(url("rollouts") + "?promote=true").path("revision");
      assertEquals(promoted, nextPut(canary).getInt("revision"));
      assertEquals(promoted, nextPut(other).getInt("revision"));
      awaitDelivery("other", promoted);
    }
  }

  @Test
  void resumedStreamReceivesMissedAbort() throws IOException {
    put(ITEM, "retries: 3");
    startCanary("retries: 5");
    long seen = canaryRevision();
    try (Socket first = stream(url("configs") + "?content=true", "canary")) {
      assertEquals("retries: 5", nextPut(first).getString("content"));
    }
    abort();
    try (Socket resumed = stream(url("configs") + "?content=true&from=" + seen, "canary")) {
      assertEquals("retries: 3", nextPut(resumed).getString("content"));
    }
  }
}
