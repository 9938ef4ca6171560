package dev.muster.bridge.follow;

import dev.muster.config.change.ItemChange;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A bridge's client for the keys of an old server. Each key is identified by the name of its item
 * in Muster.
 *
 * <p>Methods that contact the server block, and throw a {@link dev.muster.outbound.RemoteException}
 * if it fails. Implementations need not be thread-safe.
 */
public interface RemoteKeys {
  int KEYS_MAX = 50_000;

  /**
   * The selected keys of the old server.
   *
   * @param changes a change for each key, which gives the key's value to its item
   * @param rejected the keys that cannot be stored as items
   * @param locks the items whose keys are used for locking, which are not followed
   * @param isPartial whether the server reports that it has hidden some keys from the credential
   * @param merged the items whose edits on Muster are part of their keys, with the revision of each
   *     edit
   * @param snapshot what the listing was made from if the server is another region, or else null
   */
  record Listing(
      List<ItemChange> changes,
      List<KeyProblem> rejected,
      Set<String> locks,
      boolean isPartial,
      Map<String, Long> merged,
      @Nullable ConfigSnapshot snapshot) {
    public Listing(
        List<ItemChange> changes,
        List<KeyProblem> rejected,
        Set<String> locks,
        boolean isPartial,
        Map<String, Long> merged) {
      this(changes, rejected, locks, isPartial, merged, null);
    }
  }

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

  /**
   * Returns whether a key may have changed since the last {@link #list}, without reading any
   * values.
   */
  boolean hasChanged();

  /** Returns whether the bridge's prefixes select an item's key. */
  boolean selects(String item);

  /**
   * Returns whether the server confirms that an item's key does not exist. A key that the
   * credential may not read does not count as deleted.
   */
  boolean isDeleted(String item);

  /** Reads the files of a label that another region's {@link NamespaceSetup} lists. */
  default NamespaceSetup.LabelSnapshot label(String name) {
    throw new UnsupportedOperationException();
  }

  /** Tells another region that its standby has been promoted, so that it refuses changes. */
  default void announcePromotion(String id) {
    throw new UnsupportedOperationException();
  }
}
