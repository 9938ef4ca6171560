package dev.muster.store.raft.proposals;

import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.UnavailableException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;

/**
 * Tells callers what became of their commands, on an executor: their continuations run neither on
 * Raft's thread nor under a lock. Any thread.
 */
final class Callers {
  private static final Logger LOG = Logger.getLogger(Callers.class);
  private static final Applied BARRIER_PASSED =
      new Applied(new Reply.Done(0, List.of()), State.EMPTY);

  private final Executor completions;
  private final StoreListener listener;

  Callers(Executor completions, StoreListener listener) {
    this.completions = completions;
    this.listener = listener;
  }

  /**
   * The entry was applied.
   *
   * @param replies to each of its commands
   * @param states right after each of them
   */
  void answer(Batch batch, List<Reply> replies, List<State> states) {
    completions.execute(
        () -> {
          long now = System.nanoTime();
          int next = 0;
          for (Pending pending : batch.members) {
            if (pending.command == null) {
              pending.outcome.complete(BARRIER_PASSED);
            } else {
              Reply reply = replies.get(next);
              if (!pending.outcome.isDone()) { // given up otherwise, and counted as that
                listener.answered(pending.command, reply, now - pending.submittedNanos);
              }
              pending.outcome.complete(new Applied(reply, states.get(next++)));
            }
          }
        });
  }

  /** Nobody waits for these any longer. */
  void giveUp(List<Pending> pendings, UnavailableException.Outcome outcome, String message) {
    if (pendings.isEmpty()) {
      return;
    }
    completions.execute(
        () -> {
          for (Pending pending : pendings) {
            listener.unavailable(outcome);
            pending.outcome.completeExceptionally(new UnavailableException(outcome, message));
          }
        });
  }

  /** A bug: what passes {@link dev.muster.store.core.Limits#check} can be encoded. */
  void failUnwritable(Map<Pending, RuntimeException> unwritable) {
    if (unwritable.isEmpty()) {
      return;
    }
    unwritable.forEach( // without the command: what is in it is not for the log
        (pending, why) -> LOG.error("Rejected a command that cannot be encoded", why));
    completions.execute(
        () ->
            unwritable.forEach(
                (pending, why) ->
                    pending.outcome.completeExceptionally(
                        new IllegalStateException(
                            "The command cannot be encoded and was not applied.", why))));
  }
}
