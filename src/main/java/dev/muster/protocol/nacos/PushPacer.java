package dev.muster.protocol.nacos;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Spreads the large pushes of one event loop over time. Use it only on that loop.
 *
 * <p>Writing a list of a thousand instances to a thousand subscribers takes about a second. The
 * loop pauses after each part, so that its heartbeats and reads do not wait for all of them.
 */
final class PushPacer {
  /** Smaller pushes do not wait. */
  static final int IMMEDIATE_BYTES_MAX = 32 << 10;

  /** The bytes between two pauses, which take about a millisecond to write. */
  static final int BURST_BYTES = 1 << 20;

  private static final long PAUSE_MILLIS = 1;

  private static final ThreadLocal<PushPacer> OF_LOOP =
      ThreadLocal.withInitial(() ->
          new PushPacer(
              task -> Vertx.currentContext().owner().setTimer(PAUSE_MILLIS, fired -> task.run())));

  private record Turn(int bytes, UniEmitter<? super Void> push) {}

  private final Executor afterPause;
  private final Queue<Turn> waiting = new ArrayDeque<>();

  /** The bytes since the last pause. At the limit, the end of a pause is scheduled. */
  private long burstBytes;

  PushPacer(Executor afterPause) {
    this.afterPause = afterPause;
  }

  /** Returns the pacer that the connections of the current event loop share. */
  static PushPacer ofCurrentLoop() {
    return OF_LOOP.get();
  }

  /** Completes when a push of this size may be written. Large pushes keep their order. */
  Uni<Void> turn(int bytes) {
    if (bytes <= IMMEDIATE_BYTES_MAX) {
      return Uni.createFrom().voidItem();
    }
    return Uni.createFrom()
        .emitter(push -> {
          waiting.add(new Turn(bytes, push));
          release();
        });
  }

  private void release() {
    while (burstBytes < BURST_BYTES && !waiting.isEmpty()) {
      Turn next = waiting.remove();
      burstBytes += next.bytes;
      if (burstBytes >= BURST_BYTES) {
        afterPause.execute(this::resume);
      }
      next.push.complete(null);
    }
  }

  private void resume() {
    burstBytes = 0;
    release();
  }
}
