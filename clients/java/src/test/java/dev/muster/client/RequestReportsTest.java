package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.FakeServer.Request;
import dev.muster.client.FakeServer.Response;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which requests carry the counts, and where the counts are split. */
@Timeout(60)
class RequestReportsTest extends ClientFixture {
  private static final String HEADER = "Muster-Requests";

  private volatile Runnable onApply = () -> {};
  private String etag;
  private int responses;

  @BeforeEach
  void watch() throws Exception {
    client.watchEffective(EffectiveQuery.ofApp("cart"), config -> onApply.run());
    apply(1);
  }

  /** Responds to the open poll, and to any that it has replaced. Returns the next poll. */
  private Request respond(int revision) throws InterruptedException {
    String previous = etag;
    etag = "\"" + ++responses + "\"";
    Response response =
        json(
                100 + responses,
                "{\"layers\":[{\"item\":\"a\",\"revision\":%d}],\"ignored\":[],\"properties\":[]}"
                    .formatted(revision))
            .with("ETag", etag);
    Await.until(
        "the next poll",
        () -> {
          server.tryRespondTo(request -> isPoll(request, previous), response);
          return polls().findAny().isPresent();
        });
    return polls().findFirst().orElseThrow();
  }

  private static Response json(long revision, String body) {
    return FakeServer.json(200, revision, body).with("Muster-Cluster", "0123456789abcdef");
  }

  private Stream<Request> polls() {
    return server.requests().stream().filter(request -> isPoll(request, etag));
  }

  private static boolean isPoll(Request request, String etag) {
    return request.method().equals("GET") && Objects.equals(etag, request.header("If-None-Match"));
  }

  private void apply(int revision) throws InterruptedException {
    respond(revision);
    server.respondTo(
        request -> request.path().contains("/reports/a?revision=" + revision), json(1, "{}"));
  }

  private List<String> snapshots(Request request) {
    assertEquals(client.clientName(), request.header("Muster-Client"));
    String header = request.header(HEADER);
    assertTrue(header.matches("shop [0-9a-f]{1,16}( \\d+(,\\d+){9})+"), header);
    return Stream.of(header.replace(",0,0,0,0,0,0 ", " ").replaceFirst("(,0){6}$", "").split(" "))
        .skip(2)
        .toList();
  }

  @Test
  void sendsCountsAsSoonAsTheApplicationCountsAndNotBefore() throws Exception {
    assertNull(respond(1).header(HEADER));
    client.requestCounter();
    timer.advance(SharedLongPoll.GATHER_MILLIS);
    Await.until("the poll is replaced", () -> polls().count() == 2);
    assertEquals(List.of("200,0,0,0"), snapshots(polls().toList().get(1)));
  }

  @Test
  void aCanarysFailuresCountNeitherBeforeItNorAfterIt() throws Exception {
    RequestCounter counter = client.requestCounter();
    onApply = () -> counter.start().finish(500);
    counter.start().finish(200);
    timer.jump(10);
    apply(2);
    counter.start().finish(500);
    var late = counter.start();
    timer.jump(10);
    apply(1);
    late.finish(500);
    counter.start().finish(404);
    assertEquals(List.of("10,1,0,0", "20,2,1,0", "20,3,1,1"), snapshots(respond(1)));
  }

  @Test
  void keepsTheLastFourAcceptedChanges() throws Exception {
    RequestCounter counter = client.requestCounter();
    for (int revision = 2; revision <= 6; revision++) {
      timer.jump(1);
      apply(revision);
    }
    onApply =
        () -> {
          throw new ConfigRejectedException("invalid");
        };
    apply(7);
    counter.start().finish(200);
    assertEquals(
        List.of("2,0,0,0", "3,0,0,0", "4,0,0,0", "5,0,0,0", "5,1,0,0"), snapshots(respond(7)));
  }

  @Test
  void sourcesAreSplitAtTheSameChanges() throws Exception {
    SourceCounter sources = client.requestCounter().sources();
    apply(2);
    assertNull(respond(2).header("Muster-Sources"));
    Map<String, Boolean> levels = new ConcurrentHashMap<>(Map.of("kafka", false));
    sources.start(() -> levels);
    sources.startCall("stock").finish(200);
    var overlapping = sources.startCall("stock");
    onApply =
        () -> {
          sources.errorLogged("validator");
          levels.clear();
        };
    apply(3);
    overlapping.fail();
    sources.startCall("stock").fail();
    sources.errorLogged("job");
    assertEquals(
        "log:*=0,0,0 log:job=0,0,1 call:stock=0/0,0/1,1/2 off:kafka=1,1,0 topic:*=0",
        respond(3).header("Muster-Sources"));
  }

  @Test
  void aBrokenLoggingFrameworkStopsNeitherChangesNorRequests() throws Exception {
    client
        .requestCounter()
        .sources()
        .start(() -> {
          throw new NoSuchMethodError("another version");
        });
    apply(2);
    assertEquals(2, snapshots(respond(2)).size());
  }

  @ParameterizedTest
  @CsvSource({"15, false", "18, true"})
  void pollsCarryCountsUnlessHeartbeatsAreFrequent(int ttl, boolean onPolls) throws Exception {
    client.requestCounter().start().finish(500);
    Response lease = json(1, "{}").with("Muster-Lease-Seconds", "" + ttl);
    var registering =
        CompletableFuture.supplyAsync(
            () -> client.register("cart", Instance.of("a", "127.0.0.1", 80)));
    server.respondTo(request -> request.path().endsWith("/instances/a"), lease);
    Registration registration = registering.join();
    // Each change of health sends a heartbeat. The second shows that the first has been handled.
    for (Health health : List.of(Health.CRITICAL, Health.WARNING)) {
      registration.report(health, "");
      Await.until(
          "a heartbeat with counts",
          () -> {
            timer.advance(0);
            return server.tryRespondTo(
                request ->
                    request.path().endsWith("/lease")
                        && snapshots(request).equals(List.of("0,1,1,0")),
                lease);
          });
    }
    assertEquals(onPolls, respond(1).header(HEADER) != null);
  }
}
