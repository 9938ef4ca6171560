package dev.muster.store.replicated.write;

import dev.muster.store.replicated.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fails the writes that were queued during a cluster timeout. Otherwise each would wait for a
 * timeout of its own, one after another.
 */
final class OutageTracker {
  private final LongSupplier nanos;
  private volatile @Nullable Timeout lastTimeout;

  private record Timeout(long beganNanos, long endedNanos) {
    /** Returns whether a write was queued for at least half of this timeout. */
    boolean covers(long queuedNanos) {
      return endedNanos - queuedNanos >= (endedNanos - beganNanos) / 2 && endedNanos > queuedNanos;
    }
  }

  OutageTracker(LongSupplier nanos) {
    this.nanos = nanos;
  }

  long now() {
    return nanos.getAsLong();
  }

  /** Runs the work, unless it was queued for at least half of the latest timeout. */
  <T> CompletableFuture<T> runUnlessTimedOut(
      long queuedNanos, Supplier<CompletableFuture<T>> work) {
    Timeout timeout = lastTimeout;
    if (timeout != null && timeout.covers(queuedNanos)) {
      return CompletableFuture.failedFuture(
          new UnavailableException(
              UnavailableException.Outcome.NOT_DONE,
              "The request was not attempted because the cluster did not respond to the"
                  + " requests queued before it."));
    }
    long beganNanos = now();
    return work.get()
        .whenComplete((value, failure) ->
            lastTimeout = isUnavailable(failure) ? new Timeout(beganNanos, now()) : null);
  }

  private static boolean isUnavailable(@Nullable Throwable failure) {
    return failure instanceof UnavailableException
        || (failure instanceof CompletionException
            && failure.getCause() instanceof UnavailableException);
  }
}
