package dev.muster.bridge.follow;

import dev.muster.config.change.ItemChange;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A bridge's client for the keys of an old server or of another region. Each key is identified by
 * the name of its item in Muster.
 *
 * <p>Methods that contact the server block, and throw a {@link dev.muster.outbound.RemoteException}
 * if it fails. Implementations need not be thread-safe.
 */
public sealed interface RemoteKeys permits ServerKeys, RegionKeys {
  int KEYS_MAX = 50_000;

  /**
   * The selected keys of the server.
   *
   * @param changes a change for each key, which gives the key's value to its item
   * @param rejected the keys that cannot be stored as items
   * @param locks the items whose keys are used for locking, which are not followed
   * @param isPartial whether the server reports that it has hidden some keys from the credential
   * @param merged the items whose edits on Muster are part of their keys, with the revision of each
   *     edit
   */
  record Listing(
      List<ItemChange> changes,
      List<KeyProblem> rejected,
      Set<String> locks,
      boolean isPartial,
      Map<String, Long> merged) {}

  /** Returns whether a key may have changed since the last read, without reading any values. */
  boolean hasChanged();
}
