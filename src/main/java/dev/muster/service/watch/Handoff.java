package dev.muster.service.watch;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.smallrye.mutiny.subscription.UniEmitter;
import org.jspecify.annotations.Nullable;

/**
 * Runs a step that produces a long wait, then releases that step. A {@code flatMap} would retain
 * its data, such as a request body or an old state, until the wait ends.
 */
public final class Handoff<T> {
  private final UniEmitter<? super T> emitter;
  private @Nullable Cancellable current;
  private boolean second;
  private boolean ended;

  private Handoff(UniEmitter<? super T> emitter) {
    this.emitter = emitter;
  }

  public static <T> Uni<T> run(Uni<Uni<T>> first) {
    return Uni.createFrom().emitter(emitter -> new Handoff<T>(emitter).begin(first));
  }

  private void begin(Uni<Uni<T>> first) {
    emitter.onTermination(this::end);
    track(false, first.subscribe().with(this::proceed, emitter::fail));
  }

  private void proceed(Uni<T> next) {
    track(true, next.subscribe().with(emitter::complete, emitter::fail));
  }

  /** The first step may complete before its subscription is returned. */
  private void track(boolean isSecond, Cancellable step) {
    synchronized (this) {
      if (!ended) {
        if (isSecond || !second) {
          current = step;
        }
        second |= isSecond;
        return;
      }
    }
    step.cancel();
  }

  private void end() {
    Cancellable step;
    synchronized (this) {
      ended = true;
      step = current;
      current = null;
    }
    if (step != null) {
      step.cancel();
    }
  }
}
