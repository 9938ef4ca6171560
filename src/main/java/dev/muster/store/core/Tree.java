package dev.muster.store.core;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable tree. A change copies the nodes on the path to the root and shares the rest.
 *
 * @param expirable the paths of the TTL and container nodes, which the leader checks for expiry
 * @param instances derived from the nodes, like {@code expirable}, and never stored
 */
public record Tree(Node root, PSortedSet<Path> expirable, InstanceIndex instances) {
  static final Tree EMPTY = new Tree(Node.EMPTY_ROOT, TreePSet.empty());

  public Tree(Node root, PSortedSet<Path> expirable) {
    this(root, expirable, InstanceIndex.of(root));
  }

  public @Nullable Node find(Path path) {
    if (path.isRoot()) {
      return root;
    }
    Node parent = find(path.parent());
    return parent == null ? null : parent.child(path.name());
  }

  /** Returns a node's children, or none if the node does not exist. */
  public PSortedMap<String, Node> children(Path path) {
    Node node = find(path);
    return node == null ? TreePMap.empty() : node.children();
  }

  /**
   * Returns the last revision that changed the subtree or, if the node does not exist, the subtree
   * of its nearest ancestor.
   */
  public long subtreeRevision(Path path) {
    Node node = root;
    for (int depth = 0; depth < path.depth(); depth++) {
      Node next = node.child(path.segment(depth));
      if (next == null) {
        break;
      }
      node = next;
    }
    return node.stat().subtreeRevision();
  }

  /** Returns a copy with a node created, replaced or, if null, deleted. Its parent must exist. */
  Tree with(Path path, @Nullable Node replacement, long revision, long timeMillis) {
    Node newRoot =
        path.isRoot()
            ? Objects.requireNonNull(replacement)
            : rebuild(root, path, 0, replacement, revision, timeMillis);
    Node changed = replacement != null ? replacement : Objects.requireNonNull(find(path));
    PSortedSet<Path> newExpirable = expirable;
    if (changed.stat().lifetime().isExpirable()) {
      newExpirable = replacement == null ? expirable.minus(path) : expirable.plus(path);
    }
    return new Tree(
        newRoot,
        newExpirable,
        replacement == null ? instances.without(path) : instances.with(path));
  }

  /** Returns a copy whose indexes lack a node that is about to be deleted with an ancestor. */
  Tree withoutIndexEntries(Path path, Node node) {
    return new Tree(
        root,
        node.stat().lifetime().isExpirable() ? expirable.minus(path) : expirable,
        instances.without(path));
  }

  private static Node rebuild(
      Node node, Path path, int depth, @Nullable Node replacement, long revision, long timeMillis) {
    String name = path.segment(depth);
    Node before = node.child(name);
    Node after =
        depth == path.depth() - 1
            ? replacement
            : rebuild(
                Objects.requireNonNull(before), path, depth + 1, replacement, revision, timeMillis);
    return node.withChild(name, before, after, revision, timeMillis);
  }
}
