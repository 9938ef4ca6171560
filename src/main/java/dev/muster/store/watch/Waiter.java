package dev.muster.store.watch;

import dev.muster.store.core.Path;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A pending watch: both the caller's future and its entry in {@link Waiters}. The entry is removed
 * however the future completes.
 */
final class Waiter extends TrackedFuture<Changes> {

  /** The waiter's stage in the protocol that {@link EventLog} describes. */
  enum Stage {
    /** The waiter's thread is registering it or searching. A wake-up only makes it search again. */
    SEARCHING,
    /** A wake-up arrived during the search. */
    NOTIFIED,
    /** The search found nothing. A wake-up completes the future. */
    PARKED
  }

  private static final AtomicReferenceFieldUpdater<Waiter, Stage> STAGE =
      AtomicReferenceFieldUpdater.newUpdater(Waiter.class, Stage.class, "stage");

  final Scope scope;
  final Path path;
  final long after;
  private final Waiters waiters;

  @SuppressWarnings("UnusedVariable") // Accessed through STAGE, which saves an object per waiter.
  private volatile Stage stage = Stage.SEARCHING;

  // Guarded by the lock of the path's entry in Waiters, until the group is removed from it.
  Waiters.@Nullable Group group;
  @Nullable Waiter previous;
  @Nullable Waiter next;

  Waiter(Waiters waiters, Scope scope, Path path, long after) {
    this.waiters = waiters;
    this.scope = scope;
    this.path = path;
    this.after = after;
  }

  boolean tryTransition(Stage from, Stage to) {
    return STAGE.compareAndSet(this, from, to);
  }

  @Override
  protected void onDone() {
    waiters.onDone(this);
  }
}
