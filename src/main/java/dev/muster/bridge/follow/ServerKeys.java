package dev.muster.bridge.follow;

import dev.muster.store.core.State;
import java.util.function.Predicate;

/** The client for the keys of another product. */
public non-sealed interface ServerKeys extends RemoteKeys {
  /**
   * Reads all selected keys. Fails if there are more than {@link #KEYS_MAX}.
   *
   * @param state the state in which to look up the namespace's existing items, if the conversion
   *     depends on them
   */
  Listing list(State state, String namespace);

  /**
   * Writes those edits made on Muster that belong to service discovery to the old server, and then
   * reads all selected keys.
   */
  default Listing mergeAndList(State state, String namespace, Predicate<String> isEdited) {
    return list(state, namespace);
  }

  /** Returns whether the bridge's prefixes select an item's key. */
  boolean selects(String item);

  /**
   * Returns whether the server confirms that an item's key does not exist. A key that the
   * credential may not read does not count as deleted.
   */
  boolean isDeleted(String item);
}
