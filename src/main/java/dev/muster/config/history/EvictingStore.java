package dev.muster.config.history;

import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.TransactionCost;
import dev.muster.store.replicated.WhenFull;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps history from crowding out live data. Any transaction can start a {@link HistoryEviction} in
 * the background. One that is proposed with {@link WhenFull#EVICT} also waits for it when the
 * cluster is almost full, so history cannot grow faster than it is evicted.
 */
public final class EvictingStore extends ForwardingStore {
  /** No history is evicted while the data is within this percentage of the capacity. */
  public static final int EVICTION_PERCENT = HistoryEviction.START_PERCENT;

  /** Above this percentage of the capacity, publications wait. The rest is left to other writes. */
  private static final int WAIT_PERCENT = 95;

  /** The attempts per publication. Concurrent writers can take the space that an eviction freed. */
  private static final int ATTEMPTS_MAX = 16;

  private final HistoryEviction eviction;
  private final AtomicLong publishingBytes = new AtomicLong();

  /** Wraps a store. The executor runs the scans of all histories. */
  public EvictingStore(ReplicatedStore delegate, Executor executor) {
    super(delegate);
    this.eviction = new HistoryEviction(delegate, executor);
  }

  /** Returns how many histories this node has shortened. */
  public long evictions() {
    return eviction.evictions();
  }

  @Override
  public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
    if (!(command instanceof Command.Transact transaction)) {
      return super.propose(command, whenFull);
    }
    long growth = whenFull == WhenFull.EVICT ? growthBytes(transaction) : 0;
    if (growth == 0) {
      return submitAndEvict(transaction);
    }
    Limits.check(transaction);
    long projected = local().tree().root().subtreeBytes() + publishingBytes.addAndGet(growth);
    CompletableFuture<Void> space =
        projected > eviction.percentOfCapacity(WAIT_PERCENT)
            ? eviction.run(publishingBytes.get(), false)
            : CompletableFuture.completedFuture(null);
    return space
        .thenCompose(ready -> publish(transaction, ATTEMPTS_MAX))
        .thenApply(this::withAdvice)
        .whenComplete((applied, failure) -> {
          var _ = eviction.run(publishingBytes.addAndGet(-growth), false);
        });
  }

  private CompletableFuture<Applied> submitAndEvict(Command.Transact transaction) {
    return super.propose(transaction, WhenFull.REJECT)
        .thenApply(applied -> {
          boolean full = isOverBudget(applied);
          var _ = eviction.run(full ? growthBytes(transaction) : 0, full);
          return applied;
        });
  }

  /**
   * Submits a publication. If the data budget is full, evicts history and retries if any changed.
   */
  private CompletableFuture<Applied> publish(Command.Transact transaction, int attempts) {
    long revision = HistoryEviction.lastHistoryRevision(local());
    return super.propose(transaction, WhenFull.REJECT)
        .thenCompose(applied -> {
          if (!isOverBudget(applied) || attempts == 1) {
            return CompletableFuture.completedFuture(applied);
          }
          return eviction
              .run(publishingBytes.get(), true)
              .thenCompose(evicted ->
                  HistoryEviction.lastHistoryRevision(local()) == revision
                      ? CompletableFuture.completedFuture(applied)
                      : publish(transaction, attempts - 1));
        });
  }

  /** Tells a writer whom the budget has rejected how to free the space of deleted items. */
  private Applied withAdvice(Applied applied) {
    if (!(applied.reply() instanceof Reply.Rejected rejected)
        || !isOverBudget(applied)
        || eviction.deletedBytes() == 0) {
      return applied;
    }
    String detail =
        ("%s. Deleted items keep %d bytes until their namespace's history.deletedDays end. To free"
                + " them now, purge each with DELETE /api/v1/namespaces/{namespace}/history/{item}")
            .formatted(rejected.detail(), eviction.deletedBytes());
    return new Applied(
        new Reply.Rejected(
            rejected.reason(), rejected.index(), detail, rejected.actual(), rejected.revision()),
        applied.state());
  }

  /** Returns the space to free for a transaction, which is none if it can never fit. */
  private long growthBytes(Command.Transact transaction) {
    long bytes = TransactionCost.of(transaction, local().tree()).growthBytes();
    return bytes > capacityBytes() ? 0 : bytes;
  }

  private static boolean isOverBudget(Applied applied) {
    return applied.reply() instanceof Reply.Rejected rejected
        && rejected.reason() == RejectionReason.DATA_BUDGET;
  }
}
