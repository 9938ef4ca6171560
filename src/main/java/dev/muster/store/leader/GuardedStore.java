package dev.muster.store.leader;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Adds guards to every transaction of a sync, so that it has no effect once its leader is deposed
 * or its source is changed or deleted.
 */
public final class GuardedStore extends ForwardingStore {
  private final List<Guard> guards;

  /** Fails a write whose sync is obsolete, instead of letting the writer retry it. */
  public static final class ObsoleteSyncException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  public GuardedStore(ReplicatedStore store, Guard... guards) {
    super(store);
    this.guards = List.of(guards);
  }

  /** Returns whether a sync failed because of the cluster or a concurrent write, not its source. */
  public static boolean isInterruption(RuntimeException failure) {
    Throwable cause = unwrap(failure);
    return cause instanceof ObsoleteSyncException
        || cause instanceof UnavailableException
        || (cause instanceof MusterException error
            && (error.code() == ErrorCode.CONTENTION
                || error.code() == ErrorCode.REVISION_CONFLICT
                || error.code() == ErrorCode.ALREADY_EXISTS));
  }

  public static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    var transaction = (Command.Transact) command;
    // As changes, the guards do not count against the limit that the planner has checked.
    List<Change> changes = new ArrayList<>();
    guards.forEach(guard -> changes.add(new Change.Require(guard)));
    changes.addAll(transaction.changes());
    return super.propose(new Command.Transact(transaction.guards(), changes), whenFull)
        .thenApply(applied -> {
          if (!(applied.reply() instanceof Reply.Rejected rejected)) {
            return applied;
          }
          int change = rejected.index() - transaction.guards().size();
          if (change >= 0
              && change < guards.size()
              && rejected.reason() != RejectionReason.DATA_BUDGET) {
            throw new ObsoleteSyncException();
          }
          return applied;
        });
  }
}
