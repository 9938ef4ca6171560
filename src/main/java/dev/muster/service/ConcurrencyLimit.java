package dev.muster.service;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import io.smallrye.mutiny.Uni;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Limits how many expensive operations run at once on this node, and rejects the rest. */
public final class ConcurrencyLimit {
  private final Semaphore permits;
  private final ErrorCode code;
  private final String detail;

  /**
   * Creates a limit.
   *
   * @param operationName the plural name of the operations for the error message, such as {@code
   *     imports}
   */
  public ConcurrencyLimit(int concurrentMax, ErrorCode code, String operationName) {
    this.permits = new Semaphore(concurrentMax);
    this.code = code;
    this.detail =
        "This node is already running "
            + concurrentMax
            + " "
            + operationName
            + ". Try again later.";
  }

  /** Runs the work, and releases its permit once however it ends. */
  public <T> Uni<T> run(Supplier<Uni<T>> work) {
    if (!permits.tryAcquire()) {
      throw new MusterException(code, detail).header("Retry-After", "1");
    }
    // The callback runs a second time if the subscriber cancels after the work has ended.
    AtomicInteger held = new AtomicInteger(1);
    try {
      return work.get().onTermination().invoke(() -> permits.release(held.getAndSet(0)));
    } catch (RuntimeException failure) {
      permits.release();
      throw failure;
    }
  }
}
