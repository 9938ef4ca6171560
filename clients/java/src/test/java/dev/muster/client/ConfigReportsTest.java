package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.FakeServer.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the client reports whether its listeners applied each revision of an item. */
@Timeout(60)
class ConfigReportsTest {
  private static final FakeServer.Response ACKNOWLEDGED = FakeServer.json(200, 8, "{}");

  @Test
  void reportsListenerSuccessAndFailure() throws Exception {
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder()
                .with(new ManualTimer(), new FixedRandom(0))
                .server(server.uri())
                .clientName("cart-1")
                .build()) {
      client.listen(
          "a",
          config -> {
            if (config.text().equals("bad")) {
              throw new IllegalStateException("no pool");
            }
          });
      // This listener's success must not hide the other's failure.
      client.listen("a", config -> {});
      server.respondTo(Request::isBatch, FakeServer.item(7, "good"));
      awaitReport(server, "the success report", "a?revision=7");
      server.respondTo(Request::isBatch, changed(9, "bad"));
      String failure = "a?revision=9&failed=java.lang.IllegalStateException%3A%20no%20pool";
      awaitReport(server, "the failure report", failure);
      Request report =
          server.requests().stream().filter(ConfigReportsTest::isReport).findAny().get();
      assertEquals("PUT cart-1", report.method() + " " + report.header("Muster-Client"));
      server.tryRespondTo(ConfigReportsTest::isReport, ACKNOWLEDGED);
      server.respondTo(Request::isBatch, changed(12, "better"));
      awaitReport(server, "the recovery report", "a?revision=12");
      assertEquals(
          failure,
          reports(server).get(reports(server).size() - 2),
          "the last report for revision 9");
      server.always(ACKNOWLEDGED);
    }
  }

  @Test
  void aPauseDelaysSuccessesUntilAFailureTakesThemAlong() throws Exception {
    ManualTimer timer = new ManualTimer();
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder().with(timer, new FixedRandom(0)).server(server.uri()).build()) {
      CountDownLatch isPaused = new CountDownLatch(1);
      client.listen("a", config -> {});
      client.listen(
          "b",
          config -> {
            assertDoesNotThrow(() -> isPaused.await());
            throw new IllegalStateException("no pool");
          });
      server.respondTo(
          Request::isBatch, busy(FakeServer.batch(7, FakeServer.changed("a", 7, "x"))));
      server.respondTo(
          Request::isBatch, busy(FakeServer.batch(7, FakeServer.changed("b", 7, "x"))));
      Await.until("the success waits", () -> timer.delays().contains(3_000L));
      assertTrue(server.requests().stream().allMatch(Request::isBatch));

      isPaused.countDown();
      Predicate<Request> isReports = request -> request.path().endsWith("/reports");
      server.respondTo(isReports, ACKNOWLEDGED);
      assertEquals(
          """
          {"reports":[{"name":"a","revision":7},\
          {"name":"b","revision":7,"failed":"java.lang.IllegalStateException: no pool"}]}\
          """,
          server.requests().stream().filter(isReports).findAny().orElseThrow().body());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHeartbeatCarriesAPausedSuccessThatIsRepeatedUnlessConfirmed(boolean confirms)
      throws Exception {
    ManualTimer timer = new ManualTimer();
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder().with(timer, new FixedRandom(0)).server(server.uri()).build()) {
      client.listen("a", config -> {});
      server.respondTo(Request::isBatch, busy(changed(7, "x")));
      Await.until("the report waits", () -> timer.delays().contains(3_000L));
      var lease = inCluster(ACKNOWLEDGED).with("Muster-Lease-Seconds", "15");
      var registering =
          CompletableFuture.supplyAsync(
              () -> client.register("cart", Instance.of("i", "127.0.0.1", 80)));
      server.respondTo(request -> request.path().endsWith("/instances/i"), lease);
      Registration registration = registering.join();

      registration.report(Health.CRITICAL, ""); // Sends a heartbeat at once.
      Await.until(
          "a heartbeat with the report",
          () -> {
            timer.advance(0);
            return server.tryRespondTo(
                request -> "default a 7".equals(request.header("Muster-Applied")),
                confirms ? lease.with("Muster-Applied-Recorded", "true") : lease);
          });
      timer.advance(3_000);
      if (!confirms) {
        server.respondTo(ConfigReportsTest::isReport, inCluster(ACKNOWLEDGED));
      }

      server.respondTo(Request::isBatch, inCluster(changed(9, "y")));
      server.respondTo(ConfigReportsTest::isReport, inCluster(ACKNOWLEDGED));
      assertEquals(
          confirms ? List.of("a?revision=9") : List.of("a?revision=7", "a?revision=9"),
          reports(server));
      server.always(inCluster(ACKNOWLEDGED));
    }
  }

  @Test
  void closingSendsWhatAPauseHasHeldBack() throws Exception {
    ManualTimer timer = new ManualTimer();
    try (FakeServer server = new FakeServer()) {
      try (Muster client =
          Muster.builder().with(timer, new FixedRandom(0)).server(server.uri()).build()) {
        client.listen("a", config -> {});
        server.respondTo(Request::isBatch, busy(changed(7, "x")));
        Await.until("the report waits", () -> timer.delays().contains(3_000L));
        server.always(ACKNOWLEDGED);
      }
      Await.until("the report has arrived", () -> reports(server).equals(List.of("a?revision=7")));
    }
  }

  private static FakeServer.Response busy(FakeServer.Response response) {
    return inCluster(response).with("Muster-Report-Delay-Millis", "3000");
  }

  private static FakeServer.Response inCluster(FakeServer.Response response) {
    return response.with("Muster-Cluster", "0123456789abcdef");
  }

  @Test
  void reportsUnderTheDefaultName() throws Exception {
    try (FakeServer server = new FakeServer();
        Muster client = Muster.connect(server.uri())) {
      client.listen("a", config -> {});
      server.respondTo(Request::isBatch, FakeServer.item(7, "good"));
      awaitReport(server, "the report", "a?revision=7");
      Request report =
          server.requests().stream().filter(ConfigReportsTest::isReport).findAny().get();
      assertEquals(server.awaitRequest(0).header("Muster-Client"), report.header("Muster-Client"));
    }
  }

  /** A revision is rolled back before its report has been sent. */
  @Test
  void lastReportNamesCurrentRevision() throws Exception {
    AtomicInteger changes = new AtomicInteger();
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder()
                .with(new ManualTimer(), new FixedRandom(0))
                .server(server.uri())
                .clientName("cart-1")
                .build()) {
      client.listen("a", config -> changes.incrementAndGet());
      server.respondTo(Request::isBatch, FakeServer.item(7, "good"));
      Await.until("revision 7 is reported", () -> reports(server).size() == 1);
      server.respondTo(Request::isBatch, changed(9, "bad"));
      Await.until("revision 9 is delivered", () -> changes.get() == 2);
      server.respondTo(Request::isBatch, FakeServer.batch(12, FakeServer.changed("a", 7, "good")));
      Await.until("revision 7 is delivered again", () -> changes.get() == 3);
      Await.until(
          "revision 7 is reported again",
          () -> {
            server.tryRespondTo(ConfigReportsTest::isReport, ACKNOWLEDGED);
            List<String> sent = reports(server);
            return sent.size() > 1 && sent.get(sent.size() - 1).equals("a?revision=7");
          });
      server.always(ACKNOWLEDGED);
    }
  }

  @ParameterizedTest
  @CsvSource({"503,unavailable", "401,invalid-token", "401,token-needed", "403,not-allowed"})
  void retriesUnacknowledgedReport(int status, String code) throws Exception {
    ManualTimer timer = new ManualTimer();
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder()
                .with(timer, new FixedRandom(0))
                .server(server.uri())
                .clientName("cart-1")
                .build()) {
      client.listen("a", config -> {});
      server.respondTo(Request::isBatch, FakeServer.item(7, "good"));
      Await.until(
          "a retry is scheduled",
          () -> {
            server.tryRespondTo(ConfigReportsTest::isReport, FakeServer.problem(status, code, ""));
            timer.advance(100);
            return timer.delays().contains(Limits.REPORT_AGAIN_MILLIS);
          });
      int requestCount = reports(server).size();
      timer.advance(Limits.REPORT_AGAIN_MILLIS);
      Await.until("the report is retried", () -> reports(server).size() > requestCount);
      assertEquals("a?revision=7", reports(server).get(requestCount));
      server.always(ACKNOWLEDGED);
    }
  }

  private static void awaitReport(FakeServer server, String description, String report)
      throws InterruptedException {
    Await.until(
        description,
        () -> {
          server.tryRespondTo(ConfigReportsTest::isReport, ACKNOWLEDGED);
          return reports(server).contains(report);
        });
  }

  private static FakeServer.Response changed(long revision, String content) {
    return FakeServer.batch(revision, FakeServer.changed("a", revision, content));
  }

  private static boolean isReport(Request request) {
    return request.path().contains("/reports/");
  }

  private static List<String> reports(FakeServer server) {
    return server.requests().stream()
        .filter(ConfigReportsTest::isReport)
        .map(request -> request.path().replaceFirst(".*/reports/", ""))
        .toList();
  }
}
