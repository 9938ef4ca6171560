package dev.muster.store.replicated;

import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.concurrent.CompletableFuture;

/** A source of changes that a stream pulls from, one batch at a time. */
public interface ChangeFeed {
  /** Completes with the changes after a revision, as {@link ReplicatedStore#changes} does. */
  CompletableFuture<Changes> changes(long afterRevision);

  /** Returns whether a reader at this revision has missed nothing that happened in the state. */
  boolean isCurrent(State state, long revision);

  /** Returns the feed of all changes in a scope. */
  static ChangeFeed of(ReplicatedStore store, Scope scope, Path path) {
    return new ChangeFeed() {
      @Override
      public CompletableFuture<Changes> changes(long afterRevision) {
        return store.changes(scope, path, afterRevision);
      }

      @Override
      public boolean isCurrent(State state, long revision) {
        return scope.isCurrent(state, path, revision);
      }
    };
  }
}
