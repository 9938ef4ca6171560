package dev.muster.config.secret;

import dev.muster.config.secret.KeyRing.ListedKey;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the master key that unwraps each data key. The result is reused until a key of either kind
 * changes. Thread-safe.
 */
final class KeyHolders {
  private List<Object> inputs = List.of();
  private List<HeldKey> latest = List.of();

  /**
   * A stored data key.
   *
   * @param holder null if none of this node's master keys unwraps it
   */
  record HeldKey(Path path, Node node, @Nullable ListedKey holder) {
    boolean isHeldBy(ListedKey key) {
      return holder != null && holder.fingerprint().equals(key.fingerprint());
    }

    /**
     * Returns the fingerprints of the keys that have wrapped it, in the order of their first use.
     */
    List<String> history() {
      return Stream.concat(
              DataKeys.formerMasterKeys(node).stream(),
              Stream.ofNullable(holder).map(ListedKey::fingerprint))
          .distinct()
          .toList();
    }
  }

  synchronized List<HeldKey> find(State state, List<ListedKey> keys) {
    Node all = state.tree().find(DataKeys.ALL);
    List<Object> current =
        List.of(
            all == null ? 0 : all.stat().subtreeRevision(),
            keys.stream().map(key -> key.id() + " " + key.fingerprint()).toList());
    if (!current.equals(inputs)) {
      latest =
          DataKeys.findAll(state).entrySet().stream()
              .map(dataKey -> find(dataKey.getKey(), dataKey.getValue(), keys))
              .toList();
      inputs = current;
    }
    return latest;
  }

  private static HeldKey find(Path path, Node node, List<ListedKey> keys) {
    String id = DataKeys.masterKeyId(node);
    return new HeldKey(
        path, node, KeyRing.findHolder(keys, id, node.data().array(), DataKeys.context(path)));
  }
}
