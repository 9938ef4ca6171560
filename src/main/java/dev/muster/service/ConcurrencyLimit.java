package dev.muster.service;

import io.smallrye.mutiny.Uni;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Lets a few large pieces of work happen at once on this node, and refuses what is one too many.
 */
public final class ConcurrencyLimit {
  private final Semaphore free;
  private final ErrorCode code;
  private final String detail;

  /**
   * @param what is under way then, as in {@code 4 imports are under way}
   */
  public ConcurrencyLimit(int atOnceMax, ErrorCode code, String what) {
    this.free = new Semaphore(atOnceMax);
    this.code = code;
    this.detail = "This node is already running " + atOnceMax + " " + what + ". Try again later.";
  }

  /** Gives the turn back however the work ends. */
  public <T> Uni<T> run(Supplier<Uni<T>> work) {
    if (!free.tryAcquire()) {
      throw new ServiceException(code, detail).header("Retry-After", "1");
    }
    try {
      return work.get().onTermination().invoke(free::release);
    } catch (RuntimeException refused) {
      free.release();
      throw refused;
    }
  }
}
