package dev.muster.config.label.write;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.TransactionCost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Divides a sequence of changes into transactions that fit into the log. Single-use. */
final class Batches {
  private static final int BYTES_MAX = 512 << 10;

  private final State state;
  private final List<List<Change>> batches = new ArrayList<>();
  private long lastBytes;

  /** Starts a sequence that is planned on a state. */
  Batches(State state) {
    this.state = state;
  }

  /** Appends changes that must be in the same transaction. */
  void add(List<Change> changes) {
    long bytes = changes.stream().mapToLong(this::size).sum();
    if (batches.isEmpty() || lastBytes + bytes > BYTES_MAX) {
      batches.add(new ArrayList<>());
      lastBytes = 0;
    }
    batches.get(batches.size() - 1).addAll(changes);
    lastBytes += bytes;
  }

  void addEach(List<Change> changes) {
    changes.forEach(change -> add(List.of(change)));
  }

  /** Appends the deletion of a node, if it exists, in parts that a transaction allows. */
  void delete(Path path) {
    Node node = state.tree().find(path);
    if (node != null && size(new Change.DeleteSubtree(path)) > BYTES_MAX) {
      deleteChildren(path);
      add(List.of(new Change.Delete(path)));
    } else if (node != null) {
      add(List.of(new Change.DeleteSubtree(path)));
    }
  }

  void deleteChildren(Path path) {
    state.tree().children(path).keySet().forEach(name -> delete(path.trustedChild(name)));
  }

  /** Returns a change's size in the log. A deleted node counts too, which limits their number. */
  private long size(Change change) {
    Node deleted = change instanceof Change.DeleteSubtree ? state.tree().find(change.path()) : null;
    return change.path().utf8Length()
        + (deleted == null ? 0 : deleted.subtreeNodes() * Limits.NODE_OVERHEAD_BYTES)
        + Node.ownBytes(
            Objects.requireNonNullElse(change.data(), Bytes.EMPTY),
            Objects.requireNonNullElse(change.attributes(), Map.of()));
  }

  /** Returns what all changes together add to the tree, or 0 if they free as much. */
  long addedBytes() {
    return growth(batches.stream().flatMap(List::stream).toList());
  }

  /** Returns an upper bound for what the tree has gained between two transactions. */
  long peakBytes() {
    return batches.stream().mapToLong(this::growth).sum();
  }

  private long growth(List<Change> changes) {
    return TransactionCost.of(new Command.Transact(List.of(), changes), state.tree()).growthBytes();
  }

  /**
   * Submits the transactions in order, and blocks.
   *
   * @param guarded a subtree that nobody else may have changed since the state
   * @throws MusterException with {@link ErrorCode#CONTENTION} if another write came first
   */
  void submit(ReplicatedStore store, Path guarded) {
    Guard guard =
        state.tree().find(guarded) == null
            ? new Guard.Absent(guarded)
            : new Guard.Unchanged(guarded, state.revision());
    for (List<Change> batch : batches) {
      Reply reply = store.submit(new Command.Transact(List.of(guard), batch)).join();
      if (reply instanceof Reply.Rejected rejected
          && rejected.reason() != RejectionReason.DATA_BUDGET) {
        throw new MusterException(
            ErrorCode.CONTENTION, "Another write came first: " + rejected.detail());
      }
      guard = new Guard.Unchanged(guarded, RejectedException.requireDone(reply).revision());
    }
  }
}
