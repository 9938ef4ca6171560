package dev.muster.service;

import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Scope;
import io.smallrye.mutiny.Uni;
import java.time.Duration;
import java.util.function.Predicate;

/** Lets a write wait for the result that a leader task records. */
public final class StateWait {
  private StateWait() {}

  /** Completes when a condition on a subtree holds on this node, or at the timeout. */
  public static Uni<Void> until(
      ReplicatedStore store, Path subtree, Duration timeout, Predicate<State> condition) {
    return until(store, subtree, condition)
        .ifNoItem()
        .after(timeout)
        .recoverWithUni(Uni.createFrom().voidItem());
  }

  private static Uni<Void> until(ReplicatedStore store, Path subtree, Predicate<State> condition) {
    State state = store.local();
    if (condition.test(state)) {
      return Uni.createFrom().voidItem();
    }
    var change = store.changes(Scope.SUBTREE, subtree, state.revision());
    return Uni.createFrom()
        .completionStage(change)
        .onCancellation()
        .invoke(() -> change.cancel(false))
        .chain(() -> until(store, subtree, condition));
  }
}
