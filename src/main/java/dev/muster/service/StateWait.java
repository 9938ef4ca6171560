package dev.muster.service;

import static dev.muster.concurrent.Blocking.await;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Scope;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Lets a write wait for the result that a leader task records. */
public final class StateWait {
  private StateWait() {}

  /** Blocks until a condition on a subtree holds on this node, or until the timeout. */
  public static void until(
      ReplicatedStore store, Path subtree, Duration timeout, Predicate<State> condition) {
    var deadline =
        new CompletableFuture<>().completeOnTimeout(timeout, timeout.toMillis(), MILLISECONDS);
    State state = store.local();
    while (!condition.test(state) && !deadline.isDone()) {
      var change = store.changes(Scope.SUBTREE, subtree, state.revision());
      try {
        await(CompletableFuture.anyOf(change, deadline));
      } finally {
        change.cancel(false);
      }
      state = store.local();
    }
  }
}
