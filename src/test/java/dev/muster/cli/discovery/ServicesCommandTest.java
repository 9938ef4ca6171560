package dev.muster.cli.discovery;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.history.HistoryRecorder;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** A service's history and outage, from the leader's recorder to the command line. */
@QuarkusTest
class ServicesCommandTest extends CliFixture {
  private static final List<String> DOWN =
      List.of("No instance of 'cart' is serving in this region now.");

  @Inject LocalStore store;

  private JobRunner recorder;
  private long termMillis;

  /** The test server runs no leader tasks. */
  @BeforeEach
  void startRecorder() {
    commit(new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty()));
    recorder =
        new JobRunner(
            store,
            Runnable::run,
            leadership -> new HistoryRecorder(leadership, store.clock(), session -> true));
    recorder.begin(new LeaderTerm(store.local().revision()));
    record();
  }

  @AfterEach
  void deleteRecords() {
    commit(
        new Change.DeleteSubtree(ServiceRecord.ALL),
        new Change.Delete(Actor.PATH),
        new Change.Delete(LeaderTerm.PATH));
  }

  @Test
  void theHistorySaysWhyAnInstanceHasGoneAfterItsServiceHas() {
    register("cart-1");
    register("cart-2");
    record();
    ok("drain", "cart", "cart-1", "--wait", "0");
    given().delete(api("/services/cart/instances/cart-1")).then().statusCode(200);
    given().delete(api("/services/cart/instances/cart-2")).then().statusCode(200);
    record();

    assertContains("0 of 0 expected", ok("services", "cart", "--history").out());
    assertContains("Stopped serving: drained", ok("services", "cart", "cart-1").out());
    String second = ok("services", "cart", "cart-2").out();
    assertContains("Removed: deregistered", second);
    assertFalse(second.contains("drained"), second);
  }

  @Test
  void aServiceWhoseLastInstanceCrashedIsListedUntilItIsDismissed() {
    register("cart-1");
    record();
    var instance = store.local().tree().find(new InstanceKey(namespace, "cart", "cart-1").path());
    long session = ((NodeLifetime.Ephemeral) instance.stat().lifetime()).session();
    store.submitFromOtherNode(new Command.CloseSessions(List.of(), List.of(session)));
    record();
    Await.until("the service has ended", () -> problems("kind").equals(List.of("service-ended")));
    assertContains("is down: 0 of 1 expected", ok("services", "cart", "--history").out());
    assertContains("cart 0 0 0 - - 1 down", listServices());
    assertEquals(List.of("none"), problems("harm"));
    given().get(api("/services/cart/instances?health=passing&form=compact")).then().statusCode(200);
    assertEquals(List.of("critical"), problems("severity"));
    given()
        .header("Muster-Client", "till")
        .header("If-None-Match", "\"1\"")
        .header("Prefer", "wait=1")
        .get(api("/services/cart/instances"))
        .then()
        .statusCode(200);
    assertEquals(List.of("now"), problems("harm"));

    ok("services", "cart", "--dismiss");
    Await.until("the problem has gone", () -> problems("kind").isEmpty());
    assertContains("0 of 0 expected", ok("services", "cart", "--history").out());
    assertContains("need the name of a service", exits(1, "services", "--dismiss").err());
  }

  @Test
  void anInstanceThatNoNodeCanCheckIsMarkedAndIsAProblem() throws IOException {
    register("cart-1");
    record();
    assertFalse(ok("services", "cart").out().contains("unchecked"));
    var key = new InstanceKey(namespace, "cart", "cart-1");
    String output = InstanceStatus.CANNOT_CHECK + "not allowed";
    updateStatus(key, status -> status.withComponentOutput("check:web", output, 0));

    assertContains("passing (unchecked)", ok("services", "cart").out());
    assertEquals(
        "not allowed", ok("services", "cart", "--json").json().at("/0/unchecked").asText());
    assertEquals(List.of("instances-unchecked"), problems("kind"));
    given().delete(api("/services/cart/instances/cart-1")).then().statusCode(200);
  }

  @Test
  void maintenanceIsNotCalledDrained() {
    register("cart-1");
    record();
    var key = new InstanceKey(namespace, "cart", "cart-1");
    updateStatus(key, status -> status.withMaintenance("new disk"));

    assertContains("DRAINED MAINTENANCE MISSING STATUS cart 1 0 0 - 1 - down", listServices());
    assertContains("out (maintenance)", ok("services", "cart").out());
    assertContains("in maintenance", problems("summary").toString());
    assertContains("\"drained\"", ok("services", "--json").out());

    updateStatus(key, status -> status.withMaintenance(null).withDraining(0L));
    assertContains("cart 1 0 0 1 - - down", listServices());
    given().delete(api("/services/cart/instances/cart-1")).then().statusCode(200);
  }

  @Test
  void aCancelledDrainSaysWhetherTheInstanceGetsTraffic() {
    register("cart-1");
    record();
    ok("drain", "cart", "cart-1", "--wait", "0");
    assertContains("back in traffic", ok("drain", "cart", "cart-1", "--cancel").out());

    ok("drain", "cart", "cart-1", "--wait", "0");
    given()
        .contentType("application/json")
        .body(Map.of("status", "fail"))
        .put(api("/services/cart/instances/cart-1/lease"))
        .then()
        .statusCode(200);
    assertContains("no traffic: critical", ok("drain", "cart", "cart-1", "--cancel").out());
    given().delete(api("/services/cart/instances/cart-1")).then().statusCode(200);
  }

  @Test
  void aWriteThatLeavesAServiceWithoutTrafficWarns() {
    register("cart-1");
    register("cart-2");
    assertNull(warnings(given().put(api("/services/cart/instances/cart-1/drain"))));
    assertEquals(DOWN, warnings(given().put(api("/services/cart/instances/cart-2/drain"))));

    ok("drain", "cart", "cart-1", "--cancel");
    assertEquals(DOWN, warnings(setWeight(0)));
    assertNull(warnings(setWeight(5)));
    assertNull(warnings(given().delete(api("/services/cart/instances/cart-2"))));
    assertEquals(DOWN, warnings(given().delete(api("/services/cart/instances/cart-1"))));
  }

  private void register(String id) {
    given()
        .contentType("application/json")
        .body(Map.of("address", "10.0.0.1", "port", 80, "version", "1"))
        .put(api("/services/cart/instances/" + id))
        .then()
        .statusCode(201);
  }

  private void updateStatus(InstanceKey key, UnaryOperator<InstanceStatus> change) {
    long createdRevision = store.local().tree().find(key.path()).stat().createdRevision();
    new InstanceStatusWriter(store, () -> 0).update(key, createdRevision, change).join();
  }

  private String listServices() {
    return ok("services").out().replaceAll("\\s+", " ");
  }

  private Response setWeight(int weight) {
    return given()
        .contentType("application/json")
        .body(Map.of("weights", List.of(Map.of("where", "version=1", "weight", weight))))
        .put(api("/services/cart/weights"));
  }

  private static List<String> warnings(Response response) {
    return response.then().statusCode(200).extract().path("warnings");
  }

  /** Lets the recorder write its next batch. */
  private void record() {
    long before = store.local().tree().subtreeRevision(ServiceRecord.ALL);
    Await.until(
        "a batch is stored",
        () -> {
          termMillis += 1_000;
          recorder.tick(termMillis);
          return store.local().tree().subtreeRevision(ServiceRecord.ALL) > before;
        });
  }

  private void commit(Change... changes) {
    store.submitFromOtherNode(new Command.Transact(List.of(), List.of(changes)));
  }

  private List<String> problems(String field) {
    return given()
        .get("/api/v1/problems")
        .path(
            "problems.findAll { it.namespace == '%s' && it.scope == 'service' }.%s"
                .formatted(namespace, field));
  }
}
