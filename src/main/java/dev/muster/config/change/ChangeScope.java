package dev.muster.config.change;

import dev.muster.config.effective.layer.LayerName;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The applications that a change affects, by the kind of file through which it does.
 *
 * @param owners the applications that are the only reader of a changed item
 * @param sharers the applications that read a changed item together with others
 */
public record ChangeScope(Set<String> owners, Set<String> sharers) {
  /** Returns the scope of some items, given the applications that read each item. */
  public static ChangeScope of(Collection<String> items, Map<String, Set<String>> readers) {
    var scope = new ChangeScope(new HashSet<>(), new HashSet<>());
    for (String item : items) {
      Set<String> names = readers.getOrDefault(item, Set.of());
      (isShared(names) ? scope.sharers : scope.owners).addAll(names);
    }
    return scope;
  }

  /** Returns whether an item with these readers is a shared file. */
  static boolean isShared(Set<String> readers) {
    return readers.size() > 1 || readers.contains(LayerName.DEFAULTS);
  }

  public boolean affects(String application) {
    return owners.contains(application) || sharers.contains(application);
  }

  /** Returns whether both changes have an application in common. */
  public boolean overlaps(ChangeScope other) {
    return Stream.concat(owners.stream(), sharers.stream()).anyMatch(other::affects);
  }

  /**
   * Returns whether a rollback with this scope stops a pending change. It stops every change to the
   * same applications, except that a team's rollback lets a change to shared files go on.
   */
  public boolean stops(ChangeScope pending) {
    return !Collections.disjoint(owners, pending.owners)
        || sharers.stream().anyMatch(pending::affects);
  }
}
