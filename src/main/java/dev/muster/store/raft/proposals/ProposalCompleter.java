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
final class ProposalCompleter {
  private static final Logger LOG = Logger.getLogger(ProposalCompleter.class);
  private static final Applied BARRIER_PASSED =
      new Applied(new Reply.Done(0, List.of()), State.EMPTY);

  private final Executor completions;
  private final StoreListener listener;

  ProposalCompleter(Executor completions, StoreListener listener) {
    this.completions = completions;
    this.listener = listener;
  }

  /** Completes an applied batch with each command's reply and resulting state. */
  void complete(ProposalBatch batch, List<Reply> replies, List<State> states) {
    completions.execute(() -> {
      long now = System.nanoTime();
      int next = 0;
      for (PendingProposal pending : batch.proposals) {
        if (pending.command == null) {
          pending.result.complete(BARRIER_PASSED);
        } else {
          Reply reply = replies.get(next);
          if (!pending.result.isDone()) { // A timed-out command has already been counted.
            listener.onReply(pending.command, reply, now - pending.submittedNanos);
          }
          pending.result.complete(new Applied(reply, states.get(next++)));
        }
      }
    });
  }

  void failUnavailable(
      List<PendingProposal> proposals, UnavailableException.Outcome outcome, String message) {
    if (proposals.isEmpty()) {
      return;
    }
    completions.execute(() -> {
      for (PendingProposal pending : proposals) {
        listener.onUnavailable(outcome);
        pending.result.completeExceptionally(new UnavailableException(outcome, message));
      }
    });
  }

  /** Reports a bug: every command that passes the limit checks should be encodable. */
  void failUnencodable(Map<PendingProposal, RuntimeException> unencodable) {
    if (unencodable.isEmpty()) {
      return;
    }
    unencodable.forEach( // The command is not logged, because it may contain secrets.
        (pending, cause) -> LOG.error("Rejected a command that cannot be encoded", cause));
    completions.execute(() ->
        unencodable.forEach((pending, cause) ->
            pending.result.completeExceptionally(
                new IllegalStateException(
                    "The command cannot be encoded and was not applied.", cause))));
  }
}
