package dev.muster.store.replicated;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import java.util.function.Function;

/** What a write decides to do, given one state. */
public sealed interface Step<T> {
  /** Returns a result without writing. */
  record Tell<T>(T answer) implements Step<T> {}

  /** Fails without writing. */
  record Fail<T>(RuntimeException error) implements Step<T> {}

  /** Submits a transaction that is guarded by the state, and converts its reply. */
  record Submit<T>(Command.Transact command, Function<Reply.Done, T> answer) implements Step<T> {}
}
