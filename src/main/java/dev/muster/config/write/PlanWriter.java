package dev.muster.config.write;

import dev.muster.config.ParseExecutor;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.ContentionException;
import dev.muster.store.replicated.write.LargeTransactions;
import dev.muster.store.replicated.write.RetryLoop;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The last step of every configuration write: submits its planned transaction in a {@link
 * RetryLoop}, subject to the namespace's change rule.
 *
 * <p>A planner is a function from a state to a {@link PlannedWrite}. It runs again if a guard
 * fails. It rejects a write by throwing {@link RejectedWriteException}; the rejection is confirmed
 * against a linearizable read and then returned as the result. Any other exception fails the
 * future.
 */
public final class PlanWriter {
  public static final int ATTEMPTS_MAX = 8;

  /**
   * The attempts of a write of items or rollouts. Other writers must not defeat an abort or a
   * rollback.
   */
  public static final int CHANGE_ATTEMPTS_MAX = RetryLoop.UNCONDITIONAL_ATTEMPTS_MAX;

  private PlanWriter() {}

  /** Runs a write whose planner is cheap enough for an event loop. */
  public static CompletableFuture<WriteResult> run(
      ReplicatedStore store, Function<State, PlannedWrite> planner) {
    return runAsync(
        store, ATTEMPTS_MAX, state -> CompletableFuture.completedFuture(planner.apply(state)));
  }

  /** Runs a write whose planner needs a worker thread, because it parses or encrypts. */
  public static CompletableFuture<WriteResult> runOnWorker(
      ReplicatedStore store, int attemptsMax, Function<State, PlannedWrite> planner) {
    return runAsync(
        store, attemptsMax, state -> ParseExecutor.run(true, () -> planner.apply(state)));
  }

  /** Runs a write whose planner chooses its own thread. */
  public static CompletableFuture<WriteResult> runAsync(
      ReplicatedStore store,
      int attemptsMax,
      Function<State, CompletableFuture<PlannedWrite>> planner) {
    return new RetryLoop(attemptsMax)
        .run(() -> RetryLoop.attempt(store, at -> decide(at, planner), write -> send(store, write)))
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof ContentionException e
                ? CompletableFuture.completedFuture(new Rejected(e.code(), e.detail()))
                : CompletableFuture.failedFuture(failure));
  }

  private static CompletableFuture<WriteDecision<WriteResult>> decide(
      State state, Function<State, CompletableFuture<PlannedWrite>> planner) {
    try {
      return planner
          .apply(state)
          .<WriteDecision<WriteResult>>thenApply(write -> toDecision(state, write))
          .exceptionallyCompose(failure ->
              failure.getCause() instanceof RejectedWriteException e
                  ? CompletableFuture.completedFuture(new WriteDecision.Return<>(e.rejection()))
                  : CompletableFuture.failedFuture(failure));
    } catch (RejectedWriteException e) {
      return CompletableFuture.completedFuture(new WriteDecision.Return<>(e.rejection()));
    }
  }

  private static WriteDecision.Submit<WriteResult> toDecision(State state, PlannedWrite write) {
    return new WriteDecision.Submit<>(write.toCommand(state), write.whenFull(), write.toResult());
  }

  /** Makes one attempt to commit a write that is already planned. */
  public static CompletableFuture<Attempt<WriteResult>> submit(
      ReplicatedStore store, State state, PlannedWrite write) {
    return send(store, toDecision(state, write));
  }

  private static CompletableFuture<Attempt<WriteResult>> send(
      ReplicatedStore store, WriteDecision.Submit<WriteResult> write) {
    return LargeTransactions.submit(store, write.command(), write.whenFull())
        .thenApply(reply -> {
          if (!(reply instanceof Reply.Rejected rejected)) {
            return Attempt.done(write.toResult().apply((Reply.Done) reply));
          }
          return switch (rejected.reason()) {
            case DATA_BUDGET -> exceeded(ErrorCode.DATA_BUDGET_EXCEEDED, rejected);
            case SUBTREE_TOO_LARGE -> exceeded(ErrorCode.SUBTREE_TOO_LARGE, rejected);
            default -> Attempt.retry();
          };
        });
  }

  private static Attempt<WriteResult> exceeded(ErrorCode code, Reply.Rejected reply) {
    return Attempt.done(new Rejected(code, reply.detail(), reply.actual()));
  }
}
