package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Registration.State;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.concurrent.Timer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests instance fields, server-reported status, health reports and selections. */
@Timeout(60)
class InstanceTest extends ClientFixture {
  private static final Instance CART =
      Instance.of("cart-1", "10.0.0.1", 8080)
          .withPort("grpc", 9090, "grpc")
          .withPort("admin", 9091, "")
          .withZone("eu-1a")
          .withRegion("eu-1")
          .withVersion("2.1 \"beta\"")
          .withGrace(Duration.ofSeconds(60));

  private static FakeServer.Response leaseResponse(int status) {
    return FakeServer.json(status, 12, "{\"session\":\"7b\"}").with("Muster-Lease-Seconds", "15");
  }

  private static FakeServer.Response heldBack() {
    return FakeServer.json(200, 12, "{\"session\":\"7b\",\"heldBackSeconds\":60}")
        .with("Muster-Lease-Seconds", "15");
  }

  private Registration register(int status) {
    server.enqueue(leaseResponse(status));
    return client.register("cart", CART);
  }

  /** Advances to the next heartbeat: a third of 15 s, minus half of the jitter. */
  private void advanceToNextHeartbeat() throws InterruptedException {
    advanceToTask(4_750);
  }

  private void advanceToTask(long millis) throws InterruptedException {
    Await.until("a heartbeat is due in " + millis, () -> timer.delays().contains(millis));
    timer.advanceScheduled(millis);
  }

  private static String list(String instance) {
    return "{\"service\":\"cart\",\"instances\":[" + instance + "]}";
  }

  private Instance read(String instance) {
    server.enqueue(FakeServer.json(200, 12, list(instance)));
    return client.instances("cart").instances().get(0);
  }

  @Test
  void roundTripsAllFields() {
    register(201);
    String body = server.requests().get(0).body();
    assertEquals(
        "{\"address\":\"10.0.0.1\",\"port\":8080,\"ports\":[{\"name\":\"grpc\",\"port\":9090,"
            + "\"protocol\":\"grpc\"},{\"name\":\"admin\",\"port\":9091}],\"weight\":1,"
            + "\"zone\":\"eu-1a\",\"region\":\"eu-1\",\"version\":\"2.1 \\\"beta\\\"\","
            + "\"ttlSeconds\":15,\"graceSeconds\":60,\"tags\":[],\"metadata\":{}}",
        body);
    assertEquals(CART, read("{\"id\":\"cart-1\",\"health\":\"passing\"," + body.substring(1)));
  }

  @Test
  void portsHaveNames() {
    assertEquals(OptionalInt.of(9091), CART.port("admin"));
    assertEquals(OptionalInt.empty(), CART.port("https"));
  }

  private static String instanceJson(String statusFields) {
    return "{\"id\":\"a\"," + statusFields + "\"address\":\"10.0.0.1\",\"port\":8080}";
  }

  @Test
  void decodesServerReportedStatus() {
    Instance plain = Instance.of("a", "10.0.0.1", 8080).withTtl(Duration.ZERO);
    Instance protectedInstance =
        read(
            instanceJson(
                "\"health\":\"critical\",\"kept\":true,\"draining\":true,"
                    + "\"drainingSinceMillis\":1788000000000,\"maintenance\":\"new disk\","));
    assertEquals(
        new Standing(Health.CRITICAL, true, true, "new disk"), protectedInstance.standing());
    assertEquals(plain, protectedInstance.withoutStanding());
    assertEquals(Health.WARNING, read(instanceJson("\"health\":\"warning\",")).standing().health());
  }

  @Test
  void missingHealthMeansPassing() {
    assertEquals(Standing.PASSING, read(instanceJson("")).standing());
  }

  @Test
  void unknownHealthMeansCritical() {
    assertEquals(Health.CRITICAL, read(instanceJson("\"health\":\"fine\",")).standing().health());
  }

  @Test
  void aReportIsSentAtOnceAndOnlyWhenItIsNew() throws Exception {
    Registration registration = register(201);
    server.always(leaseResponse(200));
    registration.report(Health.WARNING, "queue is 80 % full");
    advanceToTask(0);
    assertTrue(server.awaitRequest(1).path().endsWith("/cart-1/lease"));
    assertEquals(
        "{\"status\":\"warn\",\"output\":\"queue is 80 % full\"}", server.awaitRequest(1).body());
    assertEquals("application/json", server.awaitRequest(1).header("Content-Type"));

    Await.until("the heartbeat is acknowledged", () -> timer.delays().contains(4_750L));
    registration.report(Health.WARNING, "queue is 90 % full");
    assertFalse(timer.delays().contains(0L), "an unchanged status needs no early heartbeat");
    advanceToNextHeartbeat();
    assertEquals("", server.awaitRequest(2).body());

    Await.until("the heartbeat is acknowledged", () -> timer.delays().contains(4_750L));
    registration.report(Health.PASSING, "");
    advanceToTask(0);
    assertEquals("{\"status\":\"pass\"}", server.awaitRequest(3).body());
  }

  @Test
  void repeatsReportDuringFlapDamping() throws Exception {
    Registration registration = register(201);
    server.enqueue(
        leaseResponse(200), heldBack(), heldBack(), leaseResponse(200), leaseResponse(200));
    registration.report(Health.CRITICAL, "no database");
    advanceToTask(0);
    Await.until("the heartbeat is acknowledged", () -> timer.delays().contains(4_750L));
    registration.report(Health.PASSING, "");
    advanceToTask(0);
    for (int i = 2; i <= 4; i++) {
      assertEquals("{\"status\":\"pass\"}", server.awaitRequest(i).body(), "beat " + i);
      advanceToNextHeartbeat();
    }
    assertEquals("", server.awaitRequest(5).body());
  }

