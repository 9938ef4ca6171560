package dev.muster.protocol.nacos;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.containsString;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.service.RequestLimits;
import dev.muster.service.config.ContentHashService;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class NacosGrpcTest {
  private static final String ID = "127.0.0.1:80";

  @Inject NacosServer server;

  private String namespace;
  private NacosTestClient client;

  @BeforeEach
  void connect() {
    namespace = NacosHttpTest.uniqueNamespace();
    client = newClient();
  }

  @AfterEach
  void disconnect() {
    client.close();
    Await.until("all connections are closed", () -> server.connections() == 0);
  }

  @Test
  void connectionsAreCounted() {
    register(client, 80);
    given().get("/q/metrics").then().body(containsString("\nmuster_nacos_connections 1.0"));
  }

  @Test
  void anOldConnectionCannotRemoveANewRegistration() {
    try (var old = newClient()) {
      register(old, 80, 81, 82);
      register(client, 80, 81);
    }
    Await.until("the old connection's own instance is gone", () -> !ids().contains("127.0.0.1:82"));
    assertEquals(List.of(ID, "127.0.0.1:81"), ids());
  }

  @Test
  void anOldConnectionCannotDeregisterANewRegistration() {
    try (var old = newClient()) {
      register(old, 80);
      register(client, 80);
      register(old);
      assertEquals(List.of(ID), ids());
    }
  }

  @Test
  void removesInstancesOfIdleClient() {
    register(client, 80);
    advanceTime(NacosConnection.IDLE_MILLIS_MAX, true);
    assertEquals(Optional.empty(), client.nextPush());
    Await.until("the instance is gone", () -> ids().isEmpty());
  }

  @Test
  void anInstanceStaysRegisteredAndDrainedWhileItsClientLeavesAnUnreadyNode() {
    register(client, 80);
    given().urlEncodingEnabled(false).put(instanceUrl() + "/drain").then().statusCode(200);
    advanceTime(NacosConnection.UNREADY_MILLIS_MAX, false);
    assertEquals(Optional.empty(), client.nextPush());
    try (var moved = newClient()) {
      register(moved, 80);
      assertTrue(drainStatus().getBoolean("draining"));
    }
    Await.until("the instance ends with the new connection", () -> ids().isEmpty());
  }

  @Test
  void aClientWhoseInstanceWasRemovedMustReconnect() {
    register(client, 80);
    given().urlEncodingEnabled(false).delete(instanceUrl()).then().statusCode(200);
    advanceTime(0, true);
    assertEquals(Optional.empty(), client.nextPush());
  }

  @Test
  void aDrainWaitsForTheAcknowledgementOfItsPush() {
    register(client, 80);
    assertEquals(
        1,
        client
            .request("SubscribeService", Map.of("serviceName", "cart", "subscribe", true))
            .at("/serviceInfo/hosts")
            .size());
    given().urlEncodingEnabled(false).put(instanceUrl() + "/drain").then().statusCode(200);
    JsonNode push = client.nextPush().orElseThrow();
    assertEquals("[]", push.at("/serviceInfo/hosts").toString());
    assertFalse(drainStatus().getBoolean("drained"));
    client.acknowledge(push);
    Await.until("the drain is confirmed", () -> drainStatus().getBoolean("drained"));
  }

  @Test
  void aLaggingSubscriberOfALargeServiceSkipsToTheNewestList() {
    String instance = "{\"address\":\"127.0.0.1\",\"port\":81,\"ephemeral\":false}";
    IntConsumer add =
        id ->
            given()
                .contentType("application/json")
                .body(instance)
                .put(instancesUrl() + "/" + id)
                .then()
                .statusCode(201);
    register(client, IntStream.rangeClosed(1_001, 1_300).boxed().toArray(Integer[]::new));
    JsonNode response =
        client.request("SubscribeService", Map.of("serviceName", "cart", "subscribe", true));
    assertEquals(300, response.at("/serviceInfo/hosts").size());
    add.accept(1);
    JsonNode push = client.nextPush().orElseThrow();
    assertEquals(301, push.at("/serviceInfo/hosts").size());
    assertTrue(push.toString().length() > PushPacer.IMMEDIATE_BYTES_MAX);

    IntStream.of(2, 3, 4).forEach(add);
    client.acknowledge(push);
    assertEquals(304, client.nextPush().orElseThrow().at("/serviceInfo/hosts").size());
  }

  @Test
  void anHttpUpdateLeavesTheInstanceBoundToItsConnection() {
    register(client, 80);
    given()
        .put(
            "/nacos/v1/ns/instance?serviceName=cart&ip=127.0.0.1&port=80&weight=7&namespaceId="
                + namespace)
        .then()
        .statusCode(200);
    assertEquals(7, given().get(instancesUrl()).jsonPath().getInt("instances[0].weight"));
    client.close();
    Await.until("the instance is gone", () -> ids().isEmpty());
  }

  @Test
  void aDisabledInstanceStaysDisabledWhenItsProcessRestarts() {
    register(client, 80);
    given()
        .put(
            "/nacos/v1/ns/instance?serviceName=cart&ip=127.0.0.1&port=80&enabled=false&namespaceId="
                + namespace)
        .then()
        .statusCode(200);
    client.close();
    Await.until("the instance is gone", () -> ids().isEmpty());
    client = newClient();
    register(client, 80);
    assertEquals(0, given().get(instancesUrl()).jsonPath().getInt("instances[0].weight"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void auditsARegistrationThatDisablesOrEnables(boolean ephemeral) {
    int port = RestAssured.port; // The server probes a persistent instance.
    for (boolean enabled : List.of(true, false, true)) {
      var instance =
          Map.of("ip", "127.0.0.1", "port", port, "enabled", enabled, "ephemeral", ephemeral);
      client.request(
          "Instance",
          Map.of("serviceName", "cart", "type", "registerInstance", "instance", instance));
    }
    assertEquals(List.of("false", "true"), NacosHttpTest.auditedEnabled(namespace));
    var instance = Map.of("ip", "127.0.0.1", "port", port, "ephemeral", ephemeral);
    client.request(
        "Instance",
        Map.of("serviceName", "cart", "type", "deregisterInstance", "instance", instance));
  }

  @Test
  void pushesACanaryAndItsAbort() {
    Http.put(namespace, "app.txt", "v1");
    String rollout = Http.API + "/namespaces/" + namespace + "/rollouts/app.txt";
    assertEquals(0, listen("v1").size());
    given().body("v2").put(rollout + "?clients=test").then().statusCode(201);
    client.acknowledge(client.nextPush().orElseThrow());
    assertEquals(1, listen("v1").size());
    assertEquals(0, listen("v2").size());
    given().delete(rollout).then().statusCode(200);
    assertEquals("app.txt", client.nextPush().orElseThrow().get("dataId").asText());
    assertEquals(0, listen("v1").size());
  }

  @Test
  void acceptsTheLargestItemAndRejectsLargerMessages() {
    String content = "x".repeat(RequestLimits.BODY_BYTES_MAX);
    assertEquals(
        0, code(client.request("ConfigPublish", Map.of("dataId", "big", "content", content))));
    assertEquals(
        content, client.request("ConfigQuery", Map.of("dataId", "big")).get("content").asText());
    var tooLarge = assertThrows(StatusRuntimeException.class, () -> client.send(new byte[3 << 20]));
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, tooLarge.getStatus().getCode());
    Await.until("the memory is released", () -> server.reservedBytes() == 0);
  }

  @Test
  void reportsBadRequestsAndKeepsTheConnection() {
    assertEquals(400, code(client.send(new byte[] {18, 100, 1})));
    assertEquals(501, code(client.request("LockOperation", Map.of())));
    assertEquals(400, code(client.request("ConfigQuery", Map.of("dataId", List.of()))));
    assertEquals(
        400,
        code(
            client.request("Instance", Map.of("serviceName", "cart", "type", "registerInstance"))));
    assertEquals(
        400,
        code(
            client.request(
                "ConfigPublish",
                Map.of(
                    "dataId",
                    "a",
                    "content",
                    "b",
                    "additionMap",
                    Map.of("betaIps", "127.0.0.1")))));
    assertEquals(300, code(client.request("ConfigQuery", Map.of("dataId", "a"))));
  }

  @Test
  void aFuzzyWatchRepairsTheKeysOfAClientThatReconnects() {
    register(client, 80);
    String key = namespace + "@@DEFAULT_GROUP@@";
    assertEquals(0, code(fuzzyWatch("*>>*ar*", "WATCH", key + "car")));
    for (String change : List.of("DELETE_SERVICE " + key + "car", "ADD_SERVICE " + key + "cart")) {
      JsonNode push = client.nextPush().orElseThrow();
      assertEquals(
          change, push.get("changedType").asText() + " " + push.get("serviceKey").asText());
      client.acknowledge(push);
    }
  }

  @Test
  void fuzzyWatchesAreValidatedAndLimited() {
    assertEquals(400, code(fuzzyWatch("*", "WATCH")));
    assertEquals(400, code(fuzzyWatch("*>>*", "LISTEN")));
    for (int i = 0; i < 100; i++) {
      assertEquals(0, code(fuzzyWatch("*>>a" + i, "WATCH")));
    }
    assertEquals(50_310, code(fuzzyWatch("*>>b", "WATCH")));
    assertEquals(0, code(fuzzyWatch("*>>a0", "WATCH")));
    assertEquals(0, code(fuzzyWatch("*>>a0", "CANCEL_WATCH")));
    assertEquals(0, code(fuzzyWatch("*>>b", "WATCH")));
  }

  @Test
  void pushStreamsDoNotCountAsSlowHttpRequests() {
    client.request("HealthCheck", Map.of());
    disconnect();
    assertEquals(
        List.of(),
        given()
            .get("/q/metrics")
            .asString()
            .lines()
            .filter(line -> line.contains("requestBiStream"))
            .toList());
  }

  /** Runs the connection's timer ticks for slightly longer than the given time. */
  private void advanceTime(long millis, boolean nodeReady) {
    server.forEachConnection(connection -> {
      for (long elapsed = 0; elapsed <= millis; elapsed += NacosConnection.TICK_MILLIS) {
        connection.tick(nodeReady);
      }
    });
  }

  private JsonNode fuzzyWatch(String pattern, String type, String... received) {
    return client.request(
        "NamingFuzzyWatch",
        Map.of(
            "groupKeyPattern",
            namespace + ">>" + pattern,
            "watchType",
            type,
            "receivedGroupKeys",
            received));
  }

  private JsonNode listen(String content) {
    return client
        .request(
            "ConfigBatchListen",
            Map.of(
                "configListenContexts",
                List.of(
                    Map.of(
                        "tenant",
                        namespace,
                        "dataId",
                        "app.txt",
                        "md5",
                        ContentHashService.md5(content)))))
        .get("changedConfigs");
  }

  private static void register(NacosTestClient client, Integer... ports) {
    var instances = Stream.of(ports).map(port -> Map.of("ip", "127.0.0.1", "port", port)).toList();
    JsonNode response =
        client.request("BatchInstance", Map.of("serviceName", "cart", "instances", instances));
    assertEquals(0, code(response), response::toString);
  }

  private static int code(JsonNode response) {
    return response.get("errorCode").asInt();
  }

  private NacosTestClient newClient() {
    return new NacosTestClient(namespace, "", "test");
  }

  private JsonPath drainStatus() {
    return given().urlEncodingEnabled(false).get(instanceUrl() + "/drain").jsonPath();
  }

  private List<String> ids() {
    return given().get(instancesUrl()).jsonPath().getList("instances.id");
  }

  private String instanceUrl() {
    return instancesUrl() + "/" + ID;
  }

  private String instancesUrl() {
    return Http.API + "/namespaces/" + namespace + "/services/cart/instances";
  }
}
