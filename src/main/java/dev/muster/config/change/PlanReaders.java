package dev.muster.config.change;

import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.check.ChangeImpact;
import dev.muster.config.effective.Preview;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.AffectedApplications;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the applications whose configuration uses the items of a change. Call it on a worker. */
public final class PlanReaders {

  private PlanReaders() {}

  /** Prepares {@link Plan#impact}. */
  static ChangeImpact impact(Plan plan) {
    List<Plan.Step> steps = plan.changedSteps();
    // A rollback takes its readers back to what they had without the file.
    Set<String> dropped =
        steps.stream()
            .filter(step -> step.after() == null && !step.isRollback())
            .filter(step -> Harm.DROP.isKnownIn(plan.state()))
            .map(Plan.Step::item)
            .collect(Collectors.toSet());
    Set<String> edited = steps.stream().map(Plan.Step::item).collect(Collectors.toSet());
    return new ChangeImpact(
        plan.state(),
        plan.namespace(),
        steps.stream().map(PlanReaders::edit).toList(),
        plan.planner().secrets(),
        new ChangeImpact.Terms(
            dropped,
            () -> survivingCanaries(plan, edited),
            item -> standIn(plan.changeSet(), item, edited.contains(item))));
  }

  /** Returns the items of the rollouts that go on after a plan. */
  private static Set<String> survivingCanaries(Plan plan, Set<String> edited) {
    Set<Path> ended =
        plan.endedRollouts().stream().map(ChangeRollout::path).collect(Collectors.toSet());
    return ChangeRollout.list(plan.state(), plan.namespace()).stream()
        .filter(rollout -> !rollout.first().isHalted() && !ended.contains(rollout.path()))
        .map(ChangeRollout::itemNames)
        .filter(names -> Collections.disjoint(edited, names))
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  /**
   * Returns what the check sees instead of a secret's values, or null if the change's author may
   * know them. Two secrets look different, unless one is the other under a new name.
   */
  private static @Nullable String standIn(ChangeSet changeSet, String item, boolean isEdited) {
    Renaming renaming = changeSet.origin().renaming();
    if (isEdited && renaming != null && renaming.touches(item)) {
      return renaming.moves(item) ? renaming.newName(item) : item;
    }
    boolean isKnown =
        changeSet.terms().initiator().mayReveal(item)
            || (isEdited
                && (changeSet.origin().kind().isSource() || changeSet.mayReveal().test(item)));
    return isKnown ? null : item;
  }

  /** Returns the readers of the items that a plan changes, or would change if they were valid. */
  public static AffectedApplications of(Plan plan) {
    List<Preview.Edit> edits = new ArrayList<>(plan.impact().edits());
    plan.invalidItems().forEach(item -> edits.add(emptied(item)));
    CandidateApplications candidates =
        plan.invalidItems().isEmpty()
            ? plan.impact().applications()
            : CandidateApplications.of(plan.state(), plan.namespace(), edits);
    Map<String, Set<String>> readers = candidates.readers();
    Set<String> registered = names(readers);
    registered.retainAll(candidates.registered());
    return new AffectedApplications(readers, registered);
  }

  /** Returns the applications that read each of some items, or would if it had not been deleted. */
  public static Map<String, Set<String>> of(
      State state, String namespace, Collection<String> items) {
    List<String> present = new ArrayList<>();
    List<Preview.Edit> absent = new ArrayList<>();
    for (String item : items) {
      if (Configs.find(state, namespace, item) == null) {
        absent.add(emptied(item));
      } else {
        present.add(item);
      }
    }
    Map<String, Set<String>> readers = ApplicationIndex.of(state, namespace).readers(present);
    if (!absent.isEmpty()) {
      readers.putAll(CandidateApplications.of(state, namespace, absent).readers());
    }
    return readers;
  }

  /** Returns the applications that a rollout affected when it started, or affects now. */
  public static Set<String> of(State state, ChangeRollout rollout) {
    return names(byItem(state, rollout));
  }

  static Map<String, Set<String>> byItem(State state, ChangeRollout rollout) {
    Map<String, Set<String>> readers = of(state, rollout.namespace(), rollout.itemNames());
    rollout
        .applications()
        .readers()
        .forEach(
            (item, names) -> readers.computeIfAbsent(item, first -> new TreeSet<>()).addAll(names));
    return readers;
  }

  /** Inverts a map from items to their readers. */
  public static Map<String, Set<String>> byApplication(Map<String, Set<String>> readers) {
    Map<String, Set<String>> items = new TreeMap<>();
    readers.forEach((item, names) ->
        names.forEach(name -> items.computeIfAbsent(name, first -> new TreeSet<>()).add(item)));
    return items;
  }

  /** Returns all applications of a map from items to their readers. */
  public static Set<String> names(Map<String, Set<String>> readers) {
    return readers.values().stream()
        .flatMap(Set::stream)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns a step as the edit of a preview. It can hold a secret's plaintext. */
  public static Preview.Edit edit(Plan.Step step) {
    ItemVersion after = step.after();
    return after == null
        ? new Preview.Edit(step.item(), null)
        : new Preview.Edit(step.item(), after.content(), after.metadata());
  }

  /**
   * Returns an edit that changes as little as possible, so that an analysis finds the item's
   * readers.
   */
  public static Preview.Edit touched(State state, String namespace, String item) {
    Node node = Configs.find(state, namespace, item);
    return node == null ? emptied(item) : new Preview.Edit(item, Content.of(node));
  }

  /** Stands in for unknown content: an item's name decides who reads it. */
  private static Preview.Edit emptied(String item) {
    return new Preview.Edit(item, Content.of(Content.TYPE_DEFAULT, item, Bytes.EMPTY));
  }
}
