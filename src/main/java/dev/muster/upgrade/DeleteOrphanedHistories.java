package dev.muster.upgrade;

import dev.muster.config.history.Releases;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Deletes the histories of deleted namespaces. Before the feature {@code SAFE_DEFAULTS}, a deletion
 * left large histories to the leader, which may have been stopped before it had removed them all.
 */
final class DeleteOrphanedHistories implements Migration {

  @Override
  public Stream<Command.Transact> pending(State state) {
    return state.tree().children(Releases.ALL).keySet().stream()
        .filter(namespace -> !NamespaceNodes.exists(state, namespace))
        .flatMap(namespace -> pendingIn(state, namespace));
  }

  /** Each history fits in one revision. Their parent goes in the next pass, once it is empty. */
  private static Stream<Command.Transact> pendingIn(State state, String namespace) {
    Path parent = Releases.path(namespace);
    Set<String> histories = state.tree().children(parent).keySet();
    Stream<Path> paths =
        histories.isEmpty() ? Stream.of(parent) : histories.stream().map(parent::child);
    List<Guard> guards = List.of(new Guard.Absent(NamespaceNodes.path(namespace)));
    return paths.map(path -> new Command.Transact(guards, List.of(new Change.DeleteSubtree(path))));
  }
}
