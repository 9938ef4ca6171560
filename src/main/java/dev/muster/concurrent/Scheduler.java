package dev.muster.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jboss.logging.Logger;

/**
 * Runs periodic jobs and single tasks on one thread, which starts with the first of them. A job
 * that others must not delay needs its own scheduler.
 *
 * <p>A periodic job that throws is logged and runs again. That includes errors, which would
 * otherwise cancel the job silently. An exhausted heap never gets here: the server runs with {@code
 * ExitOnOutOfMemoryError}.
 */
public final class Scheduler extends ScheduledThreadPoolExecutor {
  public Scheduler(String threadName) {
    super(1, task -> Threads.create(threadName, task));
  }

  /** Runs the job with a fixed delay between runs, which also precedes the first run. */
  public void repeat(Duration delay, Runnable job) {
    long nanos = delay.toNanos();
    var _ = scheduleWithFixedDelay(() -> runLoggingFailure(job), nanos, nanos, NANOSECONDS);
  }

  /** Runs the job now and then once per period. A slow run is followed by the next at once. */
  public void repeatAtFixedRate(Duration period, Runnable job) {
    var _ = scheduleAtFixedRate(() -> runLoggingFailure(job), 0, period.toNanos(), NANOSECONDS);
  }

  /** Runs a periodic job, or a step whose failure must not skip the job's other steps. */
  public static void runLoggingFailure(Runnable job) {
    try {
      job.run();
    } catch (Throwable failure) {
      // The logger is not a constant, so that the command line starts without the logging system.
      Logger.getLogger(Scheduler.class)
          .errorf(
              failure, "A job of %s failed; it will run again", Thread.currentThread().getName());
    }
  }
}
