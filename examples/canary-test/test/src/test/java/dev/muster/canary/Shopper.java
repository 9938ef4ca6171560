package dev.muster.canary;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Calls the checkout of one process at a fixed rate, however slowly that responds. Thread-safe. */
final class Shopper {
  private static final int CALLS_PER_SECOND = 5;

  private final String url;
  private long resetNanos = System.nanoTime();
  private int successes;
  private int failures;
  private int lastStatus;

  /** The number of calls in a row that have had the last status. */
  private int streak;

  Shopper(int port) {
    this.url = "http://127.0.0.1:" + port + "/checkout";
  }

  void start(ScheduledExecutorService timer, Executor callers) {
    var _ =
        timer.scheduleAtFixedRate(
            () -> callers.execute(this::call), 0, 1_000 / CALLS_PER_SECOND, TimeUnit.MILLISECONDS);
  }

  private void call() {
    long startNanos = System.nanoTime();
    record(Servers.get(url).status(), startNanos);
  }

  private synchronized void record(int status, long startNanos) {
    // A slow call from before the reset can succeed with the previous configuration.
    successes += status == 200 && startNanos - resetNanos >= 0 ? 1 : 0;
    failures += status >= 400 ? 1 : 0;
    streak = status == lastStatus ? streak + 1 : 1;
    lastStatus = status;
  }

  /** Returns for how long all calls have had this status. */
  synchronized int secondsOf(int status) {
    return status == lastStatus ? streak / CALLS_PER_SECOND : 0;
  }

  /** Returns how many seconds' worth of calls got an error since the reset. */
  synchronized double failedSeconds() {
    return (double) failures / CALLS_PER_SECOND;
  }

  synchronized int successes() {
    return successes;
  }

  synchronized void reset() {
    resetNanos = System.nanoTime();
    successes = 0;
    failures = 0;
    streak = 0;
  }
}
