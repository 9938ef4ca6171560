package dev.muster.config.change;

import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.FormerNames;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Renaming;
import dev.muster.store.core.Change;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;

/**
 * Pairs the items that a plan deletes with their new names, so that both histories lead to each
 * other. A rollback that takes an item back to a former name is a rename too.
 */
final class RenameLinks {
  private final Plan plan;
  private final Map<String, String> newNames = new HashMap<>();
  private final Map<String, String> oldNames = new HashMap<>();

  RenameLinks(Plan plan) {
    this.plan = plan;
    Set<String> created =
        plan.steps().stream()
            .filter(step -> step.action() == Plan.Action.CREATE)
            .map(Step::item)
            .collect(Collectors.toSet());
    for (Step step : plan.steps()) {
      if (step.action() == Plan.Action.DELETE) {
        candidates(step)
            .filter(name -> created.contains(name) && !oldNames.containsKey(name))
            .findFirst()
            .ifPresent(name -> {
              newNames.put(step.item(), name);
              oldNames.put(name, step.item());
            });
      }
    }
  }

  /** Returns the names that a deleted item may get, the likeliest first. */
  private Stream<String> candidates(Step deletion) {
    String item = deletion.item();
    Renaming renaming = plan.changeSet().origin().renaming();
    if (renaming != null && renaming.moves(item)) {
      return Stream.of(renaming.newName(item));
    }
    return deletion.isRollback()
        ? FormerNames.of(plan.state(), plan.namespace(), item).entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .map(Map.Entry::getKey)
        : Stream.empty();
  }

  /** Returns whether the plan does nothing but rename items. */
  boolean coverAllSteps() {
    return 2 * newNames.size() == plan.changedSteps().size();
  }

  /**
   * Adds an item's other name, if it has one, to the attributes of its release.
   *
   * @param changes receives the change that records a new item's {@link FormerNames}
   */
  PSortedMap<String, String> addTo(
      PSortedMap<String, String> attributes, String item, List<Change> changes) {
    String oldName = oldNames.get(item);
    if (oldName != null) {
      changes.add(FormerNames.record(plan.state(), plan.namespace(), oldName, item));
    }
    return Releases.withRename(attributes, oldName, newNames.get(item));
  }
}
