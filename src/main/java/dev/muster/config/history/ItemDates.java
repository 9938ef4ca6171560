package dev.muster.config.history;

import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * When an item was created and last modified. A rename creates a new node, so it leaves the earlier
 * dates as attributes of the new name's history.
 *
 * @param modifiedMillis null if the rename has also changed the content
 */
public record ItemDates(long createdMillis, @Nullable Long modifiedMillis) {
  private static final String CREATED = "created";
  private static final String MODIFIED = "modified";

  /** Returns when an existing item was created, under any name. */
  public static long createdMillis(State state, String namespace, String item, Node node) {
    return inherited(state, namespace, item, CREATED, node.stat().createdMillis());
  }

  /** Returns when an existing item was last modified, other than by a rename. */
  public static long modifiedMillis(State state, String namespace, String item, Node node) {
    Stat stat = node.stat();
    return stat.modifiedRevision() == stat.createdRevision()
        ? inherited(state, namespace, item, MODIFIED, stat.modifiedMillis())
        : stat.modifiedMillis();
  }

  private static long inherited(
      State state, String namespace, String item, String attribute, long ownMillis) {
    Node history = state.tree().find(Releases.path(namespace, item));
    String millis = history == null ? null : history.attributes().get(attribute);
    return millis == null ? ownMillis : Long.parseLong(millis);
  }

  public static boolean areStoredIn(Node history) {
    return history.attributes().containsKey(CREATED);
  }

  /** Adds these dates to the attributes of a history. */
  public PSortedMap<String, String> addTo(PSortedMap<String, String> attributes) {
    var all = attributes.plus(CREATED, Long.toString(createdMillis));
    return modifiedMillis == null ? all : all.plus(MODIFIED, modifiedMillis.toString());
  }

  static PSortedMap<String, String> removeFrom(PSortedMap<String, String> attributes) {
    return attributes.minusAll(List.of(CREATED, MODIFIED));
  }
}
