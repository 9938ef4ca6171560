package dev.muster.store.core;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * An immutable tree. A change copies the nodes on the path to the root and shares the rest.
 *
 * @param expirable the paths of the TTL and container nodes, which the leader checks for expiry
 */
public record Tree(Node root, PSortedSet<Path> expirable) {
  static final Tree EMPTY = new Tree(Node.EMPTY_ROOT, TreePSet.empty());

  public @Nullable Node find(Path path) {
    Node node = root;
    for (int depth = 0; node != null && depth < path.depth(); depth++) {
      node = node.child(path.segment(depth));
    }
    return node;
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
    PSortedSet<Path> newExpirable = expirable;
    if (replacement == null) {
      newExpirable = expirable.minus(path);
    } else if (replacement.stat().lifetime().isExpirable()) {
      newExpirable = expirable.plus(path);
    }
    return new Tree(newRoot, newExpirable);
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
