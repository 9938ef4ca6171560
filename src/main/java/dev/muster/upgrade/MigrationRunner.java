package dev.muster.upgrade;

import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/** Applies migrations through the log, in batches that are fenced by one leader's term. */
final class MigrationRunner {
  static final int BATCH_TRANSACTIONS = 16;

  /** A further pass repeats the transactions whose records were changed meanwhile. */
  private static final int PASSES_MAX = 10;

  private static final Logger LOG = Logger.getLogger(MigrationRunner.class);

  private final ReplicatedStore store;
  private final LeaderTerm term;
  private String lastRejection = "none";

  MigrationRunner(ReplicatedStore store, LeaderTerm term) {
    this.store = store;
    this.term = term;
  }

  /**
   * Blocks until the step has nothing pending.
   *
   * @throws GuardedStore.ObsoleteSyncException if another leader has taken over
   * @throws IllegalStateException if the step does not come to an end
   */
  void run(Migration step) {
    String name = step.getClass().getSimpleName();
    for (int pass = 0; pass < PASSES_MAX; pass++) {
      Iterator<Command.Transact> pending = step.pending(store.local()).iterator();
      if (!pending.hasNext()) {
        return;
      }
      LOG.infof("Running the migration %s", name);
      while (pending.hasNext()) {
        applyBatch(pending);
      }
    }
    throw new IllegalStateException(
        "The migration %s does not finish. Its last rejection: %s".formatted(name, lastRejection));
  }

  private void applyBatch(Iterator<Command.Transact> pending) {
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    while (pending.hasNext() && replies.size() < BATCH_TRANSACTIONS) {
      replies.add(store.submit(fenced(pending.next())));
    }
    for (CompletableFuture<Reply> reply : replies) {
      if (reply.join() instanceof Reply.Rejected rejected) {
        lastRejection = rejected.detail();
      }
    }
    if (!term.isCurrent(store.local())) {
      throw new GuardedStore.ObsoleteSyncException();
    }
  }

  /** Exempts the transaction from the data budget, because a full cluster must open too. */
  private Command fenced(Command.Transact transaction) {
    List<Guard> guards = new ArrayList<>(transaction.guards());
    guards.add(term.fence());
    return new Command.UseReserve(
        new Command.Transact(guards, transaction.changes()), Long.MAX_VALUE);
  }
}
