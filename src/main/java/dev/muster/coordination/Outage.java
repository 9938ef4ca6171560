package dev.muster.coordination;

import dev.muster.ledger.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that the cluster has not answered, until it answers again. Those who have waited for
 * their turn meanwhile have waited for long enough: if each tried in turn, the last would learn of
 * it after as many time-outs as there are before it.
 */
final class Outage {
  private final LongSupplier nanos;
  private volatile @Nullable Vain last;

  /** When somebody asked the cluster in vain. */
  private record Vain(long beganNanos, long endedNanos) {
    /** Whether one has waited through it, or through half of it at least. */
    boolean covers(long sinceNanos) {
      return endedNanos - sinceNanos >= (endedNanos - beganNanos) / 2 && endedNanos > sinceNanos;
    }
  }

  Outage(LongSupplier nanos) {
    this.nanos = nanos;
  }

  long now() {
    return nanos.getAsLong();
  }

  /** Does the work, unless whoever wants it has waited since then in vain. */
  <T> CompletableFuture<T> unlessOver(long sinceNanos, Supplier<CompletableFuture<T>> work) {
    Vain vain = last;
    if (vain != null && vain.covers(sinceNanos)) {
      return CompletableFuture.failedFuture(
          new UnavailableException(
              UnavailableException.Outcome.NOT_DONE,
              "The request was not attempted because the cluster did not respond to the"
                  + " requests queued before it."));
    }
    long beganNanos = now();
    return work.get()
        .whenComplete(
            (value, failure) -> last = isUnavailable(failure) ? new Vain(beganNanos, now()) : null);
  }

  private static boolean isUnavailable(@Nullable Throwable failure) {
    return failure instanceof UnavailableException
        || (failure instanceof CompletionException
            && failure.getCause() instanceof UnavailableException);
  }
}
