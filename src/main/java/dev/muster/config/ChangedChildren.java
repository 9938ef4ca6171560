package dev.muster.config;

import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares two versions of a node's children, or of another sorted map of immutable values. */
public final class ChangedChildren {
  private ChangedChildren() {}

  /**
   * Returns the names of the children that were added, removed or written. It walks the two sorted
   * maps side by side, and compares only the references to their values.
   */
  public static <T> Set<String> between(Map<String, T> before, Map<String, T> after) {
    Set<String> names = new HashSet<>();
    if (before == after) {
      return names;
    }
    Iterator<Map.Entry<String, T>> rest = before.entrySet().iterator();
    Map.Entry<String, T> old = next(rest);
    for (Map.Entry<String, T> now : after.entrySet()) {
      // Most entries are shared, which saves the comparison of their names.
      while (old != null && old != now && old.getKey().compareTo(now.getKey()) < 0) {
        names.add(old.getKey());
        old = next(rest);
      }
      if (old != null && old.getValue() == now.getValue() && old.getKey().equals(now.getKey())) {
        old = next(rest);
      } else {
        names.add(now.getKey());
      }
    }
    for (; old != null; old = next(rest)) {
      names.add(old.getKey());
    }
    return names;
  }

  private static <T> @Nullable T next(Iterator<T> iterator) {
    return iterator.hasNext() ? iterator.next() : null;
  }
}
