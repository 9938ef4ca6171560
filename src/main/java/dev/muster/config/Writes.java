package dev.muster.config;

import dev.muster.config.review.ChangeRule;
import dev.muster.core.Command;
import dev.muster.core.Refusal;
import dev.muster.core.Reply;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Read, decide, submit; and again when somebody was faster, a bounded number of times. What is
 * refused by looking at a state is refused only after looking at a fresh one: this node may be
 * behind.
 */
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

  public static CompletableFuture<Outcome> run(Ledger ledger, Function<State, Decision> decide) {
    return run(
        ledger, ATTEMPTS_MAX, state -> CompletableFuture.completedFuture(decide.apply(state)));
  }

  /** As {@link #run(Ledger, Function)}, of decisions that may take their time. */
  public static CompletableFuture<Outcome> run(
      Ledger ledger, int attemptsMax, Function<State, CompletableFuture<Decision>> decide) {
    return new Run(ledger, attemptsMax, decide).attempt(ledger.local(), false, 1);
  }

  private record Run(
      Ledger ledger, int attemptsMax, Function<State, CompletableFuture<Decision>> decide) {

    CompletableFuture<Outcome> attempt(State state, boolean fresh, int number) {
      return decide
          .apply(state)
          .thenApply(decision -> ChangeRule.enforce(state, decision))
          .thenCompose(
              decision -> {
                if (decision instanceof Decision.Submit submit) {
                  return submit(submit, number);
                }
                return fresh
                    ? CompletableFuture.completedFuture(((Decision.Answer) decision).outcome())
                    : ledger.fresh().thenCompose(now -> attempt(now, true, number));
              });
    }

    private CompletableFuture<Outcome> submit(Decision.Submit submit, int number) {
      return ledger
          .submit(submit.command())
          .thenCompose(
              reply -> {
                Outcome outcome = submit.outcome().apply(reply);
                if (outcome != null) {
                  return CompletableFuture.completedFuture(outcome);
                }
                if (number >= attemptsMax) {
                  return CompletableFuture.completedFuture(
                      new Outcome.Refused(
                          Outcome.Reason.CONTENTION,
                          "The write conflicted with concurrent changes "
                              + attemptsMax
                              + " times in a row. Try again."));
                }
                // This node has applied what refused the attempt. What is answered all the same is
                // answered by a fresh state, for there a ledger with fences looks at them.
                return attempt(ledger.local(), false, number + 1);
              });
    }
  }
}
