package dev.muster.bridge.follow;

import dev.muster.config.change.ItemChange;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Set;

/**
 * The keys of an old server, by the names of their items. Methods block, and throw a {@link
 * dev.muster.outbound.RemoteException} if the server fails. Not thread-safe.
 */
public interface RemoteKeys {
  int KEYS_MAX = 50_000;

  /**
   * The selected keys.
   *
   * @param changes give each item its key's value
   * @param rejected the keys that cannot be stored
   * @param locks the keys that are used for locking, which are not followed
   * @param isPartial whether the server reports that it has hidden some keys
   */
  record Listing(
      List<ItemChange> changes, List<KeyProblem> rejected, Set<String> locks, boolean isPartial) {}

  /** Reads all selected keys. */
  Listing list(State state, String namespace);

  /** Returns whether a key may have changed since {@link #list}, without reading the values. */
  boolean hasChanged();

  /** Returns whether an item's key is one of those to follow. */
  boolean selects(String item);

  /** Returns whether the server confirms that a key does not exist, rather than hiding it. */
  boolean isDeleted(String item);
}
