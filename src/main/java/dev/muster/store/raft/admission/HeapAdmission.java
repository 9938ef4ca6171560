package dev.muster.store.raft.admission;

import dev.muster.store.core.Command;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.CapacityReserve;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import dev.muster.store.replicated.TransactionCost;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.WritePriority;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Rejects transactions that would outgrow the smallest member's heap. It decides before a command
 * enters the log, so applying the log never depends on a heap size. A write's {@link WritePriority}
 * sets how much {@link CapacityReserve} it may use, above both the heap's capacity and the data
 * budget.
 */
public final class HeapAdmission {
  /**
   * Transactions up to this size, such as registrations, may use a further tenth of the capacity.
   */
  private static final long SMALL_BYTES = 4 << 10;

  private final ReplicatedStore store;
  private final LongSupplier capacityBytes;
  private final CapacityReserve heapReserve = new CapacityReserve();
  private final CapacityReserve budgetReserve = new CapacityReserve();
  private final AtomicLong pendingGrowth = new AtomicLong();
  private final AtomicLong pendingPayload = new AtomicLong();

  public HeapAdmission(ReplicatedStore store, LongSupplier capacityBytes) {
    this.store = store;
    this.capacityBytes = capacityBytes;
  }

  /** Proposes the command if there is memory for it. */
  public CompletableFuture<Applied> admit(
      Command command, Function<Command, CompletableFuture<Applied>> propose) {
    if (!(command instanceof Command.Transact transaction)) {
      return propose.apply(command);
    }
    State state = store.local();
    TransactionCost cost = TransactionCost.of(transaction, state.tree());
    if (cost.payloadBytes() > SMALL_BYTES && pendingPayload.get() > Heap.UNCOMMITTED_BYTES) {
      return CompletableFuture.failedFuture(
          new UnavailableException(
              UnavailableException.Outcome.NOT_DONE,
              "This node is overloaded with large writes. Try again."));
    }
    long capacity = capacityBytes.getAsLong();
    long size = state.tree().root().subtreeBytes();
    long limit =
        cost.priority() == WritePriority.DATA && cost.growthBytes() > SMALL_BYTES
            ? capacity
            : heapReserve.limitBytes(cost.priority(), capacity + capacity / 10, size);
    long projected = size + pendingGrowth.get() + cost.growthBytes();
    if (cost.growthBytes() > 0 && projected > limit) {
      // The barrier keeps the rejection in order with the client's earlier, pipelined writes.
      return store.barrier().thenApply(latest -> reject(transaction, projected, capacity, latest));
    }
    CompletableFuture<Applied> result =
        propose.apply(budgetReserve.extendBudget(transaction, cost, state));
    track(cost, 1);
    var _ = result.whenComplete((applied, failure) -> track(cost, -1));
    return result;
  }

  private void track(TransactionCost cost, int sign) {
    pendingGrowth.addAndGet(sign * cost.growthBytes());
    pendingPayload.addAndGet(sign * cost.payloadBytes());
  }

  private static Applied reject(
      Command.Transact transaction, long projected, long capacity, State state) {
    String detail =
        "The data would grow to %d bytes, but the smallest member's heap holds only %d."
                .formatted(projected, capacity)
            + " Delete data, shorten the history or give every member more heap.";
    return new Applied(
        new Reply.Rejected(
            RejectionReason.DATA_BUDGET, transaction.guards().size(), detail, -1, state.revision()),
        state);
  }
}
