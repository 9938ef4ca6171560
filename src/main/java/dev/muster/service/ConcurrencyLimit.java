package dev.muster.service;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import io.smallrye.mutiny.Uni;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Limits how many expensive operations run at once on this node, and rejects the rest. */
public final class ConcurrencyLimit {
  private final Semaphore free;
  private final ErrorCode code;
  private final String detail;

  /**
   * Creates a limit.
   *
   * @param what the plural name of the operations for the error message, such as {@code imports}
   */
  public ConcurrencyLimit(int atOnceMax, ErrorCode code, String what) {
    this.free = new Semaphore(atOnceMax);
    this.code = code;
    this.detail = "This node is already running " + atOnceMax + " " + what + ". Try again later.";
  }

  /** Runs the work, and releases its permit once however it ends. */
  public <T> Uni<T> run(Supplier<Uni<T>> work) {
    if (!free.tryAcquire()) {
      throw new MusterException(code, detail).header("Retry-After", "1");
    }
    // The callback runs a second time if the subscriber cancels after the work has ended.
    AtomicInteger held = new AtomicInteger(1);
    try {
      return work.get().onTermination().invoke(() -> free.release(held.getAndSet(0)));
    } catch (RuntimeException refused) {
      free.release();
      throw refused;
    }
  }
}
