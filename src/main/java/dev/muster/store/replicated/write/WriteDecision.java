package dev.muster.store.replicated.write;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.WhenFull;
import java.util.function.Function;

/** What a write decides to do, given one state. */
public sealed interface WriteDecision<T> {
  /** Returns a result without writing. */
  record Return<T>(T result) implements WriteDecision<T> {}

  /** Fails without writing. */
  record Fail<T>(RuntimeException error) implements WriteDecision<T> {}

  /** Submits a transaction that is guarded by the state, and converts its reply. */
  record Submit<T>(Command.Transact command, WhenFull whenFull, Function<Reply.Done, T> toResult)
      implements WriteDecision<T> {
    public Submit(Command.Transact command, Function<Reply.Done, T> toResult) {
      this(command, WhenFull.REJECT, toResult);
    }
  }
}
