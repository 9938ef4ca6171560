package dev.muster.protocol.contract;

import static io.restassured.RestAssured.given;

import dev.muster.store.leader.MemoryHeartbeats;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that every HTTP protocol returns a retryable error if the leader does not record a lease
 * renewal.
 */
@QuarkusTest
class UnconfirmedRenewalTest {
  @Inject MemoryHeartbeats heartbeats;

  private final String namespace = "renewals-" + UUID.randomUUID();
  private final String rest = "/api/v1/namespaces/" + namespace;
  private final String root = "/ns/" + namespace;

  @BeforeEach
  void createNamespace() {
    given().put(rest).then().statusCode(201);
  }

  @AfterEach
  void heal() {
    heartbeats.partition(false);
  }

  @Test
  void rest() {
    String instance = rest + "/services/cart/instances/a";
    String body = "{'address':'10.0.0.1','port':80}";
    send("PUT", instance, body).statusCode(201);
    assertRetryable("PUT", instance + "/lease", "");
    assertRetryable("PUT", instance, body);
  }

  @Test
  void eureka() {
    String instance = "{'instanceId':'a','app':'CART','hostName':'h','ipAddr':'10.0.0.1',";
    instance += "'status':'UP','port':{'$':80},'dataCenterInfo':{'name':'MyOwn'}}";
    send("POST", root + "/eureka/apps/CART", "{'instance':" + instance + "}").statusCode(204);
    assertRetryable("PUT", root + "/eureka/apps/CART/a", "");
  }

  @Test
  void consul() {
    String service = "{'Name':'cart','Port':80,'Check':{'TTL':'30s','Status':'passing'}}";
    send("PUT", root + "/v1/agent/service/register", service).statusCode(200);
    assertRetryable("PUT", root + "/v1/agent/check/pass/service:cart", "");
    String session = send("PUT", root + "/v1/session/create", "{'TTL':'30s'}").extract().path("ID");
    assertRetryable("PUT", root + "/v1/session/renew/" + session, "");
  }

  @Test
  void nacos() {
    String instance = "?serviceName=cart&ip=10.0.0.1&port=80&namespaceId=" + namespace;
    send("POST", "/nacos/v1/ns/instance" + instance, "").statusCode(200);
    assertRetryable("PUT", "/nacos/v1/ns/instance/beat" + instance, "");
  }

  private void assertRetryable(String method, String path, String body) {
    heartbeats.partition(true);
    send(method, path, body)
        .statusCode(path.contains("/v1/agent") || path.contains("/v1/session/") ? 500 : 503);
    heartbeats.partition(false);
    send(method, path, body).statusCode(200);
  }

  private static ValidatableResponse send(String method, String path, String body) {
    var request = given().urlEncodingEnabled(false);
    if (!body.isEmpty()) {
      request.contentType("application/json").body(body.replace('\'', '"'));
    }
    return request.request(method, path).then();
  }
}
