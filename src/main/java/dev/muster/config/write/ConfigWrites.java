package dev.muster.config.write;

import dev.muster.config.ParseExecutor;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.ContentionException;
import dev.muster.store.replicated.write.LargeTransactions;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs configuration writes in a {@link RetryLoop}, subject to the namespace's change rule.
 *
 * <p>A planner is a function from a state to a {@link PlannedWrite}. It runs again if a guard
 * fails. It rejects a write by throwing {@link RejectedWriteException}; the rejection is confirmed
 * against a linearizable read and then returned as the result. Any other exception fails the
 * future.
 */
public final class ConfigWrites {
  public static final int ATTEMPTS_MAX = 8;

  /**
   * The attempts of a write of items or rollouts. Other writers must not defeat an abort or a
   * rollback.
   */
  public static final int CHANGE_ATTEMPTS_MAX = RetryLoop.UNCONDITIONAL_ATTEMPTS_MAX;

  private ConfigWrites() {}

  /** What a planner decided: how to submit its write, or else a rejection. */
  private record Decision(
      boolean submits, Supplier<CompletableFuture<@Nullable WriteResult>> finish) {
    static Decision rejecting(RejectedWriteException e) {
      return new Decision(false, () -> CompletableFuture.completedFuture(e.rejection()));
    }
  }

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
    return RetryLoop.<@Nullable WriteResult>repeat(
            attemptsMax, () -> attempt(store, planner), Objects::isNull)
        .thenApply(
            result ->
                result != null
                    ? result
                    : new Rejected(ErrorCode.CONTENTION, ContentionException.message(attemptsMax)));
  }

  /** Plans and submits the write once. Completes with null if another attempt is needed. */
  private static CompletableFuture<@Nullable WriteResult> attempt(
      ReplicatedStore store, Function<State, CompletableFuture<PlannedWrite>> planner) {
    return RetryLoop.decide(store, state -> decide(store, state, planner), Decision::submits)
        .thenCompose(decision -> decision.finish.get());
  }

  private static CompletableFuture<Decision> decide(
      ReplicatedStore store,
      State state,
      Function<State, CompletableFuture<PlannedWrite>> planner) {
    try {
      return planner
          .apply(state)
          .thenApply(write -> submitting(store, state, write))
          .exceptionallyCompose(
              failure ->
                  failure.getCause() instanceof RejectedWriteException e
                      ? CompletableFuture.completedFuture(Decision.rejecting(e))
                      : CompletableFuture.failedFuture(failure));
    } catch (RejectedWriteException e) {
      return CompletableFuture.completedFuture(Decision.rejecting(e));
    }
  }

  /** Submits a write that is already planned. Completes with null if it must be planned again. */
  public static CompletableFuture<@Nullable WriteResult> submit(
      ReplicatedStore store, State state, PlannedWrite write) {
    return submitting(store, state, write).finish.get();
  }

  private static Decision submitting(ReplicatedStore store, State state, PlannedWrite write) {
    Command.Transact command = write.toCommand(state);
    return new Decision(
        true,
        () ->
            LargeTransactions.submit(store, state, command, write.whenFull())
                .thenApply(
                    reply ->
                        reply instanceof Reply.Rejected rejected
                            ? permanentRejection(rejected)
                            : write.toResult().apply((Reply.Done) reply)));
  }

  /** Converts a rejection by the store, or returns null if another attempt may succeed. */
  private static @Nullable Rejected permanentRejection(Reply.Rejected reply) {
    return switch (reply.reason()) {
      case DATA_BUDGET ->
          new Rejected(ErrorCode.DATA_BUDGET_EXCEEDED, reply.detail(), reply.actual());
      case SUBTREE_TOO_LARGE ->
          new Rejected(ErrorCode.SUBTREE_TOO_LARGE, reply.detail(), reply.actual());
      default -> null;
    };
  }
}
