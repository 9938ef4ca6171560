package dev.muster.client;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Advances a timer quickly, but only while the client, the relays and the node have nothing to do.
 * A test can so use real sockets and default timeouts, and a slow machine causes no timeout.
 */
final class IdleClock implements AutoCloseable {
  private static final long TICK_MILLIS = 25;
  private static final Pattern WATCHED = Pattern.compile("main|relay|muster-client|HttpClient");

  final ManualTimer timer = new ManualTimer();
  private final AtomicInteger stops = new AtomicInteger();
  private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();

  IdleClock() {
    ticker.scheduleWithFixedDelay(this::tick, 0, 1, TimeUnit.MILLISECONDS);
  }

  void sleep(long millis) {
    if (millis > 0) {
      CompletableFuture<Void> due = new CompletableFuture<>();
      timer.after(millis, () -> due.complete(null));
      due.join();
    }
  }

  /** Stops the clock during work that another process does. */
  <T> T stoppedDuring(Callable<T> work) throws Exception {
    stops.incrementAndGet();
    try {
      return work.call();
    } finally {
      stops.decrementAndGet();
    }
  }

  private void tick() {
    if (stops.get() == 0 && !isComputing()) {
      timer.advance(TICK_MILLIS);
    }
  }

  private static boolean isComputing() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
        .filter(Objects::nonNull)
        .filter(thread -> thread.getThreadState() == Thread.State.RUNNABLE && !thread.isInNative())
        .anyMatch(thread -> WATCHED.matcher(thread.getThreadName()).lookingAt());
  }

  @Override
  public void close() {
    ticker.shutdownNow();
  }
}
