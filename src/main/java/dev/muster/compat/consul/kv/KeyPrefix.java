package dev.muster.compat.consul.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.config.ItemKey;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The keys that start with a prefix, which need not end at a slash. */
record KeyPrefix(String namespace, String text) {
  /** Sorts by UTF-8 bytes, as Consul does. */
  static final Comparator<String> ORDER =
      (a, b) -> Arrays.compareUnsigned(a.getBytes(UTF_8), b.getBytes(UTF_8));

  /** Returns the deepest folder that contains all the keys. */
  Path folder() {
    return ConfigPages.folder(namespace, itemFolder());
  }

  /** Returns the start of the keys' paths in the tree. */
  String path() {
    String partial = text.substring(keyFolder().length());
    return folder() + "/" + (partial.isEmpty() ? "" : KeyNames.item(partial));
  }

  Address address() {
    return Addresses.itemPrefix(namespace, itemFolder());
  }

  /** Fails unless the caller may change the key. The error names only the prefix. */
  void requirePublish(Call call, StoredKey key) {
    if (!call.isAllowed(Verb.PUBLISH, key.id().address())) {
      call.require(Verb.PUBLISH, address());
    }
  }

  /** Returns the existing keys in order. Fails if there are too many. */
  List<StoredKey> keys(State state) {
    List<StoredKey> keys = new ArrayList<>();
    matches(state)
        .forEach((name, node) -> collect(state, keyFolder(), itemFolder(), name, node, keys));
    keys.sort(Comparator.comparing(StoredKey::key, ORDER));
    return keys;
  }

  /**
   * Returns the revision of the latest change to the keys, including deletions. If the prefix ends
   * within a segment, creating or deleting a sibling counts too, because the tree keeps no
   * tombstones.
   *
   * <p>As in Consul, a prefix without keys also counts the changes around it. Spring Cloud Consul
   * blocks on its prefixes in turn, so a missing one would otherwise delay a change to the others.
   */
  long index(State state, List<StoredKey> keys) {
    Stat nearest = Objects.requireNonNull(state.tree().find(nearestFolder(state))).stat();
    long index = keys.isEmpty() ? nearest.subtreeRevision() : nearest.childrenRevision();
    for (Node child : matches(state).values()) {
      index = Math.max(index, child.stat().subtreeRevision());
    }
    return keys.stream().mapToLong(StoredKey::index).reduce(index, Math::max);
  }

  /** Returns the folder, or its nearest ancestor that exists. */
  Path nearestFolder(State state) {
    Path nearest = folder();
    while (state.tree().find(nearest) == null) {
      nearest = nearest.parent();
    }
    return nearest;
  }

  /** Returns a guard that no key is created under the prefix. */
  Guard unchanged(State state) {
    return state.tree().find(folder()) == null
        ? new Guard.Absent(folder())
        : new Guard.Unchanged(folder(), state.revision());
  }

  private String keyFolder() {
    return text.substring(0, text.lastIndexOf('/') + 1);
  }

  private String itemFolder() {
    int slash = text.lastIndexOf('/');
    return slash < 0 ? "" : KeyNames.item(text.substring(0, slash)) + "/";
  }

  /** Returns the children of the folder that start with the last segment. */
  private Map<String, Node> matches(State state) {
    Node folder = state.tree().find(folder());
    String partial = text.substring(keyFolder().length());
    if (folder == null || partial.isEmpty()) {
      return folder == null ? Map.of() : folder.children();
    }
    Map<String, Node> found = new HashMap<>();
    for (String start : List.of(partial, KeyNames.ESCAPE)) {
      folder.children().tailMap(start).entrySet().stream()
          .takeWhile(child -> child.getKey().startsWith(start))
          .filter(child -> KeyNames.keySegment(child.getKey()).startsWith(partial))
          .forEach(child -> found.put(child.getKey(), child.getValue()));
    }
    return found;
  }

  private void collect(
      State state,
      String keyParent,
      String itemParent,
      String name,
      Node node,
      List<StoredKey> keys) {
    String key = keyParent + KeyNames.keySegment(name);
    String item = itemParent + name;
    if (Configs.isItem(node)) {
      keys.add(new StoredKey(state, key, new ItemKey(namespace, item), node));
      Limits.requireAtMost("kv.listed", keys.size(), KvLimits.LISTED_KEYS_MAX, "keys");
    }
    node.children()
        .forEach(
            (child, childNode) -> collect(state, key + "/", item + "/", child, childNode, keys));
  }
}
