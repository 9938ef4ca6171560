package dev.muster.store.replicated;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Tree;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of the memory that a transaction needs, made before it enters the log.
 *
 * @param payloadBytes the data and attributes that it carries
 * @param growthBytes what it adds to the tree, or 0 if it frees at least as much
 * @param priority the lowest among the changes that add bytes, or {@link WritePriority#DATA} if
 *     none does
 */
public record TransactionCost(long payloadBytes, long growthBytes, WritePriority priority) {
  public static TransactionCost of(Command.Transact transaction, Tree tree) {
    WritePriority.Classifier rule = WritePriority.Classifier.of(transaction);
    long payload = 0;
    long growth = 0;
    WritePriority lowest = null;
    for (Change planned : transaction.changes()) {
      Change change = planned instanceof Change.Merge merge ? resolve(merge, tree) : planned;
      Node node = tree.find(change.path());
      long bytes = size(change.data(), change.attributes());
      long added =
          change instanceof Change.Prune prune
              ? -prunedBytes(prune, tree)
              : growth(change, bytes, node);
      payload += bytes;
      growth += added;
      if (added > 0 && lowest != WritePriority.DATA) {
        WritePriority priority =
            rule.classify(change, added, node != null && !isSequential(change));
        lowest = lowest == null || priority.compareTo(lowest) < 0 ? priority : lowest;
      }
    }
    return new TransactionCost(
        payload, Math.max(0, growth), lowest == null ? WritePriority.DATA : lowest);
  }

  private static Change resolve(Change.Merge merge, Tree tree) {
    Node base = tree.find(merge.base().path());
    return merge.resolve(base == null ? Map.of() : base.attributes());
  }

  private static long prunedBytes(Change.Prune prune, Tree tree) {
    return prune.targets(tree).values().stream().mapToLong(Node::subtreeBytes).sum();
  }

  private static long growth(Change change, long bytes, @Nullable Node node) {
    if (change instanceof Change.Delete
        || change instanceof Change.DeleteSubtree
        || change instanceof Change.Drop) {
      return node == null ? 0 : -node.subtreeBytes();
    }
    if (creates(change, node)) {
      return bytes + Limits.NODE_OVERHEAD_BYTES;
    }
    if (node == null) {
      return bytes;
    }
    return bytes
        - size(
            change.data() == null ? null : node.data(),
            change.attributes() == null ? null : node.attributes());
  }

  private static boolean creates(Change change, @Nullable Node existing) {
    return change instanceof Change.Create
        || (existing == null
            && (change instanceof Change.Put
                || change instanceof Change.Ensure
                || change instanceof Change.Add));
  }

  private static boolean isSequential(Change change) {
    return change instanceof Change.Create create && create.sequential();
  }

  private static long size(@Nullable Bytes data, @Nullable Map<String, String> attributes) {
    return Node.ownBytes(
            Objects.requireNonNullElse(data, Bytes.EMPTY),
            Objects.requireNonNullElse(attributes, Map.of()))
        - Limits.NODE_OVERHEAD_BYTES;
  }
}
