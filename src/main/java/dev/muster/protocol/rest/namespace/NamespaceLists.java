package dev.muster.protocol.rest.namespace;

import dev.muster.service.Cursor;

/**
 * Lists what all namespaces have of a kind, from a branch that has a node for each namespace and a
 * child of that for each entry; in the order of these names.
 */
public class NamespaceLists {
  /** What a page begins after. */
  public record Place(String namespace, String name) {
    public static Place of(Cursor cursor) {
      String after = cursor.after();
      int slash = after.indexOf('/');
      if (slash < 0 && !after.isEmpty()) {
        throw Cursor.foreign();
      }
      return slash < 0
          ? new Place("", "")
          : new Place(after.substring(0, slash), after.substring(slash + 1));
    }
  }
}
// LEGACY
