package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SourceCounterTest {
  private final AtomicLong clockMillis = new AtomicLong();
  private final SourceCounter counter = new SourceCounter(clockMillis::get);

  @Test
  void countsOnlyTheApplicationsFailuresBetweenReadinessAndShutdown() {
    counter.errorLogged("early");
    var early = counter.startCall("early");
    assertEquals(List.of(), CountedSources.of(counter));
    counter.start(Map::of);
    early.fail();
    counter.errorLogged(Muster.class.getName());
    counter.errorLogged("job");
    counter.startCall("stock").finish(404);
    var redirected = counter.startCall("stock");
    redirected.finish(302);
    redirected.fail();
    counter.stop();
    counter.errorLogged("job");
    assertEquals(List.of("log:*=0", "log:job=1", "call:stock=1/2"), CountedSources.of(counter));
  }

  @Test
  void generatedNamesShareOneBucket() {
    counter.start(() ->
        IntStream.range(0, 100).boxed().collect(Collectors.toMap(i -> "quiet" + i, i -> false)));
    for (int i = 0; i < 10_000; i++) {
      counter.errorLogged("tenant " + i);
      counter.startCall("tenant" + i).fail();
    }
    counter.errorLogged("tenant 0");
    List<String> entries = CountedSources.of(counter);
    assertEquals(17 + 13 + 8, entries.size());
    assertTrue(
        entries.containsAll(List.of("log:*=9984", "log:tenant_0=2", "call:*=9988/9988")),
        entries::toString);
  }

  @Test
  void noNameBreaksTheHeaderOrRevealsAUrl() {
    counter.start(Map::of);
    Stream.of(null, "", "a\r\nb=ü,:", "x".repeat(500)).forEach(counter::errorLogged);
    counter.startCall("http://stock/items").fail();
    assertEquals(
        List.of("log:*=2", "log:a__b____=1", "log:" + "x".repeat(100) + "=1", "call:*=1/1"),
        CountedSources.of(counter));
  }

  @Test
  void listsOnlyLevelsThatDifferFromTheParents() {
    counter.start(() -> Map.of("", false, "org", false, "com.acme", true, "com.acme.a.Job", true));
    assertEquals(List.of("log:*=0", "off:*=1", "off:com.acme=0"), CountedSources.of(counter));
  }

  @Test
  void aSlowRefreshIsRare() {
    AtomicInteger refreshes = new AtomicInteger();
    counter.start(() -> {
      refreshes.incrementAndGet();
      clockMillis.addAndGet(200);
      return Map.of();
    });
    refreshes.set(0);
    for (int heartbeat = 0; heartbeat < 12; heartbeat++) {
      counter.refreshLoggingIfDue();
      clockMillis.addAndGet(5_000);
    }
    assertEquals(3, refreshes.get());
  }
}
