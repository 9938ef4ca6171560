package dev.muster.service.config.fallback;

import dev.muster.access.permission.Verb;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The items that a list of fallbacks selects in one state. It depends on no permission. */
final class FallbackSelection {
  private final State state;
  private final String namespace;

  /** The stored name of each candidate, which may differ from it in case. */
  private final Map<String, String> candidates = new LinkedHashMap<>();

  private final Map<String, Node> items = new LinkedHashMap<>();
  private final Set<String> names = new HashSet<>();
  private final StringBuilder fingerprint = new StringBuilder();
  private long version;

  FallbackSelection(State state, String namespace, List<Fallback> fallbacks) {
    NamespaceChecks.requireExists(state, namespace);
    this.state = state;
    this.namespace = namespace;
    fallbacks.forEach(this::select);
  }

  /** Returns the published items by name, in the order of the fallbacks. */
  Map<String, Node> items() {
    return items;
  }

  /**
   * Returns a revision that grows whenever the items or their rollouts change, deletions included.
   * It also grows when a sibling of a missing candidate appears.
   */
  long version() {
    return version;
  }

  /** Returns a text that changes only with the items and their rollouts. */
  String fingerprint() {
    return fingerprint.toString();
  }

  /**
   * Returns the items that were looked for, and their folders, which can hide others that differ
   * only in case.
   */
  Set<String> names() {
    return names;
  }

  /** Returns an item that the caller needs but may not read, or null if access is allowed. */
  @Nullable String findDenied(Call call) {
    Predicate<String> denied = item -> !call.isAllowed(Verb.READ, Addresses.item(namespace, item));
    // A caller who may read no candidate must not learn which of them exist.
    Stream<String> required =
        candidates.values().stream().allMatch(denied)
            ? Stream.concat(candidates.keySet().stream(), candidates.values().stream())
            : items.keySet().stream();
    return required.filter(denied).findFirst().orElse(null);
  }

  private void select(Fallback fallback) {
    UnaryOperator<String> stored = fallback.ignoresCase() ? this::storedName : name -> name;
    String prefix =
        fallback.pointer() == null ? "" : resolvePointer(stored.apply(fallback.pointer()));
    if (prefix == null) {
      return;
    }
    boolean found = false;
    for (String candidate : fallback.candidates()) {
      String name = candidates.computeIfAbsent(prefix + candidate, stored);
      if (found) {
        continue;
      }
      addRollout(name);
      Node item = find(name);
      if (item != null) {
        add(name, item);
        found = true;
      }
    }
  }

  /** Returns the name as it is stored, matching each missing segment case-insensitively. */
  private String storedName(String item) {
    String[] segments = item.split("/", -1);
    Node folder = state.tree().find(NamespaceNodes.configs(namespace));
    for (int i = 0; i < segments.length && folder != null; i++) {
      if (folder.child(segments[i]) == null) {
        String other = findIgnoringCase(folder.children(), segments[i], "");
        if (other != null) {
          segments[i] = other;
          // The exact name may have just been deleted.
          version = Math.max(version, folder.stat().childrenRevision());
        }
      }
      folder = folder.child(segments[i]);
    }
    return String.join("/", segments);
  }

  /**
   * Finds a child case-insensitively by extending a prefix one char at a time, so that a large
   * folder is never scanned.
   */
  private static @Nullable String findIgnoringCase(
      NavigableMap<String, Node> children, String name, String prefix) {
    String first = children.ceilingKey(prefix);
    if (first == null || !first.startsWith(prefix)) {
      return null;
    }
    if (first.equalsIgnoreCase(name)) {
      return first;
    }
    if (prefix.length() == name.length()) {
      return null;
    }
    char upper = Character.toUpperCase(name.charAt(prefix.length()));
    char lower = Character.toLowerCase(upper);
    String found = findIgnoringCase(children, name, prefix + upper);
    return found != null || lower == upper
        ? found
        : findIgnoringCase(children, name, prefix + lower);
  }

  private void add(String name, Node item) {
    items.put(name, item);
    fingerprint.append(List.of(name, item.stat().modifiedRevision()));
  }

  /** Depends on a candidate's rollout, which may also add or delete it. */
  private void addRollout(String name) {
    Node rollout =
        Rollouts.lastChanged(state, namespace) == 0 ? null : lookUp(Rollouts.path(namespace, name));
    if (rollout != null) {
      fingerprint.append(List.of(name, "rollout", rollout.stat().subtreeRevision()));
    }
  }

  /** Returns the folder that a pointer names, with a trailing slash. */
  private @Nullable String resolvePointer(String pointer) {
    Node item = find(pointer);
    String folder =
        item == null || item.data().length() > Limits.PATH_BYTES_MAX
            ? null
            : Content.of(item).text();
    return folder == null || folder.isBlank() ? null : folder.strip() + "/";
  }

  private @Nullable Node find(String item) {
    for (int end = item.length(); end > 0; end = item.lastIndexOf('/', end - 1)) {
      names.add(item.substring(0, end));
    }
    return Configs.asItem(lookUp(Configs.path(namespace, item)));
  }

  /**
   * Finds a node and updates the version. For a missing node it uses the nearest ancestor, which
   * records the deletion.
   */
  private @Nullable Node lookUp(Path path) {
    Node node = state.tree().find(path);
    Node nearest = node;
    for (int depth = path.depth() - 1; nearest == null; depth--) {
      nearest = state.tree().find(path.ancestor(depth));
    }
    version =
        Math.max(
            version,
            node == null ? nearest.stat().childrenRevision() : node.stat().subtreeRevision());
    return node;
  }
}
