package dev.muster.cli.run;

import java.time.Duration;

/**
 * Decides when an unchanged consent is sent again: every five seconds, or once a minute while the
 * process is quiet. Times are those of {@link System#nanoTime}. Not thread-safe.
 */
final class ConsentPace {
  private static final long POLL_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long QUIET_NANOS = Duration.ofMinutes(1).toNanos();

  private long sentNanos;

  /** When the last poll was sent or skipped. A process that stops being quiet keeps this rhythm. */
  private long polledNanos;

  private boolean mayBeQuiet;

  /** Notes a request that got a response, and whether that allowed the process to be quiet. */
  void onAnswered(long requestNanos, boolean isQuiet) {
    sentNanos = requestNanos;
    polledNanos = requestNanos;
    mayBeQuiet = isQuiet;
  }

  /**
   * Returns whether to ask now.
   *
   * @param settledNanos for how long the process has had neither news nor a pending restart
   */
  boolean isDue(long nowNanos, long settledNanos) {
    if (nowNanos - polledNanos < POLL_NANOS) {
      return false;
    }
    polledNanos = nowNanos;
    return !mayBeQuiet || settledNanos < QUIET_NANOS || nowNanos - sentNanos >= QUIET_NANOS;
  }
}
