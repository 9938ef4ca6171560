package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private final ManualTimer timer = new ManualTimer();
  private final Turns turns = new Turns(timer);
  private final Map<String, CompletableFuture<String>> started = new LinkedHashMap<>();

  private CompletableFuture<String> take(String name, long patienceMillis) {
    return turns.take(
        patienceMillis, () -> started.computeIfAbsent(name, any -> new CompletableFuture<>()));
  }

  @Test
  void runsOneRequestAtATimeInOrder() {
    var first = take("first", 1_000);
    var second = take("second", 1_000);
    take("third", 1_000);
    assertEquals(Set.of("first"), started.keySet());

    started.get("first").complete("done");
    assertEquals("done", first.join());
    assertEquals(Set.of("first", "second"), started.keySet());
    started.get("second").completeExceptionally(new IllegalStateException());
    assertTrue(second.isCompletedExceptionally());
    assertEquals(Set.of("first", "second", "third"), started.keySet());
    assertEquals(List.of(), timer.delays());
  }

  @Test
  void aHangingRequestDelaysAHeartbeatOnlyByItsPatience() {
    take("report", 1_000);
    take("heartbeat", 200);
    timer.advance(199);
    assertEquals(Set.of("report"), started.keySet());
    timer.advance(1);
    assertEquals(Set.of("report", "heartbeat"), started.keySet());
  }

  @Test
  void aLongQueueOfImmediateFailuresDoesNotOverflowTheStack() {
    take("first", 1_000);
    var failing =
        IntStream.range(0, 5_000)
            .mapToObj(i ->
                turns.take(
                    1_000, () -> CompletableFuture.failedFuture(new IllegalStateException())))
            .toList();
    started.get("first").complete("done");
    assertTrue(failing.stream().allMatch(CompletableFuture::isCompletedExceptionally));
  }
}
