package dev.muster.service.watch;

import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.TrackedFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Completes when the first of several watches does, and cancels the others. Fails if one of them
 * fails. Thread-safe.
 */
public final class Trigger extends TrackedFuture<Boolean> {
  /** Guarded by this. */
  private final List<CompletableFuture<?>> watches = new ArrayList<>(2);

  public void on(CompletableFuture<?> watch) {
    follow(watch, any -> fire());
  }

  /** Fires at any change to a part of the tree after a revision. */
  public void on(ReplicatedStore store, WatchPoint point, long afterRevision) {
    on(store.changes(point.scope(), point.path(), afterRevision));
  }

  /** Like {@link #on(ReplicatedStore, WatchPoint, long)}, but ignores the irrelevant changes. */
  public void on(
      ReplicatedStore store,
      WatchPoint point,
      long afterRevision,
      Predicate<Changes.Batch> isRelevant) {
    follow(
        store.changes(point.scope(), point.path(), afterRevision),
        changes -> {
          if (changes instanceof Changes.Batch batch && !isRelevant.test(batch)) {
            on(store, point, batch.upTo(), isRelevant);
          } else {
            fire();
          }
        });
  }

  synchronized int pendingWatches() {
    return (int) watches.stream().filter(watch -> !watch.isDone()).count();
  }

  private <V> void follow(CompletableFuture<V> watch, Consumer<V> handler) {
    synchronized (this) {
      watches.removeIf(CompletableFuture::isDone);
      watches.add(watch);
    }
    // Unlike whenComplete, handle creates no exception for a cancelled watch.
    var _ =
        watch.handle((value, failure) -> {
          if (failure == null) {
            handler.accept(value);
          } else if (!watch.isCancelled()) {
            completeExceptionally(failure);
          }
          return value;
        });
    if (isDone()) {
      watch.cancel(false);
    }
  }

  /** Cancels first, so that nothing is still watched when a woken request responds. */
  private void fire() {
    onDone();
    complete(true);
  }

  @Override
  protected void onDone() {
    List<CompletableFuture<?>> open;
    synchronized (this) {
      open = List.copyOf(watches);
    }
    open.forEach(watch -> watch.cancel(false));
  }
}
