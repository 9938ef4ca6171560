package dev.muster.bench;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a task at a fixed rate on its own thread until it is closed. */
final class Repeated implements AutoCloseable {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private volatile Exception failure;

  interface Task {
    void run() throws Exception;
  }

  Repeated(Duration every, Task task) {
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
            every.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  /** Rethrows the task's latest failure, which invalidates the measurement. */
  void demandSuccess() throws Exception {
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
