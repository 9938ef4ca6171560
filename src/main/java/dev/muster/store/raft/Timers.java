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
final class Timers implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(Timers.class);

  private final List<ScheduledExecutorService> threads = new ArrayList<>();

  /** Runs the task with a fixed delay, which also precedes the first run. */
  synchronized void every(Duration pause, String name, Runnable task) {
    ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory(name, true));
    threads.add(thread);
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (RuntimeException unexpected) {
            LOG.errorf(unexpected, "%s failed; it will run again", name);
          }
        };
    var unused =
        thread.scheduleWithFixedDelay(
            guarded, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized void close() {
    threads.forEach(ScheduledExecutorService::shutdownNow);
  }
}
