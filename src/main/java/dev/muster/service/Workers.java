package dev.muster.service;

import dev.muster.concurrent.Blocking;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.function.Supplier;

/** Offloads work that would block an event loop for more than about two milliseconds. */
public final class Workers {
  /** The size that takes about two milliseconds to parse, encode or compress. */
  public static final int INLINE_BYTES_MAX = 64 << 10;

  private Workers() {}

  /** Runs work inline or, if it is slow, on a worker. The result arrives on the event loop. */
  public static <T> Uni<T> run(boolean isSlow, Supplier<T> work) {
    return isSlow ? offload(work) : Uni.createFrom().item(work);
  }

  /** Runs work on a worker thread. The result arrives on the event loop. */
  public static <T> Uni<T> offload(Supplier<T> work) {
    return resumeOnEventLoop(
        Uni.createFrom().item(work).runSubscriptionOn(Infrastructure.getDefaultWorkerPool()));
  }

  /** Runs work on a virtual thread; see {@link Blocking}. The result arrives on the event loop. */
  public static <T> Uni<T> blocking(Supplier<T> work) {
    return resumeOnEventLoop(Uni.createFrom().completionStage(() -> Blocking.start(work)));
  }

  /** Delivers the result on the current event loop, if the caller is on one. */
  public static <T> Uni<T> resumeOnEventLoop(Uni<T> work) {
    Context loop = Vertx.currentContext();
    return loop == null ? work : work.emitOn(task -> loop.runOnContext(ignored -> task.run()));
  }
}
