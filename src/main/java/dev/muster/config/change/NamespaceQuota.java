package dev.muster.config.change;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NamespaceAttributes;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Limits the configuration that a namespace may hold, so that no namespace uses up the data budget.
 * Service instances do not count, so publishing too much never blocks a registration.
 *
 * @param itemsMax the maximum number of items, which also holds for concurrent writes
 * @param bytesMax the limit for items, releases, schemas, labels, rollouts and change requests
 *     together, measured like the data budget. Once it is reached, publishing fails
 */
public record NamespaceQuota(long itemsMax, long bytesMax) {
  private static final String ITEMS_MAX = "items-max";
  private static final String BYTES_MAX = "bytes-max";

  /** A partial update. Null fields are left unchanged. */
  public record Update(@Nullable Long itemsMax, @Nullable Long bytesMax) {
    public static final Update NONE = new Update(null, null);

    public Update {
      if (itemsMax != null) {
        Limits.requireBetween("namespace.items", itemsMax, 0, ConfigLimits.ITEMS_MAX, "items");
      }
      if (bytesMax != null) {
        Limits.requireBetween(
            "namespace.bytes", bytesMax, 0, Limits.DATA_BUDGET_BYTES_MAX, "bytes");
      }
    }

    /** Adds the limits to a namespace's attributes, taking unset ones from {@code before}. */
    public PSortedMap<String, String> addTo(
        PSortedMap<String, String> attributes, PSortedMap<String, String> before) {
      var all = NamespaceAttributes.withSetting(attributes, ITEMS_MAX, itemsMax, before);
      return NamespaceAttributes.withSetting(all, BYTES_MAX, bytesMax, before);
    }
  }

  /** Reads the quota from a namespace's node. An unset limit has the highest possible value. */
  public static NamespaceQuota of(Node namespace) {
    return new NamespaceQuota(
        NamespaceAttributes.getLong(namespace, ITEMS_MAX, ConfigLimits.ITEMS_MAX),
        NamespaceAttributes.getLong(namespace, BYTES_MAX, Limits.DATA_BUDGET_BYTES_MAX));
  }

  /** Returns the namespace's usage, which counts against {@link #bytesMax}. */
  public static long usedBytes(State state, String namespace) {
    long bytes = 0;
    for (Path branch : countedSubtrees(namespace)) {
      Node node = state.tree().find(branch);
      bytes += node == null ? 0 : node.subtreeBytes();
    }
    return bytes;
  }

  private static List<Path> countedSubtrees(String namespace) {
    return List.of(
        NamespaceNodes.configs(namespace),
        Releases.path(namespace),
        Schemas.path(namespace),
        NamespaceNodes.labels(namespace),
        Rollouts.path(namespace),
        ChangeRequest.path(namespace));
  }

  /** Checks that the namespace is not full, for a write that adds no item. */
  public static void checkQuota(State state, String namespace, List<Guard> guards) {
    checkQuota(state, namespace, 0, 0, guards);
  }

  /**
   * Checks the quota and adds guards that enforce it at commit. One item may exceed the bytes.
   *
   * @param earlierBytes what the write's other items add
   * @throws RejectedWriteException if the namespace is full
   */
  public static void checkQuota(
      State state, String namespace, int newItems, long earlierBytes, List<Guard> guards) {
    Node node = NamespaceNodes.find(state, namespace);
    if (node == null) {
      return; // Another guard rejects a write to a missing namespace.
    }
    NamespaceQuota quota = of(node);
    if (quota.bytesMax < Limits.DATA_BUDGET_BYTES_MAX) {
      long bytes = usedBytes(state, namespace);
      if (bytes + earlierBytes >= quota.bytesMax) {
        throw quotaExceeded(
                namespace,
                "bytesMax",
                bytes,
                quota.bytesMax,
                "Its configuration uses %d bytes"
                    + (earlierBytes == 0 ? "" : ", and the change adds over " + earlierBytes)
                    + ". Delete items, retain less history or raise the quota.")
            .toException();
      }
      guards.add(
          new Guard.SubtreeBytesBelow(countedSubtrees(namespace), quota.bytesMax - earlierBytes));
    }
    if (newItems > 0) {
      checkItemCount(state, namespace, newItems, quota.itemsMax, guards);
    }
  }

  private static void checkItemCount(
      State state, String namespace, int newItems, long itemsMax, List<Guard> guards) {
    Path path = NamespaceNodes.configs(namespace);
    Node configs = state.tree().find(path);
    // The node count is an upper bound on the item count, so an exact count is rarely needed.
    long nodes = configs == null ? 1 : configs.subtreeNodes();
    long items =
        configs == null || nodes + newItems - 1 <= itemsMax ? nodes - 1 : Configs.count(configs);
    if (items + newItems > itemsMax) {
      throw quotaExceeded(
              namespace,
              "itemsMax",
              items,
              itemsMax,
              "It has %d items"
                  + (newItems == 1 ? "" : ", and the change adds " + newItems)
                  + ". Delete items or raise the quota.")
          .toException();
    }
    if (itemsMax < ConfigLimits.ITEMS_MAX) {
      // Each item that is created concurrently adds at least one node.
      guards.add(new Guard.SubtreeNodesBelow(path, nodes + itemsMax - items - newItems + 1));
    }
  }

  private static Rejected quotaExceeded(
      String namespace, String limit, long actual, long max, String advice) {
    return new Rejected(
        ErrorCode.NAMESPACE_FULL,
        "Namespace '%s' has reached its '%s' quota of %d. ".formatted(namespace, limit, max)
            + advice.formatted(actual),
        actual,
        Map.of("limit", limit, "max", max));
  }
}
