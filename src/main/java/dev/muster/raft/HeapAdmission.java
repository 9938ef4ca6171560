package dev.muster.raft;

import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Limits;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.Refusal;
import dev.muster.core.Reply;
import dev.muster.core.State;
import dev.muster.core.Tree;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.Ledger.Applied;
import dev.muster.ledger.UnavailableException;
import dev.muster.memory.Heap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects transactions that would outgrow the smallest member's heap. It decides before a command
 * enters the log, so applying the log never depends on a heap size.
 */
final class HeapAdmission {
  /**
   * Transactions up to this size, such as registrations, may use a further tenth of the capacity.
   */
  private static final long SMALL_BYTES = 4 << 10;

  private static final Path HISTORY = Path.of("/history");
  private static final Path SERVICES = Path.of("/services");
  private static final Path ACCESS = Path.of("/muster/access");

  private final Ledger ledger;
  private final LongSupplier capacityBytes;
  private final AtomicLong pendingGrowth = new AtomicLong();
  private final AtomicLong pendingPayload = new AtomicLong();

  HeapAdmission(Ledger ledger, LongSupplier capacityBytes) {
    this.ledger = ledger;
    this.capacityBytes = capacityBytes;
  }

  /** What a transaction carries, and roughly how many bytes and nodes it adds to the tree. */
  private record Cost(long payload, long growth, long nodes) {
    static Cost of(List<Change> changes, Tree tree) {
      long payload = 0;
      long growth = 0;
      long nodes = 0;
      for (Change change : changes) {
        Node node = tree.find(change.path());
        long bytes = size(change.data(), change.attributes());
        payload += bytes;
        if (isDeletion(change)) {
          growth -= node == null ? 0 : node.subtreeBytes();
          nodes--;
        } else if (creates(change, node)) {
          growth += bytes + Limits.NODE_OVERHEAD_BYTES;
          nodes++;
        } else if (node == null) {
          growth += bytes;
        } else {
          growth +=
              bytes
                  - size(
                      change.data() == null ? null : node.data(),
                      change.attributes() == null ? null : node.attributes());
        }
      }
      return new Cost(payload, Math.max(0, growth), nodes);
    }

    private static boolean creates(Change change, @Nullable Node existing) {
      return change instanceof Change.Create
          || (existing == null
              && (change instanceof Change.Put
                  || change instanceof Change.Ensure
                  || change instanceof Change.Add));
    }

    private static long size(@Nullable Bytes data, @Nullable Map<String, String> attributes) {
      long bytes = data == null ? 0 : data.length();
      if (attributes != null) {
        for (Map.Entry<String, String> each : attributes.entrySet()) {
          bytes += each.getKey().length() + each.getValue().length();
        }
      }
      return bytes;
    }
  }

  /** Proposes the command if there is memory for it. */
  CompletableFuture<Applied> admit(
      Command command, Function<Command, CompletableFuture<Applied>> propose) {
    if (!(command instanceof Command.Transact transaction)) {
      return propose.apply(command);
    }
    Tree tree = ledger.local().tree();
    Cost cost = Cost.of(transaction.changes(), tree);
    if (cost.payload > SMALL_BYTES && pendingPayload.get() > Heap.UNCOMMITTED_BYTES) {
      return CompletableFuture.failedFuture(
          new UnavailableException(
              UnavailableException.Outcome.NOT_DONE,
              "This node is overloaded with large writes. Try again."));
    }
    long capacity = capacityBytes.getAsLong();
    long limit = cost.growth <= SMALL_BYTES ? capacity + capacity / 10 : capacity;
    long projected = tree.root().subtreeBytes() + pendingGrowth.get() + cost.growth;
    if (cost.growth > 0 && projected > limit && !isEssential(transaction.changes(), cost)) {
      // The barrier keeps the rejection in order with the client's earlier, pipelined writes.
      return ledger.fresh().thenApply(state -> reject(transaction, projected, capacity, state));
    }
    CompletableFuture<Applied> result = propose.apply(command);
    track(cost, 1);
    var unused = result.whenComplete((applied, failure) -> track(cost, -1));
    return result;
  }

  /** Deletions, health changes and sign-ins add little, and a full cluster needs them. */
  private static boolean isEssential(List<Change> changes, Cost cost) {
    boolean deletes =
        cost.nodes <= 1
            && changes.stream()
                .anyMatch(change -> isDeletion(change) && !change.path().isAtOrUnder(HISTORY));
    boolean updatesInstances = cost.nodes <= 0 && touches(changes, SERVICES);
    return cost.growth <= SMALL_BYTES * changes.size()
        && (deletes || updatesInstances || touches(changes, ACCESS));
  }

  private static boolean isDeletion(Change change) {
    return change instanceof Change.Delete || change instanceof Change.DeleteSubtree;
  }

  private static boolean touches(List<Change> changes, Path branch) {
    return changes.stream().anyMatch(change -> change.path().isAtOrUnder(branch));
  }

  private void track(Cost cost, int sign) {
    pendingGrowth.addAndGet(sign * cost.growth);
    pendingPayload.addAndGet(sign * cost.payload);
  }

  private static Applied reject(
      Command.Transact transaction, long projected, long capacity, State state) {
    String detail =
        "The data would grow to %d bytes, but the smallest member's heap holds only %d."
                .formatted(projected, capacity)
            + " Delete data, shorten the history or give every member more heap.";
    return new Applied(
        new Reply.Refused(
            Refusal.DATA_BUDGET, transaction.guards().size(), detail, -1, state.revision()),
        state);
  }
}
