package dev.muster.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.pollinterval.PollInterval;

/** Configures Awaitility for all tests. */
public final class Await {
  private static final Duration PROCESS_POLL_INTERVAL = Duration.ofMillis(50);
  private static final long RETRY_PAUSE_MILLIS = 20;

  private Await() {}

  /**
   * Starts a wait that polls at once, then at most every 5 ms, for up to two minutes.
   *
   * <p>The condition runs on the caller's thread, so it may use objects that are not thread-safe.
   * An exception from the condition ends the wait, but one on another thread does not.
   */
  public static ConditionFactory that(String description) {
    return Awaitility.await(description)
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(new Backoff())
        .pollInSameThread()
        .dontCatchUncaughtExceptions();
  }

  /** Waits for a condition with the defaults of {@link #that}. */
  public static void until(String description, Callable<Boolean> condition) {
    that(description).until(condition);
  }

  /**
   * Waits for a condition of another process, which may be unreachable for a while. An exception
   * therefore counts as false, but a failed assertion ends the wait.
   *
   * @param description is evaluated at the timeout, so it can quote a log or the last response
   */
  public static void until(
      Duration timeout, Supplier<String> description, Callable<Boolean> condition) {
    try {
      that("process")
          .atMost(timeout)
          .pollInterval(PROCESS_POLL_INTERVAL)
          .ignoreExceptionsMatching(
              failure -> failure instanceof Exception && !(failure instanceof InterruptedException))
          .until(condition);
    } catch (ConditionTimeoutException timedOut) {
      throw new AssertionError("not within " + timeout + ": " + description.get(), timedOut);
    }
  }

  /**
   * Polls an expensive condition, such as a request, less often once a wait has lasted a second.
   * Otherwise the polls could take a whole core from the server that the test waits for.
   */
  private static final class Backoff implements PollInterval {
    private static final long EAGER_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long INTERVAL_NANOS_MIN = Duration.ofMillis(5).toNanos();
    private static final long INTERVAL_NANOS_MAX = Duration.ofMillis(100).toNanos();
    private static final int INTERVAL_PER_COST = 5;

    private final long startNanos = System.nanoTime();
    private long polledNanos = startNanos;

    @Override
    public Duration next(int polls, Duration previous) {
      long nowNanos = System.nanoTime();
      long costNanos = nowNanos - startNanos < EAGER_NANOS ? 0 : nowNanos - polledNanos;
      long intervalNanos =
          Math.max(INTERVAL_NANOS_MIN, Math.min(INTERVAL_PER_COST * costNanos, INTERVAL_NANOS_MAX));
      polledNanos = nowNanos + intervalNanos;
      return Duration.ofNanos(intervalNanos);
    }
  }

  /** Sleeps briefly, so that a client of a workload does not retry in a busy loop. */
  public static void pause() {
    try {
      Thread.sleep(RETRY_PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
