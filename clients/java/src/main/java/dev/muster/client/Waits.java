package dev.muster.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** Waits on the caller's thread until servers say that something is so. */
final class Waits {
  private Waits() {}

  /**
   * How long somebody wants to wait.
   *
   * @throws IllegalArgumentException if that is not at all
   */
  static long millis(Duration max) {
    if (max.isNegative() || max.isZero()) {
      throw new IllegalArgumentException("the wait must be positive, not " + max);
    }
    Duration most = Duration.ofMillis(Limits.CLAIM_MILLIS_MAX);
    return max.compareTo(most) > 0 ? most.toMillis() : Math.max(1, max.toMillis());
  }

  /**
   * Asks again and again until it is so, or the time is up.
   *
   * @param ask asks once; takes for how many seconds a server may wait until it is so
   * @return the last answer
   */
  static Body until(Muster.Parts parts, Duration max, IntFunction<Body> ask, Predicate<Body> isSo) {
    Timer timer = parts.timer();
    long endMillis = timer.nowMillis() + millis(max);
    while (true) {
      long askedMillis = timer.nowMillis();
      Body told = ask.apply(seconds(endMillis - askedMillis, parts.pollWaitSeconds()));
      long nowMillis = timer.nowMillis();
      if (isSo.test(told) || nowMillis >= endMillis) {
        return told;
      }
      if (nowMillis - askedMillis < Limits.IDLE_POLL_MILLIS_MIN) { // it did not wait
        pause(Math.min(Limits.IDLE_POLL_MILLIS_MIN, endMillis - nowMillis));
      }
    }
  }

  /** How long a server may wait of the time that is left, which is rounded up. */
  static int seconds(long leftMillis, int pollWaitSeconds) {
    long left = leftMillis / 1_000 + (leftMillis % 1_000 == 0 ? 0 : 1);
    int most = Math.min(pollWaitSeconds, Limits.CLAIM_WAIT_SECONDS_MAX);
    return (int) Math.max(1, Math.min(left, most));
  }

  /** Not by the client's timer: that stops when the client is closed, and somebody waits here. */
  private static void pause(long millis) {
    var unused =
        Futures.join(
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS));
  }
}
