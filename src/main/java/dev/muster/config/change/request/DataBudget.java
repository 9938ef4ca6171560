package dev.muster.config.change.request;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.effective.Preview;
import dev.muster.config.history.EvictableHistory;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.TransactionCost;
import dev.muster.store.replicated.WritePriority;
import java.util.List;

/**
 * Predicts whether the cluster has room for all transactions of a change, so that it is not refused
 * halfway. Call it on a worker.
 *
 * @param capacityBytes the size to which the cluster's data may grow
 */
record DataBudget(State state, long capacityBytes) {
  /** Allows for the folders of staged data. */
  private static final long MARGIN_BYTES = 4 << 10;

  /** The part of a log entry that is kept free for the store's own guards. */
  private static final long FENCE_BYTES = 16 << 10;

  /** Returns whether the changes fit without any eviction, however they are split. */
  boolean isAmple(List<Change> changes) {
    TransactionCost cost = cost(state, changes);
    return size(state) + cost.growthBytes() + stagedBytes(cost, changes) + MARGIN_BYTES
        <= capacityBytes;
  }

  /**
   * Applies the transactions to a copy of the state. Before each one, it evicts all history that a
   * full cluster would, including the releases that the earlier transactions have superseded.
   *
   * @throws dev.muster.config.RejectedWriteException if the data would outgrow the capacity
   */
  void check(String namespace, List<List<Change>> transactions) {
    // A restore creates its namespace only after this check.
    var folder = new Change.Ensure(NamespaceNodes.configs(namespace), NodeLifetime.persistent());
    State current = applied(Preview.withoutDataBudget(state), List.of(folder));
    long peakBytes = 0;
    for (List<Change> changes : transactions) {
      State before = evicted(current);
      current = applied(before, changes);
      TransactionCost cost = cost(before, changes);
      long bytes = Math.max(size(current), size(before) + stagedBytes(cost, changes));
      // Deletions may use the reserve above the capacity.
      if (bytes > size(before) && cost.priority() == WritePriority.DATA) {
        peakBytes = Math.max(peakBytes, bytes + MARGIN_BYTES);
      }
    }
    if (peakBytes > capacityBytes) {
      throw new Rejected(
              ErrorCode.DATA_BUDGET_EXCEEDED,
              "The change needs %d bytes more than the cluster has free, even after evicting history. Its data is limited to %d bytes. Delete data, or raise the data budget and the heap."
                  .formatted(peakBytes - capacityBytes, capacityBytes),
              peakBytes)
          .toException();
    }
  }

  private State evicted(State current) {
    return applied(
        current,
        EvictableHistory.removals(current, capacityBytes).stream()
            .flatMap(at -> at.changes().stream())
            .toList());
  }

  /**
   * Applies changes one by one, and skips those that are rejected. All transactions were planned in
   * the same state, so a later one may repeat a change such as the creation of a data key.
   */
  private static State applied(State state, List<Change> changes) {
    State result = state;
    for (Change change : changes) {
      result = Preview.apply(result, List.of(change)).state();
    }
    return result;
  }

  /** Returns the temporary space of a transaction that is too large for one log entry. */
  private static long stagedBytes(TransactionCost cost, List<Change> changes) {
    // An entry also holds the path of each change, which its guards may repeat twice.
    long pathBytes = 3 * changes.stream().mapToLong(change -> change.path().utf8Length()).sum();
    if (cost.payloadBytes() + pathBytes + FENCE_BYTES <= Limits.TRANSACTION_BYTES_MAX) {
      return 0;
    }
    long nodes = changes.stream().filter(change -> change.data() != null).count();
    return cost.payloadBytes() + nodes * Limits.NODE_OVERHEAD_BYTES;
  }

  private static TransactionCost cost(State state, List<Change> changes) {
    return TransactionCost.of(new Command.Transact(List.of(), changes), state.tree());
  }

  private static long size(State state) {
    return state.tree().root().subtreeBytes();
  }
}
