package dev.muster.store.replicated.write;

import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Optimistic concurrency: read a state, submit a transaction guarded by it, and repeat on conflict.
 *
 * <p>There is no backoff. A rejection arrives through this node's log, so the local state already
 * shows the conflicting change. Failures are never retried: the command may have been applied.
 */
public final class RetryLoop {
  /**
   * The attempts of a write that has no precondition, whose caller could only try again. The limit
   * is far above what conflicts need, and only keeps a faulty write from looping forever.
   */
  public static final int UNCONDITIONAL_ATTEMPTS_MAX = 1_024;

  private RetryLoop() {}

  /** Returns the first result that is not a conflict or, at the limit, the last conflict. */
  public static <T extends @Nullable Object> CompletableFuture<T> repeat(
      int attemptsMax, Supplier<CompletableFuture<T>> attempt, Predicate<T> isConflict) {
    return attempt
        .get()
        .thenCompose(
            result ->
                attemptsMax > 1 && isConflict.test(result)
                    ? RetryLoop.<T>repeat(attemptsMax - 1, attempt, isConflict)
                    : CompletableFuture.<T>completedFuture(result));
  }

  /** Repeats an attempt while it returns null, and fails with the given error at the limit. */
  public static <T> CompletableFuture<T> run(
      int attemptsMax,
      Supplier<RuntimeException> contention,
      Supplier<CompletableFuture<@Nullable T>> attempt) {
    return RetryLoop.<@Nullable T>repeat(attemptsMax, attempt, Objects::isNull)
        .thenApply(result -> Optional.ofNullable(result).orElseThrow(contention));
  }

  /**
   * Decides on the local state. A decision that submits nothing has no guards to detect a stale
   * read or to check fencing tokens, so it is made again on a linearizable state.
   */
  public static <D> CompletableFuture<D> decide(
      ReplicatedStore store, Function<State, CompletableFuture<D>> decide, Predicate<D> submits) {
    return decide
        .apply(store.local())
        .thenCompose(
            decision ->
                submits.test(decision)
                    ? CompletableFuture.completedFuture(decision)
                    : store.linearizable().thenCompose(decide));
  }

  /**
   * Ends an attempt of {@link #run} that missed something locally: returns null to retry if a
   * linearizable read finds it, and otherwise fails.
   */
  public static <T> CompletableFuture<@Nullable T> retryIfFound(
      ReplicatedStore store, Predicate<State> found, RuntimeException otherwise) {
    return store
        .linearizable()
        .thenApply(
            state -> {
              if (!found.test(state)) {
                throw otherwise;
              }
              return null;
            });
  }
}
