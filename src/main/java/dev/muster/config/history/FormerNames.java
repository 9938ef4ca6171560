package dev.muster.config.history;

import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names that an item had before it was renamed. Each is an attribute of the item's history
 * node, so it outlives the release that the rename created. A transaction does not know its own
 * revision, so the attribute has the revision of the item's last release under that name.
 *
 * <p>A rename copies the former names of the old name. A chain therefore needs no walk, and stays
 * whole when the history of a name in its middle expires. The limits of a node's attributes bound
 * its length.
 */
public final class FormerNames {
  private static final String PREFIX = "former.";

  private FormerNames() {}

  /**
   * Returns each former name of an existing or deleted item, with the revision that last moved the
   * item away from it. That name's later releases belong to another item. A name is left out once
   * it retains no earlier release, and the item's own name is never among them.
   */
  public static SortedMap<String, Long> of(State state, String namespace, String item) {
    SortedMap<String, Long> names = new TreeMap<>();
    lastReleases(state, namespace, item)
        .forEach((name, last) ->
            Releases.newestFirst(state, namespace, name)
                .takeWhile(release -> release.revision() > last)
                .reduce((newer, older) -> older)
                .ifPresent(rename -> names.put(name, rename.revision())));
    return names;
  }

  /** Returns the change that records a rename. The new name's history node must exist by then. */
  public static Change record(State state, String namespace, String from, String to) {
    Map<String, Long> names = lastReleases(state, namespace, to);
    lastReleases(state, namespace, from)
        .forEach((name, last) -> names.merge(name, last, Math::max));
    Release last = Releases.latest(state, namespace, from);
    if (last != null) {
      names.put(from, last.revision());
    }
    names.remove(to);
    Map<String, String> attributes = new HashMap<>();
    names.forEach((name, revision) -> attributes.put(PREFIX + name, revision.toString()));
    return new Change.SetAttributes(Releases.path(namespace, to), Change.attributes(attributes));
  }

  /** Returns the revision of the item's last release under each former name that retains it. */
  private static Map<String, Long> lastReleases(State state, String namespace, String item) {
    Map<String, Long> names = new HashMap<>();
    Node history = state.tree().find(Releases.path(namespace, item));
    if (history != null) {
      history
          .attributes()
          .forEach((attribute, revision) -> {
            if (attribute.startsWith(PREFIX)) {
              names.put(attribute.substring(PREFIX.length()), Long.valueOf(revision));
            }
          });
    }
    names
        .entrySet()
        .removeIf(at -> Releases.createdBy(state, namespace, at.getKey(), at.getValue()) == null);
    return names;
  }
}
