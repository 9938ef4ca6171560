package dev.muster.subscription;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/** Counts requests that exceeded a limit. No drain completes while the count is above zero. */
final class UntrackedRequests {
  private final LongSupplier clockMillis;
  private int open;
  private int total;
  private long expiresAtMillis = Long.MIN_VALUE;

  UntrackedRequests(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
  }

  synchronized Subscription add() {
    open++;
    total++;
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (closed.compareAndSet(false, true)) {
        requestEnded();
      }
    };
  }

  private synchronized void requestEnded() {
    open--;
    expiresAtMillis = clockMillis.getAsLong() + SubscriberLimits.RETENTION_MILLIS;
  }

  /** Returns the count, which resets once all the requests would have expired if tracked. */
  synchronized int count() {
    if (open == 0 && clockMillis.getAsLong() >= expiresAtMillis) {
      total = 0;
    }
    return total;
  }
}
