package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.FakeServer.Asked;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Delivery reports for item listeners. */
@Timeout(60)
class ConfigReportsTest {
  private static final FakeServer.Told KEPT = FakeServer.json(200, 8, "{}");

  @Test
  void tellsWhatListenersTookOverAndWhatTheyThrew() throws Exception {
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
      client.listen("a", config -> {}); // another one's success hides nothing
      server.tellWhoever(Asked::isBatch, FakeServer.item(7, "good"));
      awaitReport(server, "that it has it", "a?revision=7");
      server.tellWhoever(Asked::isBatch, changed(9, "bad"));
      String failure = "a?revision=9&failed=java.lang.IllegalStateException%3A%20no%20pool";
      awaitReport(server, "why, whoever else succeeds", failure);
      Asked report = server.asked().stream().filter(ConfigReportsTest::isReport).findAny().get();
      assertEquals("PUT cart-1", report.method() + " " + report.header("Muster-Client"));
      server.tellNow(ConfigReportsTest::isReport, KEPT);
      server.tellWhoever(Asked::isBatch, changed(12, "better"));
      awaitReport(server, "and that it is well", "a?revision=12");
      assertEquals(failure, reports(server).get(reports(server).size() - 2), "the last word");
      server.always(KEPT);
    }
  }

  @Test
  void reportsUnderTheDefaultName() throws Exception {
    try (FakeServer server = new FakeServer();
        Muster client = Muster.connect(server.uri())) {
      client.listen("a", config -> {});
      server.tellWhoever(Asked::isBatch, FakeServer.item(7, "good"));
      awaitReport(server, "the report", "a?revision=7");
      Asked report = server.asked().stream().filter(ConfigReportsTest::isReport).findAny().get();
      assertEquals(server.asked(0).header("Muster-Client"), report.header("Muster-Client"));
    }
  }

  /** A content is taken back before anybody was told that it came. */
  @Test
  void theLastWordIsAboutWhatItHas() throws Exception {
    AtomicInteger changes = new AtomicInteger();
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder()
                .with(new ManualTimer(), new FixedRandom(0))
                .server(server.uri())
                .clientName("cart-1")
                .build()) {
      client.listen("a", config -> changes.incrementAndGet());
      server.tellWhoever(Asked::isBatch, FakeServer.item(7, "good"));
      Await.until("it speaks of the first", () -> reports(server).size() == 1);
      server.tellWhoever(Asked::isBatch, changed(9, "bad"));
      Await.until("it has the second", () -> changes.get() == 2);
      server.tellWhoever(Asked::isBatch, FakeServer.polled(12, FakeServer.changed("a", 7, "good")));
      Await.until("it has the first again", () -> changes.get() == 3);
      Await.until(
          "it speaks of the first again",
          () -> {
            server.tellNow(ConfigReportsTest::isReport, KEPT);
            List<String> said = reports(server);
            return said.size() > 1 && said.get(said.size() - 1).equals("a?revision=7");
          });
      server.always(KEPT);
    }
  }

  @Test
  void saysAgainWhatNoServerTookDown() throws Exception {
    ManualTimer timer = new ManualTimer();
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder()
                .with(timer, new FixedRandom(0))
                .server(server.uri())
                .clientName("cart-1")
                .build()) {
      client.listen("a", config -> {});
      server.tellWhoever(Asked::isBatch, FakeServer.item(7, "good"));
      Await.until(
          "it gives up for a while",
          () -> {
            server.tellNow(ConfigReportsTest::isReport, FakeServer.problem(503, "unavailable", ""));
            timer.advance(100);
            return timer.delays().contains(Limits.REPORT_AGAIN_MILLIS);
          });
      int asked = reports(server).size();
      timer.advance(Limits.REPORT_AGAIN_MILLIS);
      Await.until("it says it again", () -> reports(server).size() > asked);
      assertEquals("a?revision=7", reports(server).get(asked));
      server.always(KEPT);
    }
  }

  private static void awaitReport(FakeServer server, String what, String report)
      throws InterruptedException {
    Await.until(
        what,
        () -> {
          server.tellNow(ConfigReportsTest::isReport, KEPT);
          return reports(server).contains(report);
        });
  }

  private static FakeServer.Told changed(long revision, String content) {
    return FakeServer.polled(revision, FakeServer.changed("a", revision, content));
  }

  private static boolean isReport(Asked asked) {
    return asked.path().contains("/reports/");
  }

  private static List<String> reports(FakeServer server) {
    return server.asked().stream()
        .filter(ConfigReportsTest::isReport)
        .map(asked -> asked.path().replaceFirst(".*/reports/", ""))
        .toList();
  }
}
