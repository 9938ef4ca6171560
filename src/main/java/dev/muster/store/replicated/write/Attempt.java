package dev.muster.store.replicated.write;

import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.RejectedException;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** How one attempt of a write in a {@link RetryLoop} ended. */
public sealed interface Attempt<T> {
  record Done<T>(T result) implements Attempt<T> {}

  /** The attempt read a state that is out of date, so the write must be decided again. */
  record Retry<T>() implements Attempt<T> {}

  static <T> Attempt<T> done(T result) {
    return new Done<>(result);
  }

  static <T> Attempt<T> retry() {
    return new Retry<>();
  }

  /** Converts a reply. Throws a {@link RejectedException} for a rejection that is no conflict. */
  static Attempt<Reply.Done> of(Reply reply, Set<RejectionReason> conflicts) {
    return reply instanceof Reply.Rejected rejected && conflicts.contains(rejected.reason())
        ? retry()
        : done(RejectedException.requireDone(reply));
  }

  default boolean isRetry() {
    return this instanceof Retry;
  }

  default <R> Attempt<R> map(Function<T, R> convert) {
    return this instanceof Done<T> done ? done(convert.apply(done.result())) : retry();
  }

  default T orElseGet(Supplier<T> afterConflict) {
    return this instanceof Done<T> done ? done.result() : afterConflict.get();
  }
}
