package dev.muster.config.change;

import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.check.ProcessFiles;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.AffectedApplications;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.SecretException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the applications whose configuration uses the items of a change. Call it on a worker. */
public final class PlanReaders {

  private PlanReaders() {}

  /** Returns the readers of the items that a plan changes, or would change if they were valid. */
  public static AffectedApplications of(Plan plan) {
    List<Preview.Edit> edits = new ArrayList<>();
    plan.changedSteps().forEach(step -> edits.add(edit(step)));
    plan.invalidItems().forEach(item -> edits.add(emptied(item)));
    ChangeAnalysis analysis = ChangeAnalysis.of(plan.state(), plan.namespace(), edits);
    Map<String, Set<String>> readers = analysis.readers();
    Set<String> registered = new TreeSet<>(analysis.registered());
    registered.retainAll(names(readers));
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
      readers.putAll(ChangeAnalysis.of(state, namespace, absent).readers());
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

  /**
   * Returns whether one of some configurations would use a changed item, with or without its
   * canaries. Unlike the index, this follows what secrets include. It is true if that is unknown.
   */
  public static boolean isReadByAny(Plan plan, Set<ClientSpec> clients) {
    if (clients.isEmpty()) {
      return false;
    }
    List<Preview.Edit> edits = plan.changedSteps().stream().map(PlanReaders::edit).toList();
    var after = Preview.of(Preview.withoutDataBudget(plan.state()), plan.namespace(), edits);
    if (after.rejection() != null || after.missingItem() != null) {
      return true;
    }
    var configs = new EffectiveConfigs(plan.planner().secrets());
    Set<String> used = new HashSet<>();
    for (ClientSpec client : clients) {
      for (boolean isCanary : List.of(false, true)) {
        try {
          configs.layersUncached(after.state(), client, new ItemCollector(used, isCanary));
        } catch (EffectiveException broken) {
          // The process's own load ends at the same point.
        } catch (SecretException unreadable) {
          return true;
        }
      }
    }
    return edits.stream().map(Preview.Edit::item).anyMatch(used::contains);
  }

  private record ItemCollector(Set<String> items, boolean isCanary) implements Viewer {
    @Override
    public boolean mayReveal(String item) {
      return true;
    }

    @Override
    public void checkRead(String item) {
      items.add(item);
    }

    @Override
    public boolean receives(Rollout rollout) {
      return isCanary;
    }
  }

  /** Returns the items of a plan that each running process depends on. */
  public static Set<Set<String>> byProcess(Plan plan) {
    List<Preview.Edit> edits = plan.changedSteps().stream().map(PlanReaders::edit).toList();
    return ProcessFiles.of(plan.state(), plan.namespace(), edits, plan.planner().secrets());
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
