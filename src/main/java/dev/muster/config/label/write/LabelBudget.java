package dev.muster.config.label.write;

import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.EvictingStore;
import dev.muster.config.label.SharedLabel;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Limits the space of labels. Whoever can push can create them, so they must leave room for their
 * owner's items, and must not displace the data of other namespaces.
 *
 * @param capacityBytes the size to which the cluster's data may grow
 */
public record LabelBudget(State state, long capacityBytes, String owner) {
  /** The share of the cluster's capacity for the labels of one namespace. */
  public static final int OWNER_PERCENT = 20;

  /** The share of the cluster's capacity for all labels. */
  public static final int ALL_PERCENT = 40;

  /** The share of the owner's quota. */
  public static final int QUOTA_PERCENT = 50;

  /** The room that a new label needs for its namespace and its source. */
  static final int LABEL_BYTES = 3 << 10;

  /**
   * Throws {@link ErrorCode#NAMESPACE_FULL} unless a write fits.
   *
   * @param addedBytes what it adds in the end; negative if it frees more
   * @param peakBytes what it adds at most while it is under way
   */
  void requireRoom(long addedBytes, long peakBytes) {
    long own = usedBytes(owner);
    long quota = quota().bytesMax();
    Node owners = state.tree().find(NamespaceNodes.LABELS);
    long all =
        owners == null ? 0 : owners.children().keySet().stream().mapToLong(this::usedBytes).sum();
    String ofQuota = "its namespace's quota";
    String ofCapacity = "the cluster's capacity";
    require(own, addedBytes, "The source's labels", QUOTA_PERCENT, quota, ofQuota);
    long withItems = NamespaceQuota.usedBytes(state, owner) + namespaceBytes(owner);
    require(withItems, addedBytes, "The source's items and labels", 100, quota, ofQuota);
    require(own, addedBytes, "The source's labels", OWNER_PERCENT, capacityBytes, ofCapacity);
    require(all, addedBytes, "All labels", ALL_PERCENT, capacityBytes, ofCapacity);
    int evictionPercent = EvictingStore.EVICTION_PERCENT;
    require(bytes(Path.ROOT), peakBytes, "All data", evictionPercent, capacityBytes, ofCapacity);
  }

  /** Throws {@link ErrorCode#NAMESPACE_FULL} if the owner could not have this many items. */
  void requireItemCount(int items) {
    if (items > quota().itemsMax()) {
      throw new MusterException(
          ErrorCode.NAMESPACE_FULL,
          "The label has %d items, and the 'itemsMax' quota of '%s' is %d."
              .formatted(items, owner, quota().itemsMax()));
    }
  }

  /** The message has no current usage, so that a failure that lasts is recorded only once. */
  private static void require(
      long usedBytes, long addedBytes, String user, int percent, long totalBytes, String total) {
    if (addedBytes > 0 && usedBytes + addedBytes > totalBytes * percent / 100) {
      throw new MusterException(
          ErrorCode.NAMESPACE_FULL,
          "The label does not fit. %s would exceed %d%% of %s, which is %d bytes. Narrow 'labels', or raise that limit."
              .formatted(user, percent, total, totalBytes));
    }
  }

  private NamespaceQuota quota() {
    return NamespaceQuota.of(Objects.requireNonNull(NamespaceNodes.find(state, owner)));
  }

  private long usedBytes(String anyOwner) {
    return bytes(NamespaceNodes.labels(anyOwner)) + namespaceBytes(anyOwner);
  }

  /** Returns the size of the labels' own namespaces and sources. */
  private long namespaceBytes(String anyOwner) {
    return state.tree().children(SharedLabel.names(anyOwner)).keySet().stream()
        .flatMap(label ->
            Stream.of(
                NamespaceNodes.path(label),
                NamespaceNodes.configs(label),
                NamespaceNodes.services(label),
                NamespaceNodes.source(label)))
        .mapToLong(this::bytes)
        .sum();
  }

  private long bytes(Path path) {
    Node node = state.tree().find(path);
    return node == null ? 0 : node.subtreeBytes();
  }
}
