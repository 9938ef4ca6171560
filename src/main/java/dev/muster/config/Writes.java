package dev.muster.config;

import dev.muster.config.review.ChangeRule;
import dev.muster.store.core.Command;
import dev.muster.store.core.Refusal;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ContentionException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.RetryLoop;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs configuration writes in a {@link RetryLoop}, subject to the namespace's change rule. */
public final class Writes {
  public static final int ATTEMPTS_MAX = 8;

  private Writes() {}

  /** What to do, seen from one state. */
  public sealed interface Decision {
    /** Nothing: this is the answer. */
    record Answer(Outcome outcome) implements Decision {}

    /**
     * To submit this.
     *
     * @param outcome of a reply; absent if another attempt is needed
     * @param backing what the rule of a namespace may demand of it
     */
    record Submit(
        Command.Transact command,
        Function<Reply, @Nullable Outcome> outcome,
        ChangeRule.Backing backing)
        implements Decision {
      public Submit(Command.Transact command, Function<Reply, @Nullable Outcome> outcome) {
        this(command, outcome, ChangeRule.Backing.NONE);
      }
    }
  }

  public static Decision refuse(Outcome.Reason reason, String detail) {
    return refuse(reason, detail, -1);
  }

  static Decision refuse(Outcome.Reason reason, String detail, long actual) {
    return new Decision.Answer(new Outcome.Refused(reason, detail, actual));
  }

  /** Refusals that another attempt would meet again; absent for those that are worth one. */
  public static Outcome.@Nullable Refused lasting(Reply.Refused refused) {
    Refusal why = refused.why();
    if (why == Refusal.DATA_BUDGET) {
      return new Outcome.Refused(Outcome.Reason.DATA_BUDGET, refused.detail(), refused.actual());
    }
    if (why == Refusal.SUBTREE_TOO_LARGE) {
      return new Outcome.Refused(
          Outcome.Reason.SUBTREE_TOO_LARGE, refused.detail(), refused.actual());
    }
    return null;
  }

  public static CompletableFuture<Outcome> run(
      ReplicatedStore store, Function<State, Decision> decide) {
    return run(
        store, ATTEMPTS_MAX, state -> CompletableFuture.completedFuture(decide.apply(state)));
  }

  /** As {@link #run(ReplicatedStore, Function)}, of decisions that may take their time. */
  public static CompletableFuture<Outcome> run(
      ReplicatedStore store, int attemptsMax, Function<State, CompletableFuture<Decision>> decide) {
    Function<State, CompletableFuture<Decision>> checked =
        state -> decide.apply(state).thenApply(decision -> ChangeRule.enforce(state, decision));
    return RetryLoop.<@Nullable Outcome>repeat(
            attemptsMax, () -> attempt(store, checked), Objects::isNull)
        .thenApply(
            outcome ->
                outcome != null
                    ? outcome
                    : new Outcome.Refused(
                        Outcome.Reason.CONTENTION, ContentionException.message(attemptsMax)));
  }

  private static CompletableFuture<@Nullable Outcome> attempt(
      ReplicatedStore store, Function<State, CompletableFuture<Decision>> decide) {
    return RetryLoop.decide(store, decide, Decision.Submit.class::isInstance)
        .thenCompose(
            decision ->
                decision instanceof Decision.Submit submit
                    ? store.submit(submit.command()).thenApply(submit.outcome())
                    : CompletableFuture.completedFuture(((Decision.Answer) decision).outcome()));
  }
}
