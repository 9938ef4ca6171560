package dev.muster.config.change.source;

import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Origin.GitCommit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides a backlog into independent groups. Changes that share an item or an application are in
 * the same group, and become one change, so that no application gets a mix of commits. The
 * exception is a rollback, which waits for no other change. Single-use, and for a worker thread.
 */
final class ChangeGroups {
  private final Backlog backlog;
  private final ChangeSource source;
  private final Plan whole;
  private final Set<String> differing = new HashSet<>();
  private final Map<String, Set<String>> readers;

  /**
   * Changes that are published together or not at all.
   *
   * @param plan is a rollback if it can be one
   * @param applications those that read an item that the plan changes
   */
  record Group(List<PendingChange> changes, Plan plan, Set<String> applications) {
    PendingChange merged() {
      return PendingChange.merge(changes);
    }

    List<PendingChange> at(Stage stage) {
      return changes.stream().filter(change -> change.stage() == stage).toList();
    }

    List<PendingChange> open() {
      return changes.stream().filter(PendingChange::hasOpenRequest).toList();
    }

    boolean sharesApplication(Group other) {
      return !Collections.disjoint(applications, other.applications);
    }
  }

  /**
   * Analyzes a backlog.
   *
   * @param whole the plan of all of its items
   */
  ChangeGroups(Backlog backlog, ChangeSource source, Plan whole) {
    this.source = source;
    this.whole = whole;
    this.readers = PlanReaders.of(whole).readers();
    whole.changedSteps().forEach(step -> differing.add(step.item()));
    differing.addAll(whole.invalidItems());
    differing.addAll(source.unavailable());
    this.backlog =
        backlog.withChanges(backlog.changes().stream().flatMap(this::byApplication).toList());
  }

  /** Returns the backlog that the groups are made of. */
  Backlog backlog() {
    return backlog;
  }

  /** Splits a rollback, so that a commit for one application does not undo it for the others. */
  private Stream<PendingChange> byApplication(PendingChange change) {
    if (change.stage() != Stage.ROLLED_BACK) {
      return Stream.of(change);
    }
    List<String> items = change.items().stream().filter(differing::contains).toList();
    return Partition.of(items, item -> readers.getOrDefault(item, Set.of(""))).stream()
        .map(change::withItems);
  }

  /**
   * Returns the groups, rollbacks first.
   *
   * @param separatesRollbacks whether a rollback goes ahead of the changes that share an
   *     application
   */
  List<Group> list(boolean separatesRollbacks) {
    List<Group> groups = new ArrayList<>();
    List<List<PendingChange>> others = new ArrayList<>();
    for (List<PendingChange> linked : Partition.of(backlog.changes(), PendingChange::items)) {
      Group group =
          separatesRollbacks && mayGoOn(linked) && stopping(linked) == null ? group(linked) : null;
      if (group != null && group.plan.isRollback()) {
        groups.add(group);
      } else {
        others.add(linked);
      }
    }
    for (var linked : Partition.of(others, this::applications)) {
      List<PendingChange> changes = linked.stream().flatMap(List::stream).toList();
      boolean mayBeRollback = linked.size() > 1 && mayGoOn(changes) && stopping(changes) == null;
      groups.add(
          mayBeRollback
              ? group(changes)
              : new Group(changes, plan(changes), applications(changes)));
    }
    return groups;
  }

  /** Returns changes as one group, whose plan is a rollback if it can be one. */
  Group group(List<PendingChange> changes) {
    Plan plan = plan(changes);
    return new Group(
        changes, Objects.requireNonNullElse(plan.asRollback(), plan), applications(changes));
  }

  private Plan plan(List<PendingChange> changes) {
    PendingChange merged = PendingChange.merge(changes);
    List<GitCommit> commits = backlog.commitsOf(merged);
    var origin = new Origin(source.update(whole.state()).kind(), commits);
    return whole.part(merged.items(), source.publication(commits), origin);
  }

  private Set<String> applications(List<PendingChange> changes) {
    return changes.stream()
        .flatMap(change -> change.items().stream())
        .flatMap(item -> readers.getOrDefault(item, Set.of()).stream())
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether some of these changes have an open request, or are neither in their canary nor
   * stay stopped.
   */
  boolean mayGoOn(List<PendingChange> changes) {
    return changes.stream()
        .anyMatch(
            change ->
                change.hasOpenRequest()
                    || (change.stage() != Stage.ROLLING_OUT && !staysStopped(change, changes)));
  }

  /**
   * Returns the first of these changes that stays stopped, which holds back the others, or null.
   */
  @Nullable PendingChange stopping(List<PendingChange> changes) {
    return changes.stream()
        .filter(change -> staysStopped(change, changes))
        .findFirst()
        .orElse(null);
  }

  /** A stopped change is tried again once the source has changed an item that may be the cause. */
  private boolean staysStopped(PendingChange change, List<PendingChange> linked) {
    return change.stage().isStopped()
        && change.causes().stream().anyMatch(differing::contains)
        && linked.stream()
            .filter(other -> !other.stage().isStopped())
            .allMatch(other -> Collections.disjoint(other.items(), change.causes()));
  }
}
