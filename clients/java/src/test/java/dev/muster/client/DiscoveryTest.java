package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Registration.State;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests heartbeats, expired and replaced registrations, and instance lists during outages. */
@Timeout(60)
class DiscoveryTest extends ClientFixture {
  private static final String INSTANCE =
      "{\"id\":\"cart-1\",\"revision\":12,\"session\":\"7b\",\"ttlSeconds\":15}";
  private static final Instance CART = Instance.of("cart-1", "10.0.0.1", 8080);

  private static FakeServer.Response registered(long revision) {
    return FakeServer.json(201, revision, INSTANCE).with("Muster-Lease-Seconds", "15");
  }

  private static FakeServer.Response unknown() {
    return FakeServer.problem(404, "unknown-instance", "");
  }

  private Registration register() {
    server.enqueue(registered(12));
    return client.register("cart", CART);
  }

  /** Advances to the next heartbeat: a third of 15 s, minus half of the jitter. */
  private void advanceToNextHeartbeat() throws InterruptedException {
    Await.until("the heartbeat waits", () -> timer.delays().contains(4_750L));
    timer.advance(4_750);
  }

  @Test
  void registersAndRenewsAfterAThirdOfTheLease() throws Exception {
    Registration registration = register();
    assertEquals(State.REGISTERED, registration.state());
    assertEquals("PUT", server.awaitRequest(0).method());
    assertEquals(
        "/api/v1/namespaces/shop/services/cart/instances/cart-1", server.awaitRequest(0).path());
    assertEquals(
        "{\"address\":\"10.0.0.1\",\"port\":8080,\"weight\":1,\"ttlSeconds\":15,"
            + "\"tags\":[],\"metadata\":{}}",
        server.awaitRequest(0).body());

    server.always(registered(12));
    advanceToNextHeartbeat();
    assertTrue(server.awaitRequest(1).path().endsWith("/cart-1/lease"));
    advanceToNextHeartbeat();
    assertTrue(server.awaitRequest(2).path().endsWith("/cart-1/lease"));
  }

  @Test
  void registersAgainAfterExpiry() throws Exception {
    Registration registration = register();
    server.enqueue(unknown(), registered(30));
    advanceToNextHeartbeat();
    server.awaitRequest(1);
    Await.until("a registration is scheduled", () -> timer.delays().contains(0L));
    timer.advance(0);

    assertTrue(server.awaitRequest(2).path().endsWith("/cart-1"));
    Await.until("registered again", () -> registration.state() == State.REGISTERED);
  }

  @Test
  void recoversFromOutageLongerThanLease() throws Exception {
    Registration registration = register();
    server.always(FakeServer.hangUp());
    advanceToNextHeartbeat();
    Await.until(
        "30 tries",
        () -> {
          timer.advance(500);
          return server.requests().size() > 30;
        });
    assertEquals(State.PENDING, registration.state());

    server.enqueue(unknown()).always(registered(60));
    advanceUntil("registered again", () -> registration.state() == State.REGISTERED);
  }

  @Test
  void stopsHeartbeatsThatRenewTheLeaseOfAnotherProcess() throws Exception {
    Registration registration = register();
    server.enqueue(
        FakeServer.json(200, 33, "{\"session\":\"another\"}").with("Muster-Lease-Seconds", "15"));
    advanceToNextHeartbeat();
    Await.until("the replacement is detected", () -> registration.state() == State.REPLACED);

    registration.close();
    assertEquals(2, server.requests().size());
  }

  @Test
  void aDisplacedProcessWaitsEvenThroughARefusalAndReturnsOnceTheIdIsFree() throws Exception {
    Registration registration = register();
    server.enqueue(FakeServer.json(200, 11, "{\"session\":\"another\",\"displaced\":true}"));
    advanceToNextHeartbeat();
    Await.until("the replacement is detected", () -> registration.state() == State.REPLACED);

    // The clock may time an attempt out before its response arrives, so each response is repeated.
    server.always(FakeServer.problem(403, "not-allowed", ""));
    advanceUntil("it has been refused repeatedly", () -> server.requests().size() >= 5);
    assertEquals(State.REPLACED, registration.state());
    assertEquals(1, registrations());

    server.always(unknown());
    advanceUntil("it tries to register", () -> registrations() > 1);
    server.always(registered(40));
    advanceUntil("it is registered again", () -> registration.state() == State.REGISTERED);
  }

  private long registrations() {
    return server.requests().stream().filter(sent -> sent.path().endsWith("/cart-1")).count();
  }

  private void advanceUntil(String goal, BooleanSupplier isReached) throws InterruptedException {
    Await.until(
        goal,
        () -> {
          timer.advance(1_000);
          return isReached.getAsBoolean();
        });
  }

