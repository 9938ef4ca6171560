package dev.muster.config;

import dev.muster.store.core.Node;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/** Compares two versions of a node's children. */
public final class ChangedChildren {
  private ChangedChildren() {}

  /**
   * Returns the names of the children that were added, removed or written. It walks the two sorted
   * maps side by side, and compares only the references to their nodes.
   */
  public static Set<String> between(Map<String, Node> before, Map<String, Node> after) {
    Set<String> names = new HashSet<>();
    if (before == after) {
      return names;
    }
    Queue<Map.Entry<String, Node>> old = new ArrayDeque<>(before.entrySet());
    after.forEach(
        (name, node) -> {
          while (!old.isEmpty() && old.element().getKey().compareTo(name) < 0) {
            names.add(old.remove().getKey());
          }
          if (!old.isEmpty() && old.element().getValue() == node) {
            old.remove();
          } else {
            names.add(name);
          }
        });
    old.forEach(each -> names.add(each.getKey()));
    return names;
  }
}
