package dev.muster.store.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jgroups.util.DefaultThreadFactory;

/** Runs each periodic task on its own thread, so that a blocked task cannot delay another. */
final class PeriodicTasks implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(PeriodicTasks.class);

  private final List<ScheduledExecutorService> executors = new ArrayList<>();

  /** Runs the task with a fixed delay, which also precedes the first run. */
  synchronized void schedule(Duration delay, String name, Runnable task) {
    ScheduledExecutorService executor =
        Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory(name, true));
    executors.add(executor);
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            LOG.errorf(e, "%s failed; it will run again", name);
          }
        };
    var unused =
        executor.scheduleWithFixedDelay(
            guarded, delay.toMillis(), delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void close() {
    executors.forEach(ScheduledExecutorService::shutdownNow);
  }
}
