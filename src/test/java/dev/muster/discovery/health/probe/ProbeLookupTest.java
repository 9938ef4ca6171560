package dev.muster.discovery.health.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.health.probe.Prober.Target;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Probes of host names, with a fake resolver. */
class ProbeLookupTest {
  private static final int SHORT_MILLIS = 300;

  private static CheckSettings settings(long timeoutMillis) {
    return TestChecks.withTiming(CheckSettings.of("check"), 60_000, timeoutMillis);
  }

  @Test
  void checksHostNamesWithUnderscores() throws Exception {
    NameResolver loopback = name -> List.of(InetAddress.getLoopbackAddress());
    try (TestServer server =
            TestServer.tcp(TestServer.responding("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"));
        VertxProber prober = new VertxProber(AddressPolicy.of(List.of("127.0.0.1/32")), loopback)) {
      assertEquals(
          ProbeResult.passing("HTTP 200 OK"),
          get(
              prober.probe(
                  new Target("my_app_1", server.port()),
                  TestChecks.httpGet(settings(20_000), "/health"))));
    }
  }

  @Test
  void resolvesOnceAndChecksEveryAddress() throws Exception {
    CheckSpec spec = new CheckSpec.Tcp(settings(20_000));
    AtomicInteger lookups = new AtomicInteger();
    InetAddress allowed = InetAddress.getLoopbackAddress();
    InetAddress denied = InetAddress.getByName("127.9.9.9");
    NameResolver rebinding =
        name -> {
          if (name.equals("unknown.example.org")) {
            throw new UnknownHostException(name + ": Name or service not known");
          }
          return lookups.getAndIncrement() % 2 == 0 ? List.of(allowed) : List.of(allowed, denied);
        };
    try (TestServer server = TestServer.tcp(socket -> socket.getInputStream().read());
        VertxProber prober =
            new VertxProber(AddressPolicy.of(List.of("127.0.0.1/32")), rebinding)) {
      Target target = new Target("db.example.org", server.port());
      assertEquals(ProbeResult.passing("connected"), get(prober.probe(target, spec)));
      assertEquals(1, lookups.get());
      assertEquals(
          new ProbeResult.Refused("127.9.9.9 is not allowed by muster.checks.allow"),
          get(prober.probe(target, spec)));
      assertEquals(1, server.connections());
      assertEquals(
          new ProbeResult.Refused("127.9.9.9 is not allowed by muster.checks.allow"),
          get(prober.probe(new Target("127.9.9.9", server.port()), spec)));
      assertEquals(
          new ProbeResult.Unanswered("the host name unknown.example.org is not known"),
          get(prober.probe(new Target("unknown.example.org", 1), spec)));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db.example.org: Temporary failure in name resolution",
        "db.example.org: Try again",
        "db.example.org" // a failure from the JDK's cache
      })
  void skipsProbeWhenDnsServerFails(String failure) throws Exception {
    assertInstanceOf(ProbeResult.Skipped.class, probeWithFailingLookup(failure));
  }

  private ProbeResult probeWithFailingLookup(String failure) throws Exception {
    NameResolver failing =
        name -> {
          throw new UnknownHostException(failure);
        };
    try (VertxProber prober = new VertxProber(AddressPolicy.of(List.of("127.0.0.1/32")), failing)) {
      CheckSpec spec = new CheckSpec.Tcp(settings(SHORT_MILLIS));
      return get(prober.probe(new Target("db.example.org", 1), spec));
    }
  }

  @Test
  void skipsProbeWhenLookupTimesOut() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    NameResolver hanging =
        name -> {
          try {
            never.await();
          } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
          }
          throw new UnknownHostException(name);
        };
    try {
      int millis = SHORT_MILLIS;
      long timedOut = countTimedOutLookups(hanging, millis);
      while (timedOut < 8 && millis < 10_000) { // The lookups had no time to start.
        millis *= 4;
        timedOut = countTimedOutLookups(hanging, millis);
      }
      assertEquals(8, timedOut, "only eight lookups run concurrently");
    } finally {
      never.countDown();
    }
  }

  /** Starts twenty probes, and returns how many began their lookup and timed out. */
  private static long countTimedOutLookups(NameResolver hanging, int timeoutMillis)
      throws Exception {
    try (VertxProber prober = new VertxProber(AddressPolicy.of(List.of("127.0.0.1/32")), hanging)) {
      CheckSpec spec = new CheckSpec.Tcp(settings(timeoutMillis));
      List<CompletableFuture<ProbeResult>> probes =
          IntStream.range(0, 20)
              .mapToObj(i -> prober.probe(new Target("slow.example.org", 1), spec))
              .toList();
      long timedOut = 0;
      for (CompletableFuture<ProbeResult> probe : probes) {
        ProbeResult.Skipped skipped = assertInstanceOf(ProbeResult.Skipped.class, get(probe));
        timedOut += skipped.output().contains("timed out") ? 1 : 0;
      }
      return timedOut;
    }
  }

  private static ProbeResult get(CompletableFuture<ProbeResult> probe) throws Exception {
    return probe.get(30, TimeUnit.SECONDS);
  }
}
