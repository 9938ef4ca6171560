package dev.muster.store.core;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A tree node with its descendants. Nodes are immutable, so the same reference means an unchanged
 * subtree. Compare with {@code ==}, because {@code equals} walks the subtree.
 *
 * @param subtreeNodes the number of nodes in the subtree, including this one
 * @param subtreeBytes the subtree's size: the sum of {@link #ownBytes} and the descendants' names
 * @param subtreeDataBytes the total length of the subtree's data
 */
public record Node(
    Bytes data,
    PSortedMap<String, String> attributes,
    Stat stat,
    PSortedMap<String, Node> children,
    long subtreeNodes,
    long subtreeBytes,
    long subtreeDataBytes) {

  /** Shared by all leaves, because {@link TreePMap#empty} allocates. */
  private static final PSortedMap<String, Node> NO_CHILDREN = TreePMap.empty();

  static final Node EMPTY_ROOT = leaf(Bytes.EMPTY, TreePMap.empty(), Stat.ROOT);

  static Node leaf(Bytes data, PSortedMap<String, String> attributes, Stat stat) {
    return new Node(
        data, attributes, stat, NO_CHILDREN, 1, ownBytes(data, attributes), data.length());
  }

  /** Rebuilds a node from a snapshot, and recomputes its subtree totals. */
  public static Node assemble(
      Bytes data,
      PSortedMap<String, String> attributes,
      Stat stat,
      PSortedMap<String, Node> children) {
    if (children.isEmpty()) {
      return leaf(data, attributes, stat);
    }
    long nodes = 1;
    long bytes = ownBytes(data, attributes);
    long dataBytes = data.length();
    for (Map.Entry<String, Node> child : children.entrySet()) {
      nodes += child.getValue().subtreeNodes;
      bytes += bytesAsChild(child.getKey(), child.getValue());
      dataBytes += child.getValue().subtreeDataBytes;
    }
    return new Node(data, attributes, stat, children, nodes, bytes, dataBytes);
  }

  /** Returns how much a subtree adds to its parent's size. */
  static long bytesAsChild(String name, @Nullable Node node) {
    return node == null ? 0 : node.subtreeBytes + name.length();
  }

  /** Returns a node's size for the data budget. Its name counts toward its parent. */
  public static long ownBytes(Bytes data, Map<String, String> attributes) {
    long bytes = data.length();
    bytes += Limits.NODE_OVERHEAD_BYTES;
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      bytes += attribute.getKey().length() + attribute.getValue().length();
    }
    return bytes;
  }

  public @Nullable Node child(String name) {
    return children.get(name);
  }

  /** Returns a leaf without its data, and with the totals that it had. */
  Node withoutData() {
    return children.isEmpty()
        ? new Node(
            Bytes.EMPTY, attributes, stat, children, subtreeNodes, subtreeBytes, subtreeDataBytes)
        : this;
  }

  Node withContent(Bytes newData, PSortedMap<String, String> newAttributes, Stat newStat) {
    long difference =
        newAttributes == attributes
            ? newData.length() - data.length()
            : ownBytes(newData, newAttributes) - ownBytes(data, attributes);
    return new Node(
        newData,
        newAttributes,
        newStat,
        children,
        subtreeNodes,
        subtreeBytes + difference,
        subtreeDataBytes + newData.length() - data.length());
  }

  /**
   * Returns a copy with a child created ({@code before} is null), deleted ({@code after} is null)
   * or replaced.
   */
  Node withChild(
      String name, @Nullable Node before, @Nullable Node after, long revision, long timeMillis) {
    Stat newStat;
    if (before == null) {
      newStat = stat.childCreated(revision, timeMillis);
    } else if (after == null) {
      newStat = stat.childDeleted(revision, timeMillis);
    } else {
      newStat = stat.descendantChanged(revision);
    }
    return new Node(
        data,
        attributes,
        newStat,
        after == null ? children.minus(name) : children.plus(name, after),
        subtreeNodes + nodes(after) - nodes(before),
        subtreeBytes + bytesAsChild(name, after) - bytesAsChild(name, before),
        subtreeDataBytes + dataBytes(after) - dataBytes(before));
  }

  private static long dataBytes(@Nullable Node node) {
    return node == null ? 0 : node.subtreeDataBytes;
  }

  private static long nodes(@Nullable Node node) {
    return node == null ? 0 : node.subtreeNodes;
  }
}
