package dev.muster.store.replicated.write;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WriteQueuesTest {
  private static final Path PATH = Path.of("/a");

  private final WriteQueues queues = new WriteQueues();
  private final List<String> started = new ArrayList<>();

  private CompletableFuture<String> work(String name, CompletableFuture<String> until) {
    return queues.run(
        PATH,
        () -> {
          started.add(name);
          return until;
        });
  }

  @Test
  void runsWritesInOrder() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> one = work("one", first);
    CompletableFuture<String> two = work("two", CompletableFuture.completedFuture("2"));
    assertEquals(List.of("one"), started);
    assertFalse(two.isDone());

    first.complete("1");

    assertEquals("1", one.join());
    assertEquals("2", two.join());
    assertEquals(List.of("one", "two"), started);
    assertEquals(0, queues.activePathCount());
  }

  @Test
  void continuesAfterFailure() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> one = work("one", first);
    CompletableFuture<String> two =
        queues.run(
            PATH,
            () -> {
              throw new IllegalStateException("rejected");
            });
    CompletableFuture<String> three = work("three", CompletableFuture.completedFuture("3"));

    first.completeExceptionally(new IllegalStateException("failed"));

    assertTrue(one.isCompletedExceptionally());
    assertTrue(two.isCompletedExceptionally());
    assertEquals("3", three.join());
    assertEquals(0, queues.activePathCount());
  }

  @Test
  void otherPathsDoNotWait() {
    work("one", new CompletableFuture<>());
    CompletableFuture<String> other =
        queues.run(Path.of("/b"), () -> CompletableFuture.completedFuture("other"));
    assertEquals("other", other.join());
    assertEquals(1, queues.activePathCount());
  }

  @Test
  void longQueueDoesNotOverflowStack() {
    CompletableFuture<String> first = new CompletableFuture<>();
    work("first", first);
    CompletableFuture<String> last = CompletableFuture.completedFuture("");
    // Already wrapped, so that no stack trace is captured per write.
    var failure = new CompletionException(new IllegalStateException());
    for (int i = 0; i < 200_000; i++) {
      last = queues.run(PATH, () -> CompletableFuture.failedFuture(failure));
    }
    first.complete("1");
    assertTrue(last.isCompletedExceptionally());
    assertEquals(0, queues.activePathCount());
  }

  @Test
  void callbackCanQueueAnotherWrite() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> again =
        work("one", first)
            .thenCompose(result -> work("again", CompletableFuture.completedFuture("2")));
    first.complete("1");
    assertEquals("2", again.join());
  }

  @Test
  void neverRunsTwoWritesConcurrently() throws Exception {
    AtomicInteger running = new AtomicInteger();
    AtomicInteger maxRunning = new AtomicInteger();
    CountDownLatch done = new CountDownLatch(4_000);
    List<Thread> threads = new ArrayList<>();
    for (int t = 0; t < 4; t++) {
      Thread thread =
          new Thread(() -> {
            for (int i = 0; i < 1_000; i++) {
              var unused =
                  queues
                      .run(
                          PATH,
                          () -> {
                            maxRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
                            return CompletableFuture.supplyAsync(running::decrementAndGet);
                          })
                      .whenComplete((value, failure) -> done.countDown());
            }
          });
      threads.add(thread);
      thread.start();
    }
    assertTrue(done.await(30, TimeUnit.SECONDS));
    for (Thread thread : threads) {
      thread.join();
    }
    assertEquals(1, maxRunning.get());
    assertEquals(0, queues.activePathCount());
  }
}
