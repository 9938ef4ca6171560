package dev.muster.cluster;

import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three nodes of the last release, with access control and that release's Java clients.
 * Meanwhile a change of cart is in a canary step, one of desk is in a retest, one of till is in its
 * bake time, one of pool has restarted the first of three processes, and gate gets a change after
 * each node. Health checks keep healthy targets in traffic, and take dead ones out after each node.
 */
@Tag("upgrade")
class ReleasedClientsIT {
  private static final Path LOGS = Path.of("target", "cluster-logs", "ReleasedClientsIT");
  private static final String ADMIN_TOKEN = "muster_admin_" + "0123456789".repeat(4);
  private static final String NS = "/api/v1/namespaces/shop";
  private static final int CLIENTS = ReleasedApplication.IDS.size();
  private static final String ALL_PASSING = nCopies(CLIENTS, "PASSING").toString();

  /** The values that an application's clients have seen while one of them is the canary. */
  private static final List<List<String>> IN_CANARY =
      List.of(List.of("old"), List.of("old"), List.of("old", "new (canary)"));

  private static final List<List<String>> WITHDRAWN =
      List.of(List.of("old"), List.of("old"), List.of("old", "new (canary)", "old"));

  private static final List<List<String>> RETESTED =
      List.of(
          List.of("old"),
          List.of("old"),
          List.of("old", "new (canary)", "old", "new (canary)", "old"));

