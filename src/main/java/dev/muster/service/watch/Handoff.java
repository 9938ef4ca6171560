package dev.muster.service.watch;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.smallrye.mutiny.subscription.UniEmitter;
import org.jspecify.annotations.Nullable;

/**
 * Flattens a {@code Uni<Uni<T>>} and drops the outer subscription once it emits. Unlike with {@code
 * flatMap}, a long poll then does not retain the request body or an old state.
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

  /** Stores the subscription to cancel. The outer one may arrive after the inner one. */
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
