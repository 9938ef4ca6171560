package dev.muster.store.raft.admission;

import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Rejects sessions beyond what the smallest member's heap holds. Like {@link HeapAdmission}, it
 * decides before the command enters the log. The limit does not depend on the size of the tree, so
 * that a client can still connect to a full cluster and delete data.
 */
public final class SessionAdmission {
  /**
   * Allows one session per KiB of the heap's data capacity. A session occupies 460 to 950 bytes.
   */
  private static final long CAPACITY_BYTES_PER_SESSION = 1 << 10;

  /** Fits any heap, however low an operator sets the data capacity. */
  private static final long SESSIONS_MIN = 4_096;

  private final ReplicatedStore store;
  private final LongSupplier capacityBytes;
  private final AtomicInteger opening = new AtomicInteger();

  public SessionAdmission(ReplicatedStore store, LongSupplier capacityBytes) {
    this.store = store;
    this.capacityBytes = capacityBytes;
  }

  /** Proposes the command, unless it would exceed the session limit. */
  public CompletableFuture<Applied> admit(
      Command command, Function<Command, CompletableFuture<Applied>> propose) {
    if (!(command instanceof Command.OpenSession)) {
      return propose.apply(command);
    }
    long max = Math.max(SESSIONS_MIN, capacityBytes.getAsLong() / CAPACITY_BYTES_PER_SESSION);
    int inFlight = opening.get();
    State state = store.local();
    if (max < Limits.SESSIONS_MAX && state.sessions().size() + inFlight >= max) {
      Heap.CLIENTS.countRejection(ClientMemory.Use.SESSIONS);
      String detail =
          "The smallest member's heap holds only %d sessions and instance leases.".formatted(max)
              + " Close sessions or give every member more heap.";
      return CompletableFuture.completedFuture(
          new Applied(
              new Reply.Rejected(
                  RejectionReason.TOO_MANY_SESSIONS, 0, detail, -1, state.revision()),
              state));
    }
    CompletableFuture<Applied> result = propose.apply(command);
    opening.incrementAndGet();
    var _ = result.whenComplete((applied, failure) -> opening.decrementAndGet());
    return result;
  }
}