  private static final List<List<String>> PUBLISHED =
      List.of(List.of("old", "new"), List.of("old", "new"), List.of("old", "new (canary)", "new"));

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));
  private final List<ReleasedApplication> applications = new ArrayList<>();

  private MusterCluster cluster;
  private URI api;
  private UpgradedRestarts restarts;
  private CheckedTargets healthy;

  @BeforeEach
  void startRelease(@TempDir Path data) throws IOException {
    cluster = new MusterCluster(3, data, LOGS);
    for (MusterProcess node : cluster.nodes()) {
      node.set("muster.access.tokens-on-loopback", "true")
          .set("muster.access.first-token", ADMIN_TOKEN)
          .setUri(URI.create("http://" + ADMIN_TOKEN + "@127.0.0.1:" + node.httpPort()));
      CheckedTargets.configure(node);
    }
    RollingUpgrade.startRelease(cluster);
    api = cluster.uris().get(0);
    client.put(api, NS, null).expect(201);
  }

  @AfterEach
  void stop() {
    applications.forEach(ReleasedApplication::close);
    if (restarts != null) {
      restarts.close();
    }
    if (healthy != null) {
      healthy.kill();
    }
    cluster.close();
  }

  @Test
  void leasesChecksACanaryARetestABakeTimeAndRestartsSurviveTheUpgrade() throws IOException {
    restarts = new UpgradedRestarts(prepare("pool"), LOGS);
    ReleasedApplication cart = start("cart");
    ReleasedApplication till = start("till");
    ReleasedApplication gate = start("gate");
    ReleasedApplication desk = start("desk");
    List<String> sessions = sessions();
    healthy = new CheckedTargets(api, "healthy");
    List<String> checked = awaitAllPassing(healthy);
    restarts.begin(api);
    client.put(api, NS + "/rollouts/cart.yaml?steps=10:1h,100", "value: new").expect(201);
    client.put(api, NS + "/rollouts/till.yaml?steps=10:1s,100&bake=1h", "value: new").expect(201);
    await("cart has a canary", () -> assertEquals(IN_CANARY, cart.values()));
    awaitApplied(till, "new");
    startRetest(desk);

    List<MusterProcess> order = RollingUpgrade.order(cluster);
    for (MusterProcess node : order) {
      node.stop();
      node.build(MusterProcess.jar()).start().awaitReady();
      RollingUpgrade.awaitUpgraded(cluster, order, node);
      api = node.uri();
      if (node.equals(order.get(0))) {
        leadWithBothVersions(node, order.get(1));
      }
      change(gate, "after-" + node.name());
      assertEquals(IN_CANARY, cart.values());
      assertEquals(PUBLISHED, till.values());
      assertEquals(WITHDRAWN, desk.values());
      assertEquals("rolling-out", newestChange(desk).path("outcome").asText());
      assertEquals("rolling-out", newestChange(cart).path("outcome").asText());
      assertEquals("baking", newestChange(till).at("/bake/state").asText());
      restarts.assertOneExitIsPending(api);
      assertDeadTargetsLeave("dead-after-" + node.name());
      assertEquals(checked, healthy.passing(), "a healthy target has changed its health");
    }

    desk.allowRecovery();
    assertAlwaysPassing(till);
    assertBakeTimeRollsBack(till);
    assertCanaryFinishes(cart);
    restarts.resume(api);
    assertRetestHalts(desk);
    restarts.assertFinishAndRollBack(api);
    for (ReleasedApplication application : applications) {
      change(application, "later");
    }
    // The retest has taken longer than a lease, so the upgraded nodes have renewed every lease.
    assertAlwaysPassing(cart);
    assertAlwaysPassing(gate);
    assertEquals(sessions, sessions(), "a client has had to register again");
    assertEquals(checked, healthy.passing(), "a healthy target has changed its health");
    assertEquals(CLIENTS, get("/services/cart/history").required("expected").asInt());
    assertEquals(1, cluster.digests().size(), "the replicas differ");
  }

  /** Lets each version continue from the other's records, which elections would leave to chance. */
  private void leadWithBothVersions(MusterProcess upgraded, MusterProcess released)
      throws IOException {
    RollingUpgrade.transferLeadership(cluster, upgraded);
    restarts.awaitHoldForSuccessor(upgraded.uri());
    RollingUpgrade.transferLeadership(cluster, released);
    restarts.awaitHoldForSuccessor(upgraded.uri());
  }

  /** The nodes share the checks, so an upgraded one also asks a released one to confirm. */
  private void assertDeadTargetsLeave(String service) throws IOException {
    try (var targets = new CheckedTargets(api, service)) {
      awaitAllPassing(targets);
      targets.kill();
      await("the dead targets leave traffic", () -> assertEquals(List.of(), targets.passing()));
    }
  }

  /** Returns the instances' revisions. */
  private static List<String> awaitAllPassing(CheckedTargets targets) throws IOException {
    await(
        "the checks pass", () -> assertEquals(CheckedTargets.INSTANCES, targets.passing().size()));
    return targets.passing();
  }

  /** Lets a canary fail and lose its change. The retest then waits ten minutes for a recovery. */
  private void startRetest(ReleasedApplication application) throws IOException {
    application.preventRecovery();
    String rollout = NS + "/rollouts/" + application.name() + ".yaml";
    long revision =
        client.put(api, rollout + "?steps=10:1h,100", "value: new").expect(201).revision();
    // The release replaces a canary that fails before its delivery is recorded.
    String reports = "/reports/" + application.name() + ".yaml?revision=" + revision;
    await("the canary has the change", () -> assertEquals(1, get(reports).path("reports").size()));
    application.failWith("new");
    await("the canary loses its change", () -> assertEquals(WITHDRAWN, application.values()));
  }

  /** Waits until the recovered canary has failed again, which halts the rollout. */
  private void assertRetestHalts(ReleasedApplication application) throws IOException {
    Await.that("the retest ends")
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() -> assertEquals(RETESTED, application.values()));
    await(
        "the rollout halts",
        () -> assertEquals("halted", newestChange(application).path("outcome").asText()));
    String why = get("/rollouts/" + application.name() + ".yaml").at("/rollout/why").asText();
    assertTrue(why.contains("unhealthy both times"), why);
  }

  /** Lets the baking value fail. One client retests it, and then all get the old value back. */
  private void assertBakeTimeRollsBack(ReleasedApplication application) throws IOException {
    application.failWith("new");
    awaitApplied(application, "old");
    JsonNode timeline = get("/changes?app=" + application.name());
    assertEquals("rolled-back", timeline.at("/changes/1/bake/state").asText(), timeline::toString);
    awaitPassing(application);
    for (List<String> seen : application.instanceLists()) {
      assertTrue(
          seen.contains(nCopies(CLIENTS, "CRITICAL").toString()),
          "a watch has missed the failure: " + seen);
    }
  }

  /**
   * Shortens the step, whose hour outlasts the upgrade on any machine. The leader then publishes
   * the change, which needs the canary's report.
   */
  private void assertCanaryFinishes(ReleasedApplication application) throws IOException {
    assertEquals(IN_CANARY, application.values());
    String rollout = NS + "/rollouts/" + application.name() + ".yaml";
    client.send(api, "POST", rollout + "?steps=10:2s,100", null).expect(200);
    awaitApplied(application, "new");
    assertEquals(PUBLISHED, application.values());
    assertEquals("published", newestChange(application).path("outcome").asText());
  }

  /** Checks that no client has seen an instance fail or leave since all of them registered. */
  private static void assertAlwaysPassing(ReleasedApplication application) throws IOException {
    for (List<String> seen : application.instanceLists()) {
      assertEquals(
          List.of(ALL_PASSING),
          seen.subList(seen.indexOf(ALL_PASSING), seen.size()),
          application.name());
    }
  }

  /** Creates an application's configuration and token. */
  private ReleasedProgram prepare(String name) throws IOException {
    client.put(api, NS + "/configs/" + name + ".yaml", "value: old").expect(201);
    return new ReleasedProgram(cluster, "shop", name, createToken(name));
  }

  private ReleasedApplication start(String name) throws IOException {
    var application = new ReleasedApplication(prepare(name), LOGS);
    applications.add(application);
    awaitApplied(application, "old");
    awaitPassing(application);
    return application;
  }

  /** Returns a token that may read the namespace and register one service. Every node knows it. */
  private String createToken(String name) throws IOException {
    var grants =
        List.of(
            Map.of("verbs", List.of("read"), "on", "/namespaces/shop"),
            Map.of("verbs", List.of("register"), "on", "/namespaces/shop/services/" + name));
    client.putJson(api, "/api/v1/access/roles/" + name, Map.of("grants", grants)).expect(200, 201);
    String body = "{\"name\": \"%s\", \"roles\": [\"%s\"]}".formatted(name, name);
    JsonNode created =
        client
            .send(api, "POST", "/api/v1/access/tokens", body, "Content-Type", "application/json")
            .expect(201)
            .json();
    assertEquals(1, cluster.digests().size(), "the replicas differ");
    return created.required("token").asText();
  }

  private void change(ReleasedApplication application, String value) throws IOException {
    client.put(api, NS + "/configs/" + application.name() + ".yaml", "value: " + value).expect(200);
    awaitApplied(application, value);
  }

  /** Waits until every client runs the published value, and the server shows their reports. */
  private void awaitApplied(ReleasedApplication application, String value) {
    String name = application.name();
    await(
        name + " applies " + value,
        () -> {
          assertEndWith(value, application.values());
          long revision = client.get(api, NS + "/configs/" + name + ".yaml").modifiedRevision();
          JsonNode reports = get("/reports/" + name + ".yaml?revision=" + revision);
          List<String> results =
              reports.path("reports").valueStream().map(at -> at.path("result").asText()).toList();
          assertEquals(nCopies(CLIENTS, "applied"), results, reports::toString);
          JsonNode status = get("/applications/" + name);
          assertEquals(CLIENTS, status.at("/counts/current").asInt(), status::toString);
        });
  }

  private static void awaitPassing(ReleasedApplication application) {
    await(
        application.name() + " is healthy",
        () -> assertEndWith(ALL_PASSING, application.instanceLists()));
  }

  private static void assertEndWith(String expected, List<List<String>> histories) {
    for (List<String> seen : histories) {
      assertEquals(
          expected, seen.isEmpty() ? null : seen.get(seen.size() - 1), histories::toString);
    }
  }

  private static void await(String description, ThrowingRunnable assertion) {
    Await.that(description).pollInterval(Duration.ofMillis(100)).untilAsserted(assertion);
  }

  /** Returns the session of every instance. An instance that registers again gets a new one. */
  private List<String> sessions() throws IOException {
    List<String> sessions = new ArrayList<>();
    for (ReleasedApplication application : applications) {
      for (String id : ReleasedApplication.IDS) {
        JsonNode instance = get("/services/" + application.name() + "/instances/" + id);
        sessions.add(instance.required("session").asText());
      }
    }
    return sessions;
  }

  private JsonNode newestChange(ReleasedApplication application) throws IOException {
    return get("/changes?app=" + application.name()).at("/changes/0");
  }

  private JsonNode get(String path) throws IOException {
    return client.get(api, NS + path).expect(200).json();
  }
}
