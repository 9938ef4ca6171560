package dev.muster.store.watch;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * A future that runs a callback exactly once when it succeeds, fails, is cancelled or times out, so
 * that its issuer can unregister it.
 */
public abstract class TrackedFuture<T> extends CompletableFuture<T> {

  /** Called once, on the thread that completed the future. */
  protected abstract void onDone();

  // Every kind of completion, including a timeout, goes through one of these three methods.

  @Override
  public final boolean complete(T value) {
    return notifyIf(super.complete(value));
  }

  @Override
  public final boolean completeExceptionally(Throwable failure) {
    return notifyIf(super.completeExceptionally(failure));
  }

  @Override
  public final boolean cancel(boolean mayInterrupt) {
    // super.cancel also returns true if the future was already cancelled.
    return notifyIf(super.completeExceptionally(new Cancelled())) || isCancelled();
  }

  /** Has no stack trace, because every long poll that completes cancels its other watches. */
  private static final class Cancelled extends CancellationException {
    private static final long serialVersionUID = 1L;

    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }
  }

  private boolean notifyIf(boolean completedNow) {
    if (completedNow) {
      onDone();
    }
    return completedNow;
  }
}
