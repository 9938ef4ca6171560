package dev.muster.service.watch;

import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import io.smallrye.mutiny.subscription.UniEmitter;
import org.jspecify.annotations.Nullable;

/**
 * Flattens a {@code Uni<Uni<T>>} and drops the outer subscription once it emits. Unlike with {@code
 * flatMap}, a long poll then does not retain the request body or an old state.
 */
public final class ReleasingFlatten<T> {
  private final UniEmitter<? super T> emitter;
  private @Nullable Cancellable current;
  private boolean innerSubscribed;
  private boolean ended;

  private ReleasingFlatten(UniEmitter<? super T> emitter) {
    this.emitter = emitter;
  }

  public static <T> Uni<T> flatten(Uni<Uni<T>> outer) {
    return Uni.createFrom()
        .emitter(emitter -> new ReleasingFlatten<T>(emitter).subscribeOuter(outer));
  }

  private void subscribeOuter(Uni<Uni<T>> outer) {
    emitter.onTermination(this::end);
    track(false, outer.subscribe().with(this::subscribeInner, emitter::fail));
  }

  private void subscribeInner(Uni<T> inner) {
    track(true, inner.subscribe().with(emitter::complete, emitter::fail));
  }

  /** Stores the subscription to cancel. The outer one may arrive after the inner one. */
  private void track(boolean isInner, Cancellable subscription) {
    synchronized (this) {
      if (!ended) {
        if (isInner || !innerSubscribed) {
          current = subscription;
        }
        innerSubscribed |= isInner;
        return;
      }
    }
    subscription.cancel();
  }

  private void end() {
    Cancellable subscription;
    synchronized (this) {
      ended = true;
      subscription = current;
      current = null;
    }
    if (subscription != null) {
      subscription.cancel();
    }
  }
}
