package dev.muster.discovery.health.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import dev.muster.discovery.health.check.StatusRanges;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.health.probe.Prober.Target;
import dev.muster.discovery.instance.Health;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Probes correct and misbehaving servers. */
class ProbeTest {
  private static final int SHORT_MILLIS = 300;
  private static final VertxProber PROBER =
      new VertxProber(AddressPolicy.of(List.of("127.0.0.0/8")), name -> loopback());

  @AfterAll
  static void close() {
    PROBER.close();
  }

  private static List<InetAddress> loopback() {
    return List.of(InetAddress.getLoopbackAddress());
  }

  private static CheckSettings settings(long timeoutMillis) {
    return TestChecks.withTiming(CheckSettings.of("check"), 60_000, timeoutMillis);
  }

  private static CheckSpec.Http get() {
    return TestChecks.httpGet(settings(20_000), "/health?deep=1");
  }

  private static CheckSpec.Http get(StatusRanges expected, String bodyContains) {
    return get(settings(20_000), expected, bodyContains, null, Map.of());
  }

  private static CheckSpec.Http get(
      CheckSettings settings,
      StatusRanges expected,
      String bodyContains,
      CheckTlsSettings tls,
      Map<String, String> headers) {
    return new CheckSpec.Http(
        settings, "/health", "GET", new TreeMap<>(headers), expected, bodyContains, tls);
  }

