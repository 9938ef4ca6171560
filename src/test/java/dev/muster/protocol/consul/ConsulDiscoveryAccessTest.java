package dev.muster.protocol.consul;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.audit.AuditLog;
import dev.muster.audit.DenialBudget;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(TokensOnly.class)
class ConsulDiscoveryAccessTest {
  private final String namespace = "consul-" + UUID.randomUUID().toString().substring(0, 8);
  private final String base = "/ns/" + namespace + "/v1/";

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject AuditLog auditLog;

  private String admin;

  @BeforeEach
  void registerServices() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    send(201, admin, "PUT", Http.API + "/namespaces/" + namespace, "");
    register(200, admin, "web");
    register(200, admin, "db");
  }

  @AfterEach
  void resetDenialBudget() {
    DenialBudget.reset(auditLog);
  }

  @Test
  void listsShowOnlyReadableServices() {
    String reader = tokenForWeb("read");
    for (String list : List.of("catalog/services", "agent/services")) {
      assertEquals(Set.of("db", "web"), keys(admin, list));
      assertEquals(Set.of("web"), keys(reader, list));
    }
    send(403, reader, "GET", base + "health/service/db", "");
    send(403, reader, "PUT", base + "agent/check/pass/service:web", "");
    send(403, reader, "PUT", base + "agent/service/deregister/web", "");
  }

  @Test
  void registerPermissionCoversOnlyItsService() {
    String provider = tokenForWeb("register");
    register(200, provider, "web");
    register(403, provider, "db");
    send(200, provider, "PUT", base + "agent/check/pass/service:web", "");
    send(404, provider, "PUT", base + "agent/check/pass/service:db", "");
    send(403, provider, "PUT", base + "agent/maintenance?enable=true", "");
    send(200, provider, "PUT", base + "catalog/deregister", "{'Node':'127.0.0.1'}");
    assertEquals(Set.of("db"), keys(admin, "catalog/services"));
  }

  private Set<Object> keys(String token, String list) {
    return send(200, token, "GET", base + list, "").getMap("").keySet();
  }

  private void register(int status, String token, String name) {
    send(
        status,
        token,
        "PUT",
        base + "agent/service/register",
        "{'Name':'" + name + "','Check':{'TTL':'5m'}}");
  }

  private String tokenForWeb(String verb) {
    send(
        201,
        admin,
        "PUT",
        Http.API + "/access/roles/" + namespace,
        "{'grants':[{'verbs':['%s'],'on':'/namespaces/%s/services/web'}]}"
            .formatted(verb, namespace));
    return send(
            201,
            admin,
            "POST",
            Http.API + "/access/tokens",
            "{'name':'%s','roles':['%<s']}".formatted(namespace))
        .getString("token");
  }

  private static JsonPath send(int status, String token, String method, String path, String body) {
    var response =
        Http.sendAsync(
                method,
                path,
                body.replace('\'', '"'),
                "Authorization",
                "Bearer " + token,
                "Content-Type",
                "application/json")
            .join();
    assertEquals(status, response.statusCode(), response.body());
    return JsonPath.from(response.body());
  }
}
