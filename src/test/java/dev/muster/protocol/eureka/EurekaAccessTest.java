package dev.muster.protocol.eureka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.audit.AuditLog;
import dev.muster.audit.DenialBudget;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(TokensOnly.class)
class EurekaAccessTest {
  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject AuditLog auditLog;
  private EurekaApi admin;

  @BeforeEach
  void createNamespace() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = new EurekaApi("eureka-" + UUID.randomUUID(), Files.readString(file).trim());
    Await.until(
        "the admin token is valid",
        () ->
            Http.getAsync(Http.API + "/access/me", "Authorization", "Bearer " + admin.token())
                    .join()
                    .statusCode()
                == 200);
    admin.api("PUT", "/namespaces/" + admin.namespace(), "{}");
  }

  @AfterEach
  void resetDenialBudget() {
    DenialBudget.reset(auditLog);
  }

  @Test
  void permissionsOnOneServiceSuffice() {
    EurekaApi provider = clientWithPermission("register");
    provider.register("a", "");
    provider.send(200, "PUT", "apps/CART/a", "");
    provider.send(403, "PUT", "apps/PAY/a", "");
    EurekaApi consumer = clientWithPermission("read");
    assertEquals(
        List.of("a"), consumer.get("apps/CART").getList("application.instance.instanceId"));
    consumer.send(403, "PUT", "apps/CART/a/status?value=DOWN", "");
    for (String path : List.of("apps", "apps/delta", "vips/cart", "instances/a")) {
      admin.get(path); // A cached response must not bypass authorization.
      consumer.send(403, "GET", path, "");
    }
    new EurekaApi(admin.namespace(), "").send(401, "GET", "apps", "");
  }

  @Test
  void probesReplaceTheLeaseOfAClientWithoutHeartbeats() {
    String noHeartbeatFields =
        "'healthCheckUrl':'/q/health/live','leaseInfo':{'renewalIntervalInSecs':10000,'durationInSecs':10000}";
    admin.register("a", noHeartbeatFields + ",'port':" + RestAssured.port);
    JsonPath stored = admin.rest("GET", "cart/instances/a", "");
    assertEquals(List.of("/q/health/live"), stored.getList("checks.path"));
    assertNull(stored.get("session"));
    assertEquals("UP", admin.instance("a").getString("status"));
    admin.send(200, "PUT", "apps/CART/a", "");
    admin.send(200, "DELETE", "apps/CART/a", "");
  }

  private EurekaApi clientWithPermission(String verb) {
    String name = admin.namespace() + "-" + verb;
    admin.api(
        "PUT",
        "/access/roles/" + name,
        "{'grants':[{'verbs':['%s'],'on':'/namespaces/%s/services/cart'}]}"
            .formatted(verb, admin.namespace()));
    return new EurekaApi(
        admin.namespace(),
        admin
            .api("POST", "/access/tokens", "{'name':'%s','roles':['%s']}".formatted(name, name))
            .getString("token"));
  }
}