  private static ProbeResult probe(String address, int port, CheckSpec spec) {
    try {
      return get(PROBER.probe(new Target(address, port), spec));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static ProbeResult probe(TestServer server, CheckSpec spec) {
    return probe("127.0.0.1", server.port(), spec);
  }

  private static String response(String status, String body) {
    return "HTTP/1.1 " + status + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
  }

  private static void assertResult(Health health, String output, ProbeResult result) {
    assertEquals(
        health, assertInstanceOf(ProbeResult.Completed.class, result).health(), result.output());
    assertTrue(result.output().contains(output), result.output());
  }

  private static void assertUnanswered(String output, ProbeResult result) {
    assertInstanceOf(ProbeResult.Unanswered.class, result);
    assertTrue(result.output().contains(output), result.output());
  }

  /**
   * Returns the result at the timeout. Retries with a longer timeout if the machine was too slow to
   * reach the expected stage.
   *
   * @param output a format that may contain the timeout
   */
  private static ProbeResult assertTimesOut(
      String output, TestServer server, LongFunction<CheckSpec> withTimeout) throws Exception {
    long millis = SHORT_MILLIS;
    Target target = new Target("127.0.0.1", server.port());
    ProbeResult result = get(PROBER.probe(target, withTimeout.apply(millis)));
    while (millis < 10_000 && !result.toString().contains(output.formatted(millis))) {
      millis *= 4;
      result = get(PROBER.probe(target, withTimeout.apply(millis)));
    }
    assertTrue(result.output().contains(output.formatted(millis)), result.output());
    return result;
  }

  /** Reserves a port without listening on it. */
  private static final Socket UNUSED_PORT = new Socket();

  private static int refusedPort() throws IOException {
    if (!UNUSED_PORT.isBound()) {
      UNUSED_PORT.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }
    return UNUSED_PORT.getLocalPort();
  }

  // HTTP

  @Test
  void aHealthyServerPasses() throws Exception {
    try (TestServer server = TestServer.tcp(TestServer.responding(response("200 OK", "fine")))) {
      assertEquals(ProbeResult.passing("HTTP 200 OK"), probe(server, get()));
    }
  }

  @ParameterizedTest
  @CsvSource({"102 Processing", "103 Early Hints"})
  void judgesTheFinalResponseAfterAnInterimOne(String interim) throws Exception {
    String responses = "HTTP/1.1 " + interim + "\r\n\r\n" + response("200 OK", "fine");
    try (TestServer server = TestServer.tcp(TestServer.responding(responses))) {
      assertEquals(ProbeResult.passing("HTTP 200 OK"), probe(server, get()));
    }
  }

  @Test
  void sendsConfiguredRequest() throws Exception {
    AtomicReference<String> head = new AtomicReference<>();
    try (TestServer server =
        TestServer.tcp(socket -> {
          head.set(TestServer.readHead(socket));
          TestServer.write(socket, response("200 OK", ""));
        })) {
      CheckSpec.Http spec =
          new CheckSpec.Http(
              settings(20_000),
              "/health?deep=1&x=%20",
              "OPTIONS",
              new TreeMap<>(Map.of("host", "web.example.org", "X-Probe", "yes")),
              StatusRanges.SUCCESS,
              null,
              null);
      assertResult(Health.PASSING, "200", probe(server, spec));
      String lower = head.get().toLowerCase(java.util.Locale.ROOT);
      assertTrue(head.get().startsWith("OPTIONS /health?deep=1&x=%20 HTTP/1.1\r\n"), head.get());
      assertTrue(lower.contains("\r\nhost: web.example.org\r\n"), head.get());
      assertEquals(lower.indexOf("host:"), lower.lastIndexOf("host:"), head.get());
      assertTrue(lower.contains("\r\nx-probe: yes\r\n"), head.get());
      assertTrue(lower.contains("\r\nuser-agent: muster-check\r\n"), head.get());
      assertTrue(lower.contains("\r\naccept: text/plain, text/*, */*\r\n"), head.get());
    }
  }

  @Test
  void quotesAnErrorPageUnlessItRepeatsACredential() throws Exception {
    var spec =
        get(
            settings(20_000),
            StatusRanges.SUCCESS,
            null,
            null,
            Map.of("authorization", "Bearer hunter2hunter2"));
    for (String page : List.of("Bearer token expired", "Unknown token hunter2h...")) {
      try (TestServer server =
          TestServer.tcp(socket -> {
            TestServer.readHead(socket);
            TestServer.write(socket, response("401 Unauthorized", page));
          })) {
        String output = probe(server, spec).output();
        assertTrue(output.startsWith("HTTP 401"), output);
        assertEquals(!page.contains("hunter2"), output.contains(page), output);
      }
    }
  }

  @Test
  void acceptsTheResponsesThatConsulAccepts() throws Exception {
    for (String head :
        List.of(
            "200 OK\r\nSet-Cookie: " + "c".repeat(60_000),
            "103 Early Hints\r\n\r\nHTTP/1.1 200 OK")) {
      try (TestServer server = TestServer.tcp(TestServer.responding(response(head, "")))) {
        assertResult(Health.PASSING, "200", probe(server, get()));
      }
    }
  }

  @Test
  void cancellingAProbeClosesItsConnection() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    try (TestServer server =
        TestServer.tcp(socket -> {
          TestServer.readHead(socket);
          asked.countDown();
          while (socket.getInputStream().read() >= 0) {}
          closed.countDown();
        })) {
      var probe =
          PROBER.probe(
              new Target("127.0.0.1", server.port()), TestChecks.httpGet(settings(60_000), "/"));
      assertTrue(asked.await(20, TimeUnit.SECONDS));
      probe.cancel(false);
      assertTrue(closed.await(20, TimeUnit.SECONDS), "the connection was not closed");
    }
  }

  @Test
  void mapsStatusCodeToHealth() throws Exception {
    try (TestServer server =
        TestServer.tcp(TestServer.responding(response("503 Down", "db\tis\ngone")))) {
      assertEquals(ProbeResult.critical("HTTP 503 Down: db is gone"), probe(server, get()));
      assertResult(
          Health.PASSING, "HTTP 503", probe(server, get(StatusRanges.parse("200-299,503"), null)));
    }
    try (TestServer server =
        TestServer.tcp(TestServer.responding(response("429 Too Many Requests", "")))) {
      assertResult(Health.WARNING, "HTTP 429", probe(server, get()));
      assertResult(Health.PASSING, "HTTP 429", probe(server, get(StatusRanges.parse("429"), null)));
    }
  }

  @Test
  void aRedirectIsNotFollowed() throws Exception {
    try (TestServer other = TestServer.tcp(TestServer.responding(response("200 OK", "")));
        TestServer server =
            TestServer.tcp(
                TestServer.responding(
                    "HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:"
                        + other.port()
                        + "/\r\nContent-Length: 0\r\n\r\n"))) {
      assertResult(Health.CRITICAL, "HTTP 302", probe(server, get()));
      assertResult(Health.PASSING, "302", probe(server, get(StatusRanges.parse("302"), null)));
      assertEquals(0, other.connections());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/ok?full=1,               PASSING,  HTTP 200",
    "ok?full=1,                PASSING,  HTTP 200",
    "http://127.0.0.1:PORT/ok?full=1, PASSING, HTTP 200",
    "/down,                    CRITICAL, HTTP 503",
    "/health,                  CRITICAL, HTTP 302",
    "http://127.0.0.1:1/ok,    CRITICAL, HTTP 302",
    "//127.0.0.2:PORT/ok,      CRITICAL, HTTP 302",
    "mailto:a,                 CRITICAL, HTTP 302",
    "not a URI,                CRITICAL, HTTP 302",
  })
  void followsRedirectsWithinTheOriginOnRequest(String location, Health health, String output)
      throws Exception {
    try (TestServer server =
        TestServer.tcp(socket -> {
          String target = TestServer.readHead(socket).split(" ", 3)[1];
          String status =
              switch (target) {
                case "/health" -> "302 Found\r\nLocation: " + location;
                case "/ok?full=1" -> "200 OK";
                default -> "503 Unavailable";
              };
          TestServer.write(
              socket, response(status.replace("PORT", "" + socket.getLocalPort()), ""));
        })) {
      var spec =
          new CheckSpec.Http(
              settings(20_000),
              "/health",
              "GET",
              new TreeMap<>(),
              StatusRanges.SUCCESS,
              null,
              null,
              null,
              true);
      assertResult(health, output, probe(server, spec));
    }
  }

  @Test
  void theBodyIsSearched() throws Exception {
    try (TestServer server =
        TestServer.tcp(socket -> {
          TestServer.readHead(socket);
          TestServer.write(socket, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
          TestServer.write(socket, "5\r\naaaa\"\r\n");
          TestServer.write(socket, "6\r\nstatus\r\n4\r\n\":\"U\r\n3\r\nP\"}\r\n0\r\n\r\n");
        })) {
      assertResult(
          Health.PASSING, "200", probe(server, get(StatusRanges.SUCCESS, "\"status\":\"UP")));
      assertResult(
          Health.CRITICAL, "lacks the text", probe(server, get(StatusRanges.SUCCESS, "DOWN")));
    }
  }

  @Test
  void limitsReadOfEndlessBody() throws Exception {
    CountDownLatch closed = new CountDownLatch(1);
    try (TestServer server =
        TestServer.tcp(socket -> {
          TestServer.readHead(socket);
          TestServer.write(socket, "HTTP/1.1 200 OK\r\n\r\n");
          byte[] chunk = "x".repeat(8_192).getBytes(StandardCharsets.US_ASCII);
          try {
            while (true) {
              socket.getOutputStream().write(chunk);
            }
          } finally {
            closed.countDown();
          }
        })) {
      assertResult(
          Health.CRITICAL, "first 64 KiB", probe(server, get(StatusRanges.SUCCESS, "never")));
      assertTrue(closed.await(20, TimeUnit.SECONDS), "the connection was not closed");
      // Without an expected text, the body is not read.
      assertResult(Health.PASSING, "200", probe(server, get()));
    }
  }

  @Test
  void slowBodyTimesOut() throws Exception {
    TestServer.Behavior slowBody =
        socket -> {
          TestServer.readHead(socket);
          TestServer.write(socket, "HTTP/1.1 200 OK\r\n\r\n");
          while (true) {
            TestServer.write(socket, "x");
            Thread.sleep(5);
          }
        };
    try (TestServer server = TestServer.tcp(slowBody)) {
      assertUnanswered(
          "",
          assertTimesOut(
              "no response within %d ms",
              server,
              millis -> get(settings(millis), StatusRanges.SUCCESS, "never", null, Map.of())));
      assertResult(
          Health.CRITICAL,
          "",
          assertTimesOut(
              "HTTP 200",
              server,
              millis -> get(settings(millis), StatusRanges.parse("204"), null, null, Map.of())));
    }
  }

  @Test
  void unresponsiveServerTimesOut() throws Exception {
    AtomicInteger closed = new AtomicInteger();
    try (TestServer server =
        TestServer.tcp(socket -> {
          while (socket.getInputStream().read() >= 0) {}
          closed.incrementAndGet();
        })) {
      assertUnanswered(
          "",
          assertTimesOut(
              "no response within %d ms: waiting for the response",
              server, millis -> TestChecks.httpGet(settings(millis), "/")));
      assertUnanswered(
          "",
          assertTimesOut(
              "no response within %d ms: connecting",
              server,
              millis ->
                  get(
                      settings(millis),
                      StatusRanges.SUCCESS,
                      null,
                      CheckTlsSettings.DEFAULT,
                      Map.of())));
      assertUnanswered(
          "",
          assertTimesOut(
              "no response within %d ms",
              server, millis -> new CheckSpec.Grpc(settings(millis), "", null)));
      int all = server.connections() + 1; // Includes the extra connection that connections() opens.
      Await.until("all connections are closed", () -> closed.get() == all);
    }
  }

  @Test
  void connectionFailureIsUnanswered() throws Exception {
    assertUnanswered("refused", probe("127.0.0.1", refusedPort(), get()));
    try (TestServer server = TestServer.tcp(socket -> socket.setSoLinger(true, 0))) {
      assertUnanswered("", probe(server, get()));
    }
    try (TestServer server = TestServer.tcp(TestServer::readHead)) {
      assertUnanswered("waiting for the response", probe(server, get()));
    }
    try (TestServer server = TestServer.tcp(TestServer.responding("SSH-2.0-OpenSSH_9.2\r\n\r\n"))) {
      assertUnanswered("waiting for the response", probe(server, get()));
    }
    try (TestServer server =
        TestServer.tcp(
            TestServer.responding("HTTP/1.1 200 OK\r\nContent-Length: 90\r\n\r\ncut off"))) {
      assertUnanswered("200", probe(server, get(StatusRanges.SUCCESS, "never")));
    }
  }

  @Test
  void endlessHeadersFail() throws Exception {
    try (TestServer server =
        TestServer.tcp(socket -> {
          TestServer.readHead(socket);
          TestServer.write(socket, "HTTP/1.1 200 OK\r\n");
          while (true) {
            TestServer.write(socket, "x-more: " + "x".repeat(1_000) + "\r\n");
          }
        })) {
      assertUnanswered("", probe(server, get()));
    }
  }

  @Test
  void outputIsTruncatedAndPrintable() throws Exception {
    String body = "\u001b[31m\u0000" + "é".repeat(5_000);
    try (TestServer server =
        TestServer.tcp(socket -> {
          TestServer.readHead(socket);
          TestServer.write(socket, "HTTP/1.1 500 " + "r".repeat(2_000) + "\r\n\r\n" + body);
        })) {
      String output = probe(server, get()).output();
      int bytes = output.getBytes(StandardCharsets.UTF_8).length;
      assertTrue(bytes <= CheckLimits.OUTPUT_BYTES_MAX, bytes + " bytes");
      assertTrue(output.chars().noneMatch(Character::isISOControl), output);
    }
  }

  // TLS

  @Test
  void certificatesAreVerified(@TempDir Path directory) throws Exception {
    Certificates own = Certificates.of(directory, "dns:web.example.org");
    Certificates other = Certificates.of(directory, "dns:other.example.org");
    TestServer.Behavior healthy = TestServer.responding(response("200 OK", ""));
    try (TestServer server = TestServer.tls(own.keys(), healthy)) {
      assertResult(
          Health.PASSING,
          "200",
          tls(server, new CheckTlsSettings(true, "web.example.org", own.certificate())));
      assertResult(Health.PASSING, "200", tls(server, new CheckTlsSettings(false, null, null)));
      assertUnanswered(
          "connecting",
          tls(server, new CheckTlsSettings(true, "web.example.org", other.certificate())));
      assertUnanswered(
          "connecting",
          tls(server, new CheckTlsSettings(true, "web2.example.org", own.certificate())));
      assertUnanswered(
          "connecting", tls(server, new CheckTlsSettings(true, null, own.certificate())));
      assertUnanswered("connecting", tls(server, CheckTlsSettings.DEFAULT));
    }
    Certificates byAddress = Certificates.of(directory, "ip:127.0.0.1");
    try (TestServer server = TestServer.tls(byAddress.keys(), healthy)) {
      assertResult(
          Health.PASSING,
          "200",
          tls(server, new CheckTlsSettings(true, null, byAddress.certificate())));
    }
    try (TestServer server =
        TestServer.tcp(socket -> TestServer.write(socket, response("200 OK", "")))) {
      assertUnanswered("", tls(server, new CheckTlsSettings(false, null, null)));
    }
  }

  private static ProbeResult tls(TestServer server, CheckTlsSettings tls) {
    return probe(server, get(settings(20_000), StatusRanges.SUCCESS, null, tls, Map.of()));
  }

  // TCP

  @Test
  void tcpCheckPassesOnConnect() throws Exception {
    CheckSpec spec = new CheckSpec.Tcp(settings(20_000));
    CountDownLatch closed = new CountDownLatch(1);
    try (TestServer server =
        TestServer.tcp(socket -> {
          while (socket.getInputStream().read() >= 0) {}
          closed.countDown();
        })) {
      assertEquals(ProbeResult.passing("connected"), probe(server, spec));
      assertTrue(closed.await(20, TimeUnit.SECONDS), "the connection was not closed");
    }
    assertUnanswered("refused", probe("127.0.0.1", refusedPort(), spec));
  }

  private static ProbeResult get(CompletableFuture<ProbeResult> probe) throws Exception {
    return probe.get(30, TimeUnit.SECONDS);
  }
}
