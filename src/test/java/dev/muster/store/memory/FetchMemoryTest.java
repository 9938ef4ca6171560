package dev.muster.store.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.concurrent.Threads;
import dev.muster.store.memory.FetchMemory.TooLargeException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FetchMemoryTest {
  private static final long MIB = 1 << 20;

  /** The pool has 3 MiB, one fetch can have 21 MiB, and 8 MiB can be retained. */
  private final FetchMemory memory = new FetchMemory(24 * MIB);

  private void fetch(long mebibytes) {
    memory.run(() -> memory.current().charge(mebibytes * MIB));
  }

  @Test
  void largeFetchesQueueWhileSmallOnesRun() throws InterruptedException {
    var attempts = new AtomicInteger();
    var finished = new AtomicBoolean();
    var second =
        new Thread(() ->
            memory.run(() -> {
              attempts.incrementAndGet();
              memory.current().charge(21 * MIB);
              finished.set(true);
            }));
    memory.run(() -> {
      memory.current().charge(21 * MIB);
      second.start();
      Await.until("the second fetch waits", () -> second.getState() == Thread.State.WAITING);
      CompletableFuture.runAsync(() -> fetch(3), Threads.perTask("small")).join();
      assertFalse(finished.get());
    });
    second.join();
    assertTrue(finished.get());
    assertEquals(2, attempts.get());
  }

  @Test
  void namesTheLimitEvenIfTheTaskHidesTheRejection() {
    var failure =
        assertThrows(
            TooLargeException.class,
            () ->
                memory.run(() -> {
                  try {
                    memory.current().charge(22 * MIB);
                  } catch (TooLargeException rejected) {
                    throw new IOException("A library's own message");
                  }
                }));
    assertTrue(failure.getMessage().contains("21 MiB"), failure::getMessage);
    fetch(21);
  }

  @Test
  void retainedMemoryShrinksTheLimitUntilItIsClosed() {
    try (var retention = memory.retention()) {
      retention.resize(8 * MIB);
      assertThrows(TooLargeException.class, () -> memory.retention().resize(1));
      assertThrows(TooLargeException.class, () -> fetch(14));
      fetch(13);
    }
    fetch(21);
  }

  @Test
  void lateChargesOfAnEndedFetchAreRejected() {
    FetchMemory.Fetch ended = memory.call(memory::current);
    assertThrows(TooLargeException.class, () -> ended.charge(1));
    assertThrows(TooLargeException.class, () -> memory.current().charge(2 * MIB));
  }
}
