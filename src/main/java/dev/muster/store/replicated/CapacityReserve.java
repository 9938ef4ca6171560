package dev.muster.store.replicated;

import dev.muster.store.core.Command;
import dev.muster.store.core.State;

/**
 * Headroom above a size limit, so that a full cluster can still run essential writes and operators
 * can free space. It is half of the limit, and at least {@link #BYTES_MIN}.
 *
 * <p>A limit can drop far below the data, when the budget is lowered or a member has a small heap.
 * The reserve therefore starts at the size at which this node found the limit exceeded.
 */
public final class CapacityReserve {
  public static final long BYTES_MIN = 1 << 20;

  private static final long NONE = -1;

  private long exceededLimitBytes = NONE;
  private long startBytes;

  /** Returns how large a write of this priority may make a tree that has the given size now. */
  public long limitBytes(WritePriority priority, long limitBytes, long sizeBytes) {
    if (priority == WritePriority.DATA) {
      return limitBytes;
    }
    long start = reserveStartBytes(limitBytes, sizeBytes);
    long reserve = Math.max(BYTES_MIN, start / 2);
    return start + (priority == WritePriority.RECOVERY ? reserve : reserve / 2);
  }

  private synchronized long reserveStartBytes(long limitBytes, long sizeBytes) {
    if (sizeBytes <= limitBytes) {
      exceededLimitBytes = NONE;
      return limitBytes;
    }
    startBytes = exceededLimitBytes == limitBytes ? Math.min(startBytes, sizeBytes) : sizeBytes;
    exceededLimitBytes = limitBytes;
    return startBytes;
  }

  /** Wraps a transaction so that it may use the data budget's reserve, if its priority allows. */
  public Command extendBudget(Command.Transact transaction, TransactionCost cost, State state) {
    if (cost.priority() == WritePriority.DATA) {
      return transaction;
    }
    long budget = state.settings().dataBudgetBytes();
    return new Command.UseReserve(
        transaction, limitBytes(cost.priority(), budget, state.tree().root().subtreeBytes()));
  }
}