  @Test
  void sendsItsSessionWithEveryRequestAboutItsOwnInstance() throws Exception {
    server.always(
        FakeServer.json(200, 12, "{\"session\":\"5e\"}").with("Muster-Lease-Seconds", "15"));
    Registration registration = client.register("cart", CART);
    advanceToNextHeartbeat();
    server.awaitRequest(1);
    client.drain("cart", "cart-1", Duration.ZERO);
    client.undrain("cart", "cart-1");
    client.drain("cart", "another", Duration.ZERO);
    registration.close();

    assertEquals(
        Arrays.asList("new", "5e", "5e", "5e", null, "5e"),
        server.requests().stream().map(sent -> sent.header("Muster-Lease-Session")).toList());
  }

  @Test
  void closeDeregistersOwnRevision() throws Exception {
    Registration registration = register();
    server.enqueue(FakeServer.json(200, 20, "{}"));
    registration.close();

    assertEquals("DELETE", server.awaitRequest(1).method());
    assertEquals("\"12\"", server.awaitRequest(1).header("If-Match"));
    assertEquals(State.CLOSED, registration.state());
  }

  @Test
  void deregistersAfterOperatorChange() throws Exception {
    Registration registration = register();
    server.enqueue(FakeServer.json(200, 20, INSTANCE).with("Muster-Lease-Seconds", "15"));
    advanceToNextHeartbeat();
    Await.until("renewed", () -> timer.delays().contains(4_750L));
    server.enqueue(FakeServer.json(200, 21, "{}"));
    registration.close();
    assertEquals("\"20\"", server.awaitRequest(2).header("If-Match"));
  }

  @Test
  void deregistersAfterChangeSinceLastHeartbeat() throws Exception {
    Registration registration = register();
    server.enqueue(
        FakeServer.problem(412, "revision-conflict", ",\"actual\":20"),
        FakeServer.json(200, 20, INSTANCE),
        FakeServer.json(200, 21, "{}"));
    registration.close();
    assertTrue(server.awaitRequest(2).path().endsWith("/cart-1?consistency=linearizable"));
    assertEquals("DELETE", server.awaitRequest(3).method());
    assertEquals("\"20\"", server.awaitRequest(3).header("If-Match"));
  }

  @Test
  void doesNotDeregisterReplacement() throws Exception {
    Registration registration = register();
    server.enqueue(
        FakeServer.problem(412, "revision-conflict", ",\"actual\":20"),
        FakeServer.json(200, 20, "{\"session\":\"another\"}"));
    registration.close();
    assertEquals(3, server.requests().size());
  }

  @Test
  void deregistrationWaitsForInFlightRegistration() throws Exception {
    CompletableFuture<Registration> registering =
        CompletableFuture.supplyAsync(() -> client.register("cart", CART));
    server.awaitRequest(0);
    CompletableFuture<Void> closing = CompletableFuture.runAsync(client::close);
    Await.until(
        "close is waiting", () -> timer.delays().contains(Limits.CLOSE_TIMEOUT_MILLIS_DEFAULT));
    assertEquals(1, server.requests().size());

    server.enqueue(registered(12));
    assertEquals("DELETE", server.awaitRequest(1).method());
    server.enqueue(FakeServer.json(200, 20, "{}"));
    closing.get();
    registering.get();
  }

  @Test
  void closeRespectsTimeout() throws Exception {
    register();
    CompletableFuture<Void> closing = CompletableFuture.runAsync(client::close);
    assertEquals("DELETE", server.awaitRequest(1).method());
    Await.until(
        "closed",
        () -> {
          timer.advance(Limits.CLOSE_TIMEOUT_MILLIS_DEFAULT);
          return closing.isDone();
        });
    closing.get();
  }

  @Test
  void doesNotRetryRejectedRegistration() {
    server.enqueue(FakeServer.problem(400, "invalid-field", ",\"field\":\"port\""));
    MusterException rejection =
        assertThrows(MusterException.class, () -> client.register("cart", CART));
    assertEquals("invalid-field", rejection.code());
    timer.advance(60_000);
    assertEquals(1, server.requests().size());
  }

  @Test
  void registrationStaysPendingDuringOutage() throws Exception {
    server.always(FakeServer.problem(503, "unavailable", ""));
    CompletableFuture<Registration> registering =
        CompletableFuture.supplyAsync(() -> client.register("cart", CART));
    server.awaitRequest(0);
    Await.until(
        "register returns",
        () -> {
          timer.advance(1_000);
          return registering.isDone();
        });
    Registration registration = registering.get();
    assertEquals(State.PENDING, registration.state());

    server.always(registered(12));
    Await.until(
        "registered",
        () -> {
          timer.advance(1_000);
          return registration.state() == State.REGISTERED;
        });
  }

  @ParameterizedTest
  @CsvSource({"401,invalid-token", "403,not-allowed", "404,unknown-namespace"})
  void pendingRegistrationOutlastsARejection(int status, String code) throws Exception {
    server.always(FakeServer.problem(503, "unavailable", ""));
    CompletableFuture<Registration> registering =
        CompletableFuture.supplyAsync(() -> client.register("cart", CART));
    advanceUntil("register returns", registering::isDone);
    Registration registration = registering.get();

    server.always(FakeServer.problem(status, code, ""));
    int requestCount = server.requests().size();
    advanceUntil("it is retried", () -> server.requests().size() > requestCount + 2);
    assertEquals(State.PENDING, registration.state());

    server.always(registered(12));
    advanceUntil("registered", () -> registration.state() == State.REGISTERED);
  }

