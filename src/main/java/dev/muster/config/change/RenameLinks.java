package dev.muster.config.change;

import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.FormerNames;
import dev.muster.config.history.ItemDates;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Content;
import dev.muster.config.schema.SchemaMove;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.SecretException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;

/**
 * Pairs the items that a plan deletes with their new names, so that their past, dates and schemas
 * follow them. A rollback that takes an item back to a former name is a rename too.
 */
final class RenameLinks {
  private final Plan plan;
  private final State state;
  private final String namespace;
  private final Map<String, String> newNames = new TreeMap<>();

  /** Each pair, by both of its names. */
  private final Map<String, Link> links = new HashMap<>();

  private record Link(String from, Node before, String to, ItemVersion after) {}

  RenameLinks(Plan plan) {
    this.plan = plan;
    this.state = plan.state();
    this.namespace = plan.namespace();
    Map<String, ItemVersion> created = new HashMap<>();
    for (Step step : plan.steps()) {
      if (step.action() == Plan.Action.CREATE) {
        created.put(step.item(), Objects.requireNonNull(step.after()));
      }
    }
    for (Step step : plan.steps()) {
      if (step.action() == Plan.Action.DELETE) {
        candidates(step)
            .filter(created::containsKey)
            .findFirst()
            .ifPresent(name -> link(step, name, Objects.requireNonNull(created.remove(name))));
      }
    }
  }

  private void link(Step deletion, String to, ItemVersion after) {
    var link = new Link(deletion.item(), Objects.requireNonNull(deletion.before()), to, after);
    newNames.put(link.from, to);
    links.put(link.from, link);
    links.put(to, link);
  }

  /** Returns the names that a deleted item may get, the likeliest first. */
  private Stream<String> candidates(Step deletion) {
    String item = deletion.item();
    Renaming renaming = plan.changeSet().origin().renaming();
    if (renaming != null && renaming.moves(item)) {
      return Stream.of(renaming.newName(item));
    }
    return deletion.isRollback()
        ? Past.of(state, namespace, item).stream().map(Past.Entry::name)
        : Stream.empty();
  }

  /** Returns whether this is either name of an item that is renamed and keeps its content. */
  boolean onlyRenames(String item) {
    Link link = links.get(item);
    try {
      return link != null
          && plan.planner()
              .decrypt(state, namespace, link.from, Content.of(link.before))
              .equals(plan.planner().decrypt(state, namespace, link.to, link.after.content()));
    } catch (SecretException unreadable) {
      return false;
    }
  }

  /**
   * Adds an item's other name, if it has one, to the attributes of its release.
   *
   * @param changes receives the changes that give a new name its {@link FormerNames} and dates
   */
  PSortedMap<String, String> addTo(
      PSortedMap<String, String> attributes, String item, List<Change> changes) {
    Link link = links.get(item);
    if (link == null || item.equals(link.from)) {
      return Releases.withRename(attributes, null, newNames.get(item));
    }
    var dates =
        new ItemDates(
            ItemDates.createdMillis(state, namespace, link.from, link.before),
            onlyRenames(item)
                ? ItemDates.modifiedMillis(state, namespace, link.from, link.before)
                : null);
    changes.addAll(FormerNames.record(state, namespace, link.from, item, dates));
    return Releases.withRename(attributes, link.from, null);
  }

  /** Adds the moves of the schemas. One that meets an obstacle by now stays where it is. */
  void moveSchemas(List<Guard> guards, List<Change> changes) {
    if (!newNames.isEmpty()) {
      guards.add(Schemas.unchanged(state, namespace));
      changes.addAll(
          SchemaMove.changes(
              namespace, SchemaMove.of(state, namespace, newNames, this::isRenamedFolder)));
    }
  }

  /** A rollback takes a folder's schema back if a rename has brought it. */
  private boolean isRenamedFolder(Schemas.Schema schema, String item) {
    Renaming renaming = plan.changeSet().origin().renaming();
    if (renaming != null) {
      return renaming.moves(schema.target());
    }
    Release arrival =
        Releases.createdBy(state, namespace, item, schema.node().stat().createdRevision());
    return arrival != null && arrival.renamedFrom() != null;
  }
}
