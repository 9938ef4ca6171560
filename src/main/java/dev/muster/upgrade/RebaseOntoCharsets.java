package dev.muster.upgrade;

import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.review.ChangeRequest;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.stream.Stream;

/**
 * Bases an open change request on the release that {@link DeclareItemCharsets} has added after its
 * base. The content is the same, so the request keeps its approvals and its schedule.
 */
final class RebaseOntoCharsets implements Migration {

  @Override
  public Stream<Command.Transact> pending(State state) {
    return state.tree().children(ChangeRequest.ALL).keySet().stream()
        .flatMap(namespace -> pendingIn(state, namespace));
  }

  private static Stream<Command.Transact> pendingIn(State state, String namespace) {
    return state.tree().children(ChangeRequest.path(namespace)).entrySet().stream()
        .map(child -> ChangeRequest.read(child.getKey(), child.getValue()))
        .filter(request -> request.resolution() == null)
        .flatMap(request ->
            request.items().stream()
                .filter(item -> precedesDeclaration(state, namespace, item))
                .map(item -> rebase(state, namespace, request, item)));
  }

  private static boolean precedesDeclaration(
      State state, String namespace, ChangeRequest.Item item) {
    List<Release> newest = Releases.newestFirst(state, namespace, item.name()).limit(2).toList();
    return newest.size() == 2
        && newest.get(0).publication().equals(DeclareItemCharsets.PUBLICATION)
        && newest.get(0).action() == Releases.Action.DESCRIBED
        && newest.get(1).revision() == item.base();
  }

  private static Command.Transact rebase(
      State state, String namespace, ChangeRequest request, ChangeRequest.Item item) {
    Path path = item.path(ChangeRequest.path(namespace, request.number()));
    return new Command.Transact(
        List.of(Guard.asRead(path, state.tree().find(path))),
        List.of(new Change.SetAttributes(path, item.rebased(state, namespace).attributes())));
  }
}
