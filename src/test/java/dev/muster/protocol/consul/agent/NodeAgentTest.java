package dev.muster.protocol.consul.agent;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.access.identity.Identity;
import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.agent.NodeView;
import dev.muster.compat.consul.agent.ServiceDefinition;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.protocol.rest.Http;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests registrations whose view of the node misses a write, as on a lagging follower. */
@QuarkusTest
class NodeAgentTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String NODE = "127.0.0.1";
  private static final String CATALOG = "{'Node':'127.0.0.1','Address':'127.0.0.1'";

  @Inject NodeAgent.Factory agents;
  @Inject Policy policy;
  @Inject ReplicatedStore store;
  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  @AfterEach
  void deleteNamespace() {
    put("catalog/deregister", CATALOG + "}");
    given().delete(Http.API + "/namespaces/" + namespace + "?force=true");
  }

  @Test
  void replacesStandaloneChecksThatItsViewMissed() {
    NodeView stale = view();
    put(
        "agent/service/register",
        "{'Name':'web','Checks':[{'CheckID':'a','TTL':'5m'},{'CheckID':'b','TTL':'6m'}]}");
    assertEquals(1, view().recordCount());

    registerWithoutChecks(stale);

    assertEquals(0, view().recordCount());
  }

  @Test
  void appliesNodeChecksThatItsViewMissed() {
    put("catalog/register", CATALOG + "}");
    NodeView stale = view();
    put("catalog/register", CATALOG + ",'Check':{'CheckID':'disk','Status':'critical'}}");

    registerWithoutChecks(stale);

    var key = view().services().get(0).key();
    var instance = Objects.requireNonNull(store.local().tree().find(key.path()));
    assertEquals(Health.CRITICAL, InstanceStatus.health(instance));
  }

  @Test
  void restoresANodeAddressThatChangedAfterItsView() {
    put("catalog/register", CATALOG + "}");
    NodeView stale = view();
    put("catalog/register", "{'Node':'127.0.0.1','Address':'127.0.0.2'}");

    addService(stale);

    assertEquals(NODE, view().soleRecord().orElseThrow().nodeAddress());
    assertEquals(1, view().services().size());
  }

  @Test
  void restoresANodeThatWasRemovedAfterItsView() {
    put("catalog/register", CATALOG + "}");
    NodeView stale = view();
    put("catalog/deregister", CATALOG + "}");

    addService(stale);

    assertEquals(1, view().recordCount());
    assertEquals(1, view().services().size());
  }

  private void addService(NodeView before) {
    String json = (CATALOG + ",'Service':{'Service':'web'}}").replace('\'', '"');
    var body = GoJson.decode(json.getBytes(UTF_8), CatalogWriteRoutes.Register.class);
    CatalogWriteRoutes.addService(agent(), before, Objects.requireNonNull(body.service()), body)
        .await()
        .atMost(TIMEOUT);
  }

  private void registerWithoutChecks(NodeView before) {
    var web = GoJson.decode("{\"Name\":\"web\"}".getBytes(UTF_8), ServiceDefinition.class);
    var checks = new CheckBatch(Map.of(), false, true);
    agent()
        .register(Uni.createFrom().item(before), web, NODE, extras -> {}, checks)
        .await()
        .atMost(TIMEOUT);
  }

  private NodeView view() {
    return agent().reader().view("web").await().atMost(TIMEOUT);
  }

  private NodeAgent agent() {
    Call call = new Call(policy, Caller.unauthenticated(NODE, ""));
    return new NodeAgent(agents, call.authenticate(() -> Identity.ANYONE), namespace, NODE);
  }

  private void put(String endpoint, String body) {
    given()
        .body(body.replace('\'', '"'))
        .put("/ns/" + namespace + "/v1/" + endpoint)
        .then()
        .statusCode(200);
  }
}
