package dev.muster.store.replicated.write;

import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.WhenFull;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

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

  /** Returns this decision with more guards, if it submits a transaction. */
  default WriteDecision<T> guardedBy(List<Guard> guards) {
    if (guards.isEmpty() || !(this instanceof Submit<T> submit)) {
      return this;
    }
    List<Guard> all = Stream.concat(submit.command().guards().stream(), guards.stream()).toList();
    return new Submit<>(
        new Command.Transact(all, submit.command().changes()),
        submit.whenFull(),
        submit.toResult());
  }
}
