package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Connections;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchRetriesTest {
  private final ManualTimer timer = new ManualTimer();
  private final Connections connections =
      new Connections(List.of(URI.create("http://node")), timer, new FixedRandom(0), 1_000);
  private final WatchRetries retries = new WatchRetries(connections, new Turns(timer), timer);
  private final List<String> polled = new ArrayList<>();

  private static Backoff backoff(double jitter, int failures) {
    Backoff backoff = new Backoff(new FixedRandom(jitter), Backoff.MAX_MILLIS);
    for (int i = 0; i < failures; i++) {
      backoff.nextMillis(0);
    }
    return backoff;
  }

  @Test
  void aRoundOutlivesTheWatchThatBeganIt() {
    var first = retries.schedule(backoff(0.1, 0), 0, () -> polled.add("closed"));
    retries.schedule(backoff(0.5, 0), 0, () -> polled.add("a"));
    retries.schedule(backoff(0.9, 0), 0, () -> polled.add("b"));
    first.cancel();

    timer.advance(20);

    assertEquals(List.of("a", "b"), polled);
  }

  @Test
  void aLongBackoffOrARetryAfterConcernsOnlyItsWatch() {
    retries.schedule(backoff(0.5, 10), 0, () -> polled.add("forbidden"));
    retries.schedule(backoff(0.5, 0), 0, () -> polled.add("healthy"));
    retries.schedule(backoff(0.5, 0), 1_000, () -> polled.add("throttled"));

    timer.advance(1_000);

    assertEquals(List.of("healthy"), polled);
  }
}
