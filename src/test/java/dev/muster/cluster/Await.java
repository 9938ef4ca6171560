package dev.muster.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** Configures Awaitility for all tests. */
public final class Await {
  private static final Duration PROCESS_POLL_INTERVAL = Duration.ofMillis(50);
  private static final long RETRY_PAUSE_MILLIS = 20;

  private Await() {}

  /**
   * Starts a wait that polls at once, then every 5 ms, for up to two minutes.
   *
   * <p>The condition runs on the caller's thread, so it may use objects that are not thread-safe.
   * An exception from the condition ends the wait, but one on another thread does not.
   */
  public static ConditionFactory that(String description) {
    return Awaitility.await(description)
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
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

  /** Sleeps briefly, so that a client of a workload does not retry in a busy loop. */
  static void pause() {
    try {
      Thread.sleep(RETRY_PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
