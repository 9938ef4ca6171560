package dev.muster.config.change.request;

import dev.muster.config.change.Partition;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.check.ProcessFiles;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.parse.Include;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.Content;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Divides a plan into the groups of steps that must share a transaction, and orders them.
 *
 * <p>The files of a running process are one group, and so are those of processes that share a
 * changed file. Any other file is a group of its own. For the processes that start in between, an
 * included file is written before the files that include it, and deleted after them.
 */
final class StepGroups {
  private final Map<String, List<Step>> groupOfItem = new HashMap<>();

  /** For each item, the items that must not be published after it. */
  private final Map<String, List<String>> predecessors = new HashMap<>();

  private final Set<List<Step>> visited = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<List<Step>> ordered = new ArrayList<>();

  private StepGroups() {}

  /** Returns the groups in the order of their publication. Call it on a worker. */
  static List<List<Step>> ordered(Plan plan) {
    var groups = new StepGroups();
    for (List<Step> group : unordered(plan)) {
      group.forEach(step -> groups.groupOfItem.put(step.item(), group));
    }
    groups.addPredecessors(plan);
    plan.steps().forEach(step -> groups.append(step.item(), 0));
    return groups.ordered;
  }

  /** Returns the groups without parsing their files. Call it on a worker. */
  static List<List<Step>> unordered(Plan plan) {
    Map<String, Collection<String>> readers = new HashMap<>();
    int number = 0;
    for (Set<String> items : ProcessFiles.of(plan.impact())) {
      String reader = Integer.toString(number++);
      items.forEach(item -> readers.computeIfAbsent(item, first -> new ArrayList<>()).add(reader));
    }
    return Partition.of(plan.steps(), step -> readers.getOrDefault(step.item(), List.of()));
  }

  private void addPredecessors(Plan plan) {
    Set<String> deleted =
        plan.steps().stream()
            .filter(step -> step.after() == null)
            .map(Step::item)
            .collect(Collectors.toSet());
    for (Step step : plan.steps()) {
      if (step.after() != null) {
        includes(step.item(), step.after().content())
            .filter(included -> !deleted.contains(included))
            .forEach(included -> require(included, step.item()));
      }
      if (step.before() != null) {
        includes(step.item(), Content.of(step.before()))
            .filter(deleted::contains)
            .forEach(included -> require(step.item(), included));
      }
    }
  }

  private void require(String earlier, String later) {
    predecessors.computeIfAbsent(later, first -> new ArrayList<>()).add(earlier);
  }

  private static Stream<String> includes(String item, Content content) {
    return content.isEncrypted() || !content.contains("include")
        ? Stream.empty()
        : ParsedItemCache.SHARED.parse(item, content).sections().stream()
            .flatMap(section -> section.includes().stream())
            .map(Include::item);
  }

  /** Appends an item's group after its predecessors. A deeper chain could not be loaded anyway. */
  private void append(String item, int depth) {
    List<Step> group = groupOfItem.get(item);
    if (group == null || depth > EffectiveLimits.INCLUDE_DEPTH_MAX || !visited.add(group)) {
      return;
    }
    for (Step step : group) {
      predecessors.getOrDefault(step.item(), List.of()).forEach(each -> append(each, depth + 1));
    }
    ordered.add(group);
  }
}
