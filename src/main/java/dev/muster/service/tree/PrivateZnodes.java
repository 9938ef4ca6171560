package dev.muster.service.tree;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.service.Call;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * Protects the znodes whose ACL does not let {@code world} read them. Callers of the tree API have
 * no ZooKeeper identities, so the permission {@code reveal} takes their place.
 *
 * <p>Writes need it too. Otherwise a caller could confirm a guess by writing identical data, or put
 * an open node where an application is going to store private data.
 */
final class PrivateZnodes {
  private PrivateZnodes() {}

  /** Requires {@code reveal} for a private node's data, and marks the response as a secret. */
  static void checkRead(Call call, Path path, Node node) {
    if (isPrivate(node)) {
      call.require(Verb.REVEAL, address(path));
      call.markSecretRevealed();
    }
  }

  /** Returns whether the caller may write at the path whatever the ACLs are. */
  static boolean mayReveal(Call call, Path path) {
    return call.isAllowed(Verb.REVEAL, address(path));
  }

  /** Returns whether a put would change a private node, or add a child to one. */
  static boolean affectedByPut(State state, Path path, boolean sequential) {
    Node node = state.tree().root();
    for (String name : (sequential && !path.isRoot() ? path.parent() : path).segments()) {
      Node child = node.child(name);
      if (child == null) {
        break;
      }
      node = child;
    }
    return isPrivate(node);
  }

  /** Returns whether a deletion would remove a private node. It may visit the whole subtree. */
  static boolean affectedByDelete(State state, Path path, boolean recursive) {
    Node top = state.tree().find(path);
    if (top == null || !recursive) {
      return top != null && isPrivate(top);
    }
    Queue<Node> remaining = new ArrayDeque<>(List.of(top));
    while (!remaining.isEmpty()) {
      Node node = remaining.remove();
      if (isPrivate(node)) {
        return true;
      }
      remaining.addAll(node.children().values());
    }
    return false;
  }

  static Address address(Path path) {
    return TreeAddresses.of(path.segments());
  }

  private static boolean isPrivate(Node node) {
    return !Acl.of(node).permits(Acl.READ, List.of());
  }
}
