package dev.muster.store.replicated.write;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Optimistic concurrency: read a state, submit a transaction guarded by it, and repeat on conflict.
 *
 * <p>There is no backoff. A rejection arrives through this node's log, so the local state already
 * shows the conflicting change. Failures are never retried: the command may have been applied.
 *
 * @param contention creates the error of a write whose attempts all ended in a conflict
 */
public record RetryLoop(int attemptsMax, Supplier<RuntimeException> contention) {
  /**
   * The attempts of a write that has no precondition, whose caller could only try again. The limit
   * is far above what conflicts need, and only keeps a faulty write from looping forever.
   */
  public static final int UNCONDITIONAL_ATTEMPTS_MAX = 1_024;

  public RetryLoop(int attemptsMax) {
    this(attemptsMax, () -> new ContentionException(attemptsMax));
  }

  /** Repeats an attempt until it is done, and fails with the contention error at the limit. */
  public <T> CompletableFuture<T> run(Supplier<CompletableFuture<Attempt<T>>> attempt) {
    return repeat(attemptsMax, attempt, Attempt::isRetry)
        .thenApply(last -> {
          if (last instanceof Attempt.Done<T> done) {
            return done.result();
          }
          throw contention.get();
        });
  }

  /**
   * Like {@link #run}, but gives each attempt a linearizable state. That costs a round trip, and
   * lets the attempt fail at once if something is missing. It suits writes that are rare.
   */
  public <T> CompletableFuture<T> runOnLatest(
      ReplicatedStore store, Function<State, CompletableFuture<Attempt<T>>> attempt) {
    return run(() -> store.linearizable().thenCompose(attempt));
  }

  /** Returns the first result that is not a conflict or, at the limit, the last conflict. */
  public static <T> CompletableFuture<T> repeat(
      int attemptsMax, Supplier<CompletableFuture<T>> attempt, Predicate<T> isConflict) {
    return attempt
        .get()
        .thenCompose(result ->
            attemptsMax > 1 && isConflict.test(result)
                ? repeat(attemptsMax - 1, attempt, isConflict)
                : CompletableFuture.completedFuture(result));
  }

  /**
   * Decides on the local state, and carries the decision out. A decision that submits nothing has
   * no guards to detect a stale read or to check fencing tokens, so it is made again on a
   * linearizable state.
   */
  public static <T> CompletableFuture<Attempt<T>> attempt(
      ReplicatedStore store,
      Function<State, CompletableFuture<WriteDecision<T>>> decide,
      Function<WriteDecision.Submit<T>, CompletableFuture<Attempt<T>>> submit) {
    return decide
        .apply(store.local())
        .thenCompose(first ->
            first instanceof WriteDecision.Submit
                ? CompletableFuture.completedFuture(first)
                : store.linearizable().thenCompose(decide))
        .thenCompose(decision ->
            switch (decision) {
              case WriteDecision.Fail<T>(var error) -> throw error;
              case WriteDecision.Return<T>(var result) ->
                  CompletableFuture.completedFuture(Attempt.done(result));
              case WriteDecision.Submit<T> write -> submit.apply(write);
            });
  }

  /** Ends an attempt with a transaction's revision. Fails if a rejection is no conflict. */
  public static CompletableFuture<Attempt<Long>> commit(
      ReplicatedStore store,
      Set<RejectionReason> conflicts,
      List<Guard> guards,
      List<Change> changes) {
    return store
        .submit(new Command.Transact(guards, changes))
        .thenApply(reply -> Attempt.of(reply, conflicts).map(Reply.Done::revision));
  }

  /**
   * Ends an attempt that missed something locally: retries if a linearizable read finds it, and
   * otherwise fails.
   */
  public static <T> CompletableFuture<Attempt<T>> retryIfFound(
      ReplicatedStore store, Predicate<State> found, RuntimeException otherwise) {
    return store
        .linearizable()
        .thenApply(state -> {
          if (!found.test(state)) {
            throw otherwise;
          }
          return Attempt.retry();
        });
  }
}
