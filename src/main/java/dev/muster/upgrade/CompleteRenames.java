package dev.muster.upgrade;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.FormerNames;
import dev.muster.config.history.ItemDates;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.schema.SchemaMove;
import dev.muster.config.schema.Schemas;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives the items that 0.10.0 has renamed the dates and schemas that it left behind. */
final class CompleteRenames implements Migration {

  @Override
  public Stream<Command.Transact> pending(State state) {
    if (!state.settings().has(Feature.FULL_HISTORY)) {
      return Stream.empty(); // A member of 0.10.0 would not remove the dates of a deleted item.
    }
    return state.tree().children(Releases.ALL).keySet().stream()
        .flatMap(namespace ->
            Stream.concat(
                Releases.changedAfter(state, namespace, 0)
                    .flatMap(item -> Stream.ofNullable(storeDates(state, namespace, item))),
                moveSchemas(state, namespace)));
  }

  private static Command.@Nullable Transact storeDates(State state, String namespace, String item) {
    Path path = Releases.path(namespace, item);
    Node history = state.tree().find(path);
    Node node = Configs.find(state, namespace, item);
    if (history == null
        || node == null
        || ItemDates.areStoredIn(history)
        || FormerNames.of(state, namespace, item).isEmpty()) {
      return null;
    }
    ItemDates dates = datesAt(state, namespace, item, node.stat().createdRevision());
    return dates == null
        ? null
        : new Command.Transact(
            List.of(
                Guard.asRead(path, history),
                new Guard.Created(Configs.path(namespace, item), node.stat().createdRevision())),
            List.of(new Change.SetAttributes(path, dates.addTo(history.attributes()))));
  }

  /** Returns an item's dates just after a revision, as far as its retained releases tell. */
  private static @Nullable ItemDates datesAt(
      State state, String namespace, String name, long revision) {
    List<Release> life =
        Releases.newestFirst(state, namespace, name)
            .dropWhile(release -> release.revision() > revision)
            .takeWhile(release -> !release.isDeletion())
            .toList();
    if (life.isEmpty()) {
      return null;
    }
    Release first = life.getLast();
    ItemDates earlier =
        first.renamedFrom() == null
            ? null
            : datesAt(state, namespace, first.renamedFrom(), first.revision() - 1);
    long createdMillis = earlier == null ? first.millis() : earlier.createdMillis();
    return earlier != null && life.size() == 1 && !first.isRollback()
        ? earlier
        : new ItemDates(createdMillis, life.getFirst().millis());
  }

  private static Stream<Command.Transact> moveSchemas(State state, String namespace) {
    if (state.tree().children(Schemas.path(namespace)).isEmpty()) {
      return Stream.empty();
    }
    Map<String, String> newNames = new TreeMap<>();
    for (String name : Releases.changedAfter(state, namespace, 0).toList()) {
      Release last = Releases.latest(state, namespace, name);
      if (last != null && last.renamedTo() != null) {
        String newName = Past.latestName(state, namespace, last.renamedTo(), last.revision());
        if (Configs.find(state, namespace, newName) != null) {
          newNames.put(name, newName);
        }
      }
    }
    List<SchemaMove> moves =
        SchemaMove.of(
            state,
            namespace,
            newNames,
            (schema, item) -> leftWithFolder(state, namespace, item, schema.target()));
    List<Change> changes = SchemaMove.changes(namespace, moves);
    return changes.isEmpty()
        ? Stream.empty()
        : Stream.of(new Command.Transact(List.of(Schemas.unchanged(state, namespace)), changes));
  }

  private static boolean leftWithFolder(State state, String namespace, String item, String folder) {
    return Stream.ofNullable(Releases.latest(state, namespace, item))
        .flatMap(departure -> ChangeRecord.at(state, namespace, departure.revision()))
        .flatMap(record -> Stream.ofNullable(record.origin().renaming()))
        .anyMatch(renaming -> renaming.moves(folder));
  }
}