  @Test
  void reportWaitsForInFlightHeartbeat() throws Exception {
    Registration registration = register(201);
    advanceToNextHeartbeat();
    server.awaitRequest(1);
    registration.report(Health.CRITICAL, "no database");
    assertFalse(timer.delays().contains(0L));
    server.enqueue(leaseResponse(200));
    advanceToTask(0);
    assertEquals("{\"status\":\"fail\",\"output\":\"no database\"}", server.awaitRequest(2).body());
  }

  @Test
  void reportRacingHeartbeatStartsNoSecondLoop() throws Exception {
    Timer uncancellable = // Cancelling a task never succeeds.
        new Timer() {
          @Override
          public long nowMillis() {
            return timer.nowMillis();
          }

          @Override
          public Task after(long delayMillis, Runnable task) {
            timer.after(delayMillis, task);
            return () -> {};
          }
        };
    server.enqueue(leaseResponse(201));
    try (Muster other =
        Muster.builder().server(server.uri()).with(uncancellable, new FixedRandom(0.5)).build()) {
      Registration registration = other.register("cart", CART);
      server.always(leaseResponse(200));
      registration.report(Health.CRITICAL, "no database");
      advanceToTask(0);
      server.awaitRequest(1);
      Await.until(
          "the heartbeat is acknowledged",
          () -> timer.delays().stream().filter(delay -> delay == 4_750).count() == 2);
      timer.advance(4_750); // Runs the cancelled heartbeat and its replacement.
      server.awaitRequest(2);
      Await.until(
          "the heartbeat is acknowledged",
          () -> timer.delays().stream().filter(delay -> delay == 4_750).count() == 1);
      timer.advance(4_750);
      server.awaitRequest(3);
      Await.until("the heartbeat is acknowledged", () -> timer.delays().contains(4_750L));
      assertEquals(4, server.requests().size());
    }
  }

  @Test
  void retriesFailedReport() throws Exception {
    Registration registration = register(201);
    registration.report(Health.CRITICAL, "no database");
    server.enqueue(FakeServer.problem(503, "unavailable", ""), leaseResponse(200));
    advanceToTask(0);
    Await.until(
        "the report is retried",
        () -> {
          timer.advance(100);
          return server.requests().size() > 2;
        });
    assertEquals(server.awaitRequest(1).body(), server.awaitRequest(2).body());
  }

  @Test
  void resendsReportAfterReregistration() throws Exception {
    Registration registration = register(201);
    server.enqueue(
        leaseResponse(200),
        FakeServer.problem(404, "unknown-instance", ""),
        leaseResponse(201),
        leaseResponse(200));
    registration.report(Health.CRITICAL, "no database");
    advanceToTask(0);
    advanceToNextHeartbeat();
    advanceToTask(0);
    assertTrue(server.awaitRequest(3).path().endsWith("/cart-1"));
    advanceToTask(0);
    assertEquals("{\"status\":\"fail\",\"output\":\"no database\"}", server.awaitRequest(4).body());
    Await.until("registered", () -> registration.state() == State.REGISTERED);
  }

  @Test
  void clearsStatusOfEarlierProcess() throws Exception {
    register(200); // The instance already existed.
    server.always(leaseResponse(200));
    advanceToNextHeartbeat();
    assertEquals("{\"status\":\"pass\"}", server.awaitRequest(1).body());
    advanceToNextHeartbeat();
    assertEquals("", server.awaitRequest(2).body());
  }

  @Test
  void truncatesLongOutput() {
    assertEquals("a".repeat(512), Texts.truncate("a".repeat(513), 512));
    assertEquals("ü".repeat(2), Texts.truncate("ü".repeat(3), 5));
    assertEquals("a", Texts.truncate("a\uD83D\uDE00", 4));
    assertEquals("a\uD83D\uDE00", Texts.truncate("a\uD83D\uDE00", 5));
  }

  private String query(Selection selection) {
    server.enqueue(FakeServer.json(200, 12, list("")));
    int before = server.requests().size();
    assertEquals(List.of(), client.instances("cart", selection).instances());
    String path = server.requests().get(before).path();
    return path.substring(path.indexOf('?') + 1);
  }

  @Test
  void encodesSelectionAsQuery() {
    assertEquals("health=passing&limit=1000", query(Selection.passing()));
    assertEquals("limit=1000", query(Selection.all()));
    assertEquals(
        "health=warning&tag=v2%2Ccanary&limit=1000",
        query(Selection.passingOrWarning().withTags("v2", "canary")));
    assertEquals(
        "where=version%20in%20%282.0%2C%202.1%29%2C%20%21tag.canary&port=grpc&limit=1000",
        query(Selection.all().where("version in (2.0, 2.1), !tag.canary").withPort("grpc")));
    assertEquals(
        "health=passing&zone=eu-1a&spillBelow=3&subset=20&client=a&limit=1000",
        query(Selection.passing().near("eu-1a", "").spillBelow(3).subset(20, "a")));
  }

  @Test
  void watchesSelectionsIndependently() throws Exception {
    ServiceWatch near =
        client.watch("cart", Selection.passing().near("eu-1a", "eu-1"), instances -> {});
    ServiceWatch all = client.watch("cart", Selection.all(), instances -> {});
    server.respondTo(
        request -> request.path().contains("zone=eu-1a&region=eu-1"),
        FakeServer.json(200, 12, list(instanceJson(""))));
    server.respondTo(
        request -> !request.path().contains("zone"), FakeServer.json(200, 12, list("")));
    Await.until("near", () -> near.instances().instances().size() == 1);
    Await.until("all", () -> !all.instances().isStale());
    assertEquals(List.of(), all.instances().instances());
  }
}
