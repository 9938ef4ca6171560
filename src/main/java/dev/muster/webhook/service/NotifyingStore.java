package dev.muster.webhook.service;

import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Adds webhook events to the transactions that cause them, so that no protocol or leader task can
 * publish, review or halt without one. Callers see the reply to their own transaction.
 *
 * <p>An event never makes a write fail. If the two exceed a limit together, the write is committed
 * alone and the event follows it.
 */
public final class NotifyingStore extends ForwardingStore {
  private static final Logger LOG = Logger.getLogger(NotifyingStore.class);

  public NotifyingStore(ReplicatedStore delegate) {
    super(delegate);
  }

  @Override
  public CompletableFuture<Applied> propose(Command command) {
    if (!(command instanceof Command.Transact write)) {
      return super.propose(command);
    }
    State state = local();
    List<Notification> found = ConfigEvents.of(state, write.changes());
    List<Change> events = found.stream().flatMap(e -> Outbox.emit(state, e).stream()).toList();
    if (events.isEmpty()) {
      return super.propose(write);
    }
    List<Change> both = Stream.concat(write.changes().stream(), events.stream()).toList();
    try {
      return super.propose(new Command.Transact(write.guards(), both))
          .thenCompose(
              applied ->
                  applied.reply() instanceof Reply.Rejected rejected
                          && rejected.reason() == RejectionReason.DATA_BUDGET
                      ? proposeSeparately(write, events)
                      : CompletableFuture.completedFuture(withoutEvents(applied, write)));
    } catch (LimitExceededException tooLarge) {
      return proposeSeparately(write, events);
    }
  }

  private static Applied withoutEvents(Applied applied, Command.Transact write) {
    return applied.reply() instanceof Reply.Done done
        ? new Applied(
            new Reply.Done(done.revision(), done.results().subList(0, write.changes().size())),
            applied.state())
        : applied;
  }

  private CompletableFuture<Applied> proposeSeparately(
      Command.Transact write, List<Change> events) {
    return super.propose(write)
        .thenCompose(
            applied ->
                applied.reply() instanceof Reply.Done done
                    ? proposeEvents(done.revision(), events).thenApply(ignored -> applied)
                    : CompletableFuture.completedFuture(applied));
  }

  /** Never fails, because the write has been committed. */
  private CompletableFuture<?> proposeEvents(long revision, List<Change> events) {
    return CompletableFuture.completedFuture(new Command.Transact(List.of(), events))
        .thenCompose(super::propose)
        .handle(
            (applied, failure) -> {
              if (failure != null || !(applied.reply() instanceof Reply.Done)) {
                LOG.errorf(
                    "Could not queue the webhook events of revision %d: %s",
                    revision, failure != null ? failure : applied.reply());
              }
              return revision;
            });
  }
}
