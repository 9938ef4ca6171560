package dev.muster.bench;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a task at a fixed rate on its own thread until it is closed. */
final class PeriodicTask implements AutoCloseable {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private volatile Exception failure;

  interface Task {
    void run() throws Exception;
  }

  PeriodicTask(Duration period, Task task) {
    var unused =
        thread.scheduleAtFixedRate(
            () -> {
              try {
                task.run();
              } catch (Exception failed) {
                failure = failed;
              }
            },
            0,
            period.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  /** Rethrows the task's latest failure, which invalidates the measurement. */
  void requireSuccess() throws Exception {
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
