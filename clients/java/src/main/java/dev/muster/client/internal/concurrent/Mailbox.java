package dev.muster.client.internal.concurrent;

import dev.muster.client.internal.Log;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a source's latest value to a receiver, sequentially, on an executor. A signal carries no
 * value: the mailbox reads the source when it runs. A slow receiver therefore skips intermediate
 * values, nothing queues up, and an older value never follows a newer one. Thread-safe.
 */
public final class Mailbox<T> {
  private static final Logger LOG = new Log(Mailbox.class);

  /** Receives the latest value, and the previously delivered one if any. */
  @FunctionalInterface
  public interface Receiver<T> {
    void receive(@Nullable T previous, T latest);
  }

  private final Executor executor;
  private final Executor delayedExecutor;
  private final Supplier<@Nullable T> source;
  private final Receiver<T> receiver;
  private @Nullable T delivered;
  private boolean signalled;
  private boolean running;
  private boolean wasRejected;
  private boolean isRetryScheduled;
  private boolean closed;
  private CompletableFuture<@Nullable Void> idle = CompletableFuture.completedFuture(null);

  /**
   * Creates an idle mailbox.
   *
   * @param delayedExecutor runs a task after a delay, to retry when the executor rejects a delivery
   * @param source returns the latest value or null, and never an older value
   */
  public Mailbox(
      Executor executor,
      Executor delayedExecutor,
      Supplier<@Nullable T> source,
      Receiver<T> receiver) {
    this.executor = executor;
    this.delayedExecutor = delayedExecutor;
    this.source = source;
    this.receiver = receiver;
  }

  /**
   * Signals that the value may have changed. The executor may run the receiver synchronously, so do
   * not hold a lock that the receiver could need.
   */
  public void signal() {
    synchronized (this) {
      if (closed) {
        return;
      }
      signalled = true;
      if (running) {
        return;
      }
      running = true;
      if (idle.isDone()) {
        idle = new CompletableFuture<>();
      }
    }
    start();
  }

  private void start() {
    try {
      executor.execute(this::run);
    } catch (Throwable e) { // After any failure, this value and later ones must still be delivered.
      onRejected(e);
    }
  }

  /** Schedules a retry. The mailbox does not become idle, because the value is undelivered. */
  private void onRejected(Throwable cause) {
    boolean isFirstRejection;
    synchronized (this) {
      running = false;
      isFirstRejection = !wasRejected;
      wasRejected = true;
      if (isRetryScheduled) {
        return;
      }
      isRetryScheduled = true;
    }
    if (isFirstRejection) {
      LOG.log(Level.WARNING, "The listener executor rejected a task; retrying", cause);
    }
    delayedExecutor.execute(this::retry);
  }

  private void retry() {
    synchronized (this) {
      isRetryScheduled = false;
      if (running || !signalled) {
        return;
      }
      running = true;
    }
    start();
  }

  private void run() {
    synchronized (this) {
      wasRejected = false;
    }
    while (consumeSignal()) {
      try {
        deliver();
      } catch (Throwable e) { // Even after an Error, the next value must be delivered.
        LOG.log(Level.ERROR, "A listener failed; it will still receive the next change", e);
      }
    }
  }

  private boolean consumeSignal() {
    CompletableFuture<@Nullable Void> done;
    synchronized (this) {
      if (!closed && signalled) {
        signalled = false;
        return true;
      }
      running = false;
      done = idle;
    }
    done.complete(null); // Outside the lock, because dependent actions run synchronously.
    return false;
  }

  /**
   * Returns a future that completes, on the receiver's thread, when all signalled values are
   * delivered or the mailbox is closed. It never fails.
   */
  public synchronized CompletableFuture<@Nullable Void> whenIdle() {
    return idle.copy();
  }

  /** Runs on one thread at a time. The lock around {@code running} publishes its writes. */
  private void deliver() {
    T previous = delivered;
    T latest = source.get();
    if (latest != null && latest != previous) {
      delivered = latest;
      receiver.receive(previous, latest);
    }
  }

  /** Stops further deliveries. A delivery in progress continues. */
  public void close() {
    CompletableFuture<@Nullable Void> done;
    synchronized (this) {
      closed = true;
      if (running) {
        return;
      }
      signalled = false;
      done = idle;
    }
    done.complete(null);
  }
}
