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

/** Completes proposals on an executor, never on the Raft thread or under a lock. */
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

  /** Completes an applied batch with each command's reply and resulting state. */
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
              if (!pending.outcome.isDone()) { // A timed-out command has already been counted.
                listener.answered(pending.command, reply, now - pending.submittedNanos);
              }
              pending.outcome.complete(new Applied(reply, states.get(next++)));
            }
          }
        });
  }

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

  /** Reports a bug: every command that passes the limit checks should be encodable. */
  void failUnwritable(Map<Pending, RuntimeException> unwritable) {
    if (unwritable.isEmpty()) {
      return;
    }
    unwritable.forEach( // The command is not logged, because it may contain secrets.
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
