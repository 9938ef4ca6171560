package dev.muster.client;

import dev.muster.client.internal.concurrent.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** Long-polls for a condition on the caller's thread. */
final class Waits {
  private Waits() {}

  /**
   * Converts a caller's wait to bounded milliseconds.
   *
   * @throws IllegalArgumentException if it is not positive
   */
  static long millis(Duration max) {
    if (max.isNegative() || max.isZero()) {
      throw new IllegalArgumentException("the wait must be positive, not " + max);
    }
    Duration limit = Duration.ofMillis(Limits.CLAIM_MILLIS_MAX);
    return max.compareTo(limit) > 0 ? limit.toMillis() : Math.max(1, max.toMillis());
  }

  /**
   * Polls until the condition holds or the time is up.
   *
   * @param poll sends one request, given the seconds that the server may wait
   * @return the last response
   */
  static JsonBody until(
      Muster.ClientContext context,
      Duration max,
      IntFunction<JsonBody> poll,
      Predicate<JsonBody> condition) {
    Timer timer = context.timer();
    long endMillis = timer.nowMillis() + millis(max);
    while (true) {
      long sentMillis = timer.nowMillis();
      JsonBody body = poll.apply(seconds(endMillis - sentMillis, context.pollWaitSeconds()));
      long nowMillis = timer.nowMillis();
      if (condition.test(body) || nowMillis >= endMillis) {
        return body;
      }
      if (nowMillis - sentMillis
          < Limits.IDLE_POLL_MILLIS_MIN) { // The server did not hold the request.
        pause(Math.min(Limits.IDLE_POLL_MILLIS_MIN, endMillis - nowMillis));
      }
    }
  }

  /** Returns the wait for one request: the remaining time rounded up, within the limits. */
  static int seconds(long leftMillis, int pollWaitSeconds) {
    long leftSeconds = leftMillis / 1_000 + (leftMillis % 1_000 == 0 ? 0 : 1);
    int limit = Math.min(pollWaitSeconds, Limits.CLAIM_WAIT_SECONDS_MAX);
    return (int) Math.max(1, Math.min(leftSeconds, limit));
  }

  /** Sleeps without the client's timer, which stops when the client is closed. */
  private static void pause(long millis) {
    var unused =
        Futures.join(
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS));
  }
}
