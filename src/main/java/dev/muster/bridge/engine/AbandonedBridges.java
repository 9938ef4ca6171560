package dev.muster.bridge.engine;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers the ids of the deleted bridges that left copies in another registry. Nothing updates
 * such copies, so the next bridge that finds them replaces or removes them.
 */
final class AbandonedBridges {
  /** The node that holds the ids, one per line and the latest first. */
  private static final Path PATH = Path.of("/muster/abandoned-bridges");

  private AbandonedBridges() {}

  /** Returns the changes that remember a bridge, and forget the oldest one if the list is full. */
  static List<Change> add(State state, Bridge bridge) {
    String ids =
        Stream.concat(Stream.of(bridge.definition().id()), stored(state))
            .distinct()
            .limit(BridgeWriter.PER_CLUSTER_MAX)
            .collect(Collectors.joining("\n"));
    return List.of(
        new Change.Require(Guard.asRead(PATH, state.tree().find(PATH))),
        new Change.Put(PATH, Bytes.utf8(ids), Change.attributes(Map.of())));
  }

  /** Returns the remembered ids, without those of bridges that have been stored again since. */
  static Set<String> ids(State state) {
    Set<String> ids = stored(state).collect(Collectors.toCollection(HashSet::new));
    if (!ids.isEmpty()) {
      Bridge.list(state).stream()
          .map(Bridge::definition)
          .filter(definition -> !definition.deleted())
          .forEach(definition -> ids.remove(definition.id()));
    }
    return ids;
  }

  /** Ignores a list from a backup, because the cluster that made the backup may use its ids. */
  private static Stream<String> stored(State state) {
    Node node = state.tree().find(PATH);
    return node == null || node.stat().modifiedRevision() < state.restoredRevision()
        ? Stream.empty()
        : new String(node.data().array(), StandardCharsets.UTF_8).lines();
  }
}