  private static String list(String... ids) {
    StringBuilder json = new StringBuilder("{\"service\":\"cart\",\"instances\":[");
    for (int i = 0; i < ids.length; i++) {
      json.append(i == 0 ? "" : ",")
          .append("{\"id\":\"" + ids[i] + "\",\"health\":\"passing\",\"address\":\"10.0.0.1\"")
          .append(
              ",\"port\":8080,\"weight\":3,\"tags\":[\"v2\"],\"metadata\":{\"zone\":\"\\u0061\"}")
          .append(",\"ttlSeconds\":15}");
    }
    return json + "]}";
  }

  @Test
  void instancesAreReadWithAllTheirFields() throws Exception {
    server.enqueue(FakeServer.json(200, 12, list("cart-1")));
    ServiceInstances instances = client.instances("cart");
    assertEquals(
        List.of(CART.withWeight(3).withTags("v2").withMetadata("zone", "a")),
        instances.instances());
    assertEquals(12, instances.revision());
    assertTrue(server.awaitRequest(0).path().contains("instances?health=passing"));
  }

  @Test
  void readsAllPagesAtOneRevision() throws Exception {
    String withNext = list("a").substring(0, list("a").length() - 1) + ",\"next\":\"c1\"}";
    server.enqueue(
        FakeServer.json(200, 12, withNext),
        FakeServer.json(200, 13, list("c")), // The list changed between pages.
        FakeServer.json(200, 13, withNext),
        FakeServer.json(200, 13, list("b", "c")));

    ServiceInstances instances = client.instances("cart");

    assertEquals(List.of("a", "b", "c"), instances.instances().stream().map(Instance::id).toList());
    assertEquals(13, instances.revision());
    assertTrue(server.awaitRequest(3).path().endsWith("&cursor=c1"));
  }

  @Test
  void watchKeepsStaleListDuringOutage() throws Exception {
    List<String> events = new CopyOnWriteArrayList<>();
    server.enqueue(FakeServer.json(200, 12, list("a")), FakeServer.problem(503, "unavailable", ""));
    ServiceWatch watch =
        client.watch(
            "cart",
            new ServiceListener() {
              @Override
              public void changed(ServiceInstances instances) {
                events.add("changed to " + instances.instances().size());
              }

              @Override
              public void staleness(ServiceInstances instances) {
                events.add(instances.isStale() ? "stale" : "fresh");
              }
            });
    Await.until("stale", () -> events.size() == 2);
    assertTrue(watch.instances().isStale());
    assertEquals("a", watch.instances().instances().get(0).id());

    server.enqueue(FakeServer.json(200, 20, list("a", "b")));
    timer.advance(100);
    Await.until("fresh", () -> events.size() == 3);
    assertEquals(List.of("changed to 1", "stale", "changed to 2"), events);
    watch.close();
  }

  @Test
  void newEtagWithoutChangeDoesNotNotify() throws Exception {
    List<ServiceInstances> events = new CopyOnWriteArrayList<>();
    server.enqueue(FakeServer.json(200, 12, list("a")), FakeServer.unchanged(17, 18));
    ServiceWatch watch = client.watch("cart", events::add);

    // Advance the clock only afterwards, or the time would count as the poll's duration.
    Await.until("the newer tag is known", () -> watch.instances().revision() == 17);
    Await.until(
        "the next poll",
        () -> {
          timer.advance(Limits.IDLE_POLL_MILLIS_MIN);
          return server.requests().size() > 2;
        });
    // An instance outside the selection changed. The next poll confirms the new ETag.
    assertEquals("\"17\"", server.awaitRequest(2).header("If-None-Match"));
    assertEquals(List.of("a"), events.stream().map(each -> each.instances().get(0).id()).toList());
    assertEquals(17, watch.instances().revision());
    watch.close();
  }

  @Test
  void pickHonorsWeights() {
    List<Instance> instances =
        List.of(
            CART.withWeight(1),
            Instance.of("cart-2", "10.0.0.2", 8080).withWeight(0),
            Instance.of("cart-3", "10.0.0.3", 8080).withWeight(3));
    ServiceInstances cart = new ServiceInstances("cart", instances, 1, false);
    java.util.Random random = new java.util.Random(7);
    int[] picked = new int[2];
    for (int i = 0; i < 4_000; i++) {
      picked[cart.pick(random).orElseThrow().id().equals("cart-1") ? 0 : 1]++;
      assertTrue(!cart.pick(random).orElseThrow().id().equals("cart-2"));
    }
    assertTrue(picked[0] > 900 && picked[0] < 1_100, picked[0] + " of 4000");
    assertTrue(new ServiceInstances("cart", List.of(), 0, false).pick(random).isEmpty());
  }
}
