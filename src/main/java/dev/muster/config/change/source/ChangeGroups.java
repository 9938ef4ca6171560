package dev.muster.config.change.source;

import dev.muster.config.change.ChangeScope;
import dev.muster.config.change.Partition;
import dev.muster.config.change.source.PendingChange.Obstacle;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a source's pending changes become one, and whether each such group starts or
 * waits. {@link #of} is a pure function of its arguments.
 *
 * <p>With overtaking, an application has at most two groups: one for its own files and one for its
 * shared files. Both may start, and {@link Overtaking} decides which may be published first.
 */
final class ChangeGroups {
  /** If more changes than this could start at once, they start as one. */
  static final int STARTED_AT_ONCE_MAX = 50;

  private static final String LATER_CHANGES_WAIT =
      " Later changes to the same items or applications wait for it. Fix or revert it in the source, or apply it again.";

  /** Which changes become one, besides those that share an item. */
  enum Order {
    /** All that can start. */
    COMBINED,
    /** Those that share an application. */
    STRICT,
    /** Those to an application's own files, and those to its shared files. */
    OVERTAKING
  }

  /** What is known about the pending items, compared with the published ones. */
  interface Facts {
    /** Returns the applications that read each item that differs. */
    Map<String, Set<String>> readers();

    boolean differs(String item);

    /** Returns whether an item is invalid by itself, whatever is published with it. */
    boolean isMalformed(String item);

    /** Returns why the items cannot be published as one change, or null if they can. */
    @Nullable RuntimeException problem(Set<String> items);

    boolean isRevert(Set<String> items);

    /** Returns whether a team's items have a placeholder that only the other items resolve. */
    boolean refersTo(Set<String> items, Set<String> others);

    /** Returns whether a canary waits for a change that it cannot overtake. */
    boolean cannotOvertake(PendingChange change);

    /** Returns whether such a canary waits for one of these items. */
    boolean isBlockedBy(PendingChange change, Set<String> items);
  }

  /**
   * Changes that are published together or not at all. They start unless they have an obstacle or a
   * failure.
   *
   * @param overtakes whether one of their applications has an earlier change that is pending
   * @param failure why they are invalid or blocked, which also fails the sync
   */
  record Group(
      List<PendingChange> changes,
      boolean isRollback,
      boolean overtakes,
      @Nullable Obstacle obstacle,
      @Nullable RuntimeException failure) {
    boolean starts() {
      return obstacle == null && failure == null;
    }

    Set<String> items() {
      return itemsOf(changes);
    }

    List<PendingChange> at(Stage stage) {
      return changes.stream().filter(change -> change.stage() == stage).toList();
    }

    List<PendingChange> open() {
      return changes.stream().filter(PendingChange::hasOpenRequest).toList();
    }
  }

  private final Order order;
  private final Facts facts;
  private final IdentityHashMap<List<PendingChange>, ChangeScope> scopes = new IdentityHashMap<>();
  private final List<List<PendingChange>> rollbacks = new ArrayList<>();
  private final List<List<PendingChange>> others;

  /** Returns the groups that start or wait, rollbacks first. The other changes stay as they are. */
  static List<Group> of(List<PendingChange> changes, Order order, Facts facts) {
    return new ChangeGroups(changes, order, facts).decide();
  }

  /**
   * Splits what was rolled back, so that a team's commit undoes that neither for other teams nor
   * for the shared files.
   */
  static List<PendingChange> splitRollbacks(List<PendingChange> changes, Facts facts) {
    List<PendingChange> split = new ArrayList<>();
    for (PendingChange change : changes) {
      if (change.stage() == Stage.ROLLED_BACK) {
        List<String> items = change.items().stream().filter(facts::differs).toList();
        Partition.of(
                items,
                item ->
                    facts.readers().containsKey(item)
                        ? links(List.of(item), Order.OVERTAKING, facts)
                        : List.of(""))
            .forEach(part -> split.add(change.withItems(part)));
      } else {
        split.add(change);
      }
    }
    return split;
  }

  /** Returns keys for some items. Changes with a common key become one. */
  private static List<String> links(Collection<String> items, Order order, Facts facts) {
    ChangeScope scope = ChangeScope.of(items, facts.readers());
    String suffix = order == Order.OVERTAKING ? "\nshared" : "";
    return Stream.concat(
            scope.owners().stream(), scope.sharers().stream().map(name -> name + suffix))
        .toList();
  }

  private ChangeGroups(List<PendingChange> changes, Order order, Facts facts) {
    this.order = order;
    this.facts = facts;
    List<List<PendingChange>> remaining = new ArrayList<>();
    for (List<PendingChange> linked : Partition.of(changes, PendingChange::items)) {
      (isRollback(linked) ? rollbacks : remaining).add(linked);
    }
    List<List<PendingChange>> groups =
        join(remaining, group -> links(itemsOf(group), order, facts));
    this.others = join(groups, group -> itemsOf(flatten(group, inseparable(group, groups))));
  }

  /** A rollback goes ahead of the other changes to its applications. */
  private boolean isRollback(List<PendingChange> group) {
    return order != Order.COMBINED
        && wantsToStart(group)
        && facts.isRevert(itemsOf(group))
        && isValid(group);
  }

  /** Returns the groups that can be published neither before nor after this one. */
  private List<List<PendingChange>> inseparable(
      List<PendingChange> group, List<List<PendingChange>> all) {
    if (group.stream().anyMatch(facts::cannotOvertake)) {
      List<List<PendingChange>> stuck =
          neighbors(group, all).stream()
              .filter(other ->
                  other.stream().anyMatch(facts::cannotOvertake)
                      || facts.refersTo(itemsOf(other), itemsOf(group)))
              .filter(other -> overtakes(group, other) && overtakes(other, group))
              .toList();
      // A join starts the canary again, so it takes a deadlock, and then covers all that are stuck.
      return stuck.stream()
              .anyMatch(other -> isBlockedBy(group, other) && isBlockedBy(other, group))
          ? stuck
          : List.of();
    }
    List<List<PendingChange>> needed = needed(group, all);
    boolean canWait = needed.stream().anyMatch(other -> !overtakes(other, group) && isValid(other));
    return canWait ? List.of() : needed;
  }

  private boolean isBlockedBy(List<PendingChange> group, List<PendingChange> other) {
    return group.stream().anyMatch(change -> facts.isBlockedBy(change, itemsOf(other)))
        || facts.refersTo(itemsOf(group), itemsOf(other));
  }

  /** Returns the neighbors without which a group is invalid. */
  private List<List<PendingChange>> needed(
      List<PendingChange> group, List<List<PendingChange>> all) {
    if (!wantsToStart(group) || isValid(group)) {
      return List.of();
    }
    List<List<PendingChange>> neighbors = neighbors(group, all);
    if (!isValid(flatten(group, neighbors))) {
      return neighbors.stream()
          .filter(other -> isValid(flatten(group, List.of(other))))
          .limit(1)
          .toList();
    }
    List<List<PendingChange>> needed = neighbors;
    for (List<PendingChange> candidate : neighbors) {
      var fewer = needed.stream().filter(other -> other != candidate).toList();
      needed = isValid(flatten(group, fewer)) ? fewer : needed;
    }
    return needed;
  }

  /** Returns the other groups of a group's applications, except the stopped and malformed ones. */
  private List<List<PendingChange>> neighbors(
      List<PendingChange> group, List<List<PendingChange>> all) {
    ChangeScope scope = scope(group);
    return all.stream()
        .filter(other -> other != group && scope.overlaps(scope(other)) && stopping(other) == null)
        .filter(other -> itemsOf(other).stream().noneMatch(facts::isMalformed))
        .toList();
  }

  private List<Group> decide() {
    List<Group> groups = new ArrayList<>();
    rollbacks.forEach(group -> groups.add(new Group(group, true, false, null, null)));
    others.stream().filter(this::needsAction).forEach(group -> groups.add(decide(group)));
    List<List<PendingChange>> starting =
        groups.stream().filter(Group::starts).map(Group::changes).toList();
    boolean tooManyToStart = starting.size() > STARTED_AT_ONCE_MAX;
    if (starting.size() > 1 && (order == Order.COMBINED || tooManyToStart)) {
      groups.removeIf(Group::starts);
      groups.add(start(flatten(List.of(), starting)));
    }
    return groups;
  }

  private Group decide(List<PendingChange> group) {
    PendingChange stopped = stopping(group);
    if (stopped != null) {
      boolean addsItems =
          group.stream()
              .anyMatch(change ->
                  change.stage() == Stage.NEW && !stopped.items().containsAll(change.items()));
      String cause = " The cause is '%s'.".formatted(stopped.causes().iterator().next());
      return addsItems
          ? block(group, stopped.reason() + LATER_CHANGES_WAIT)
          : hold(group, Obstacle.Kind.HALTED, stopped.reason() + cause);
    }
    PendingChange base = rolledBackBase(group);
    if (base != null) {
      return block(group, base.reason() + LATER_CHANGES_WAIT);
    } else if (rollbacks.stream().anyMatch(rollback -> waitsFor(group, rollback))) {
      return block(group, "It waits for a rollback of the same application.");
    }
    Optional<List<PendingChange>> awaited =
        Stream.concat(
                needed(group, others).stream(),
                overtaken(group).filter(other -> facts.refersTo(itemsOf(group), itemsOf(other))))
            .findFirst();
    if (awaited.isPresent()) {
      String reason =
          "It waits for the change to '%s', which it depends on."
              .formatted(itemsOf(awaited.get()).first());
      return stopping(awaited.get()) == null
          ? hold(group, Obstacle.Kind.QUEUED, reason)
          : block(group, reason);
    }
    // It must also fit the changes that are under way, which may be published first.
    List<List<PendingChange>> underWay =
        neighbors(group, others).stream()
            .filter(other -> other.stream().noneMatch(change -> change.stage() == Stage.NEW))
            .filter(this::isValid)
            .toList();
    RuntimeException problem =
        facts.problem(itemsOf(isValid(group) ? flatten(group, underWay) : group));
    return problem == null ? start(group) : new Group(group, false, false, null, problem);
  }

  private Group start(List<PendingChange> group) {
    return new Group(
        group, facts.isRevert(itemsOf(group)), overtaken(group).findAny().isPresent(), null, null);
  }

  /** Returns the earlier groups of a group's applications. */
  private Stream<List<PendingChange>> overtaken(List<PendingChange> group) {
    ChangeScope scope = scope(group);
    return others.stream()
        .filter(other ->
            !group.containsAll(other) && overtakes(group, other) && scope.overlaps(scope(other)));
  }

  private static Group hold(List<PendingChange> group, Obstacle.Kind kind, String reason) {
    return new Group(group, false, false, new Obstacle(kind, reason), null);
  }

  private static Group block(List<PendingChange> group, String reason) {
    return new Group(
        group,
        false,
        false,
        new Obstacle(Obstacle.Kind.BLOCKED, reason),
        new MusterException(ErrorCode.SYNC_BLOCKED, reason));
  }

  private boolean waitsFor(List<PendingChange> group, List<PendingChange> rollback) {
    return order == Order.OVERTAKING
        ? scope(rollback).stops(scope(group))
        : scope(rollback).overlaps(scope(group));
  }

  /**
   * Returns the shared change that was rolled back while this group was pending on top of it, or
   * null.
   */
  private @Nullable PendingChange rolledBackBase(List<PendingChange> group) {
    return others.stream()
        .flatMap(other -> Stream.ofNullable(stopping(other)))
        .filter(stopped ->
            stopped.stage() == Stage.ROLLED_BACK && scope(List.of(stopped)).stops(scope(group)))
        .filter(stopped -> PendingChange.merge(group).last() <= stopped.last())
        .findFirst()
        .orElse(null);
  }

  /** Returns false if a group only goes on with its canary, or stays stopped. */
  private boolean needsAction(List<PendingChange> group) {
    return group.stream().filter(facts::cannotOvertake).count() > 1
        || group.stream()
            .anyMatch(change ->
                change.hasOpenRequest()
                    || (change.stage() != Stage.ROLLING_OUT && !staysStopped(change, group)));
  }

  private boolean wantsToStart(List<PendingChange> group) {
    return needsAction(group) && stopping(group) == null;
  }

  /**
   * Returns the first change of a group that stays stopped and so holds back the others, or null.
   */
  private @Nullable PendingChange stopping(List<PendingChange> group) {
    return group.stream().filter(change -> staysStopped(change, group)).findFirst().orElse(null);
  }

  /** A stopped change is tried again once the source has changed an item that may be the cause. */
  private boolean staysStopped(PendingChange change, List<PendingChange> group) {
    return change.stage().isStopped()
        && change.causes().stream().anyMatch(facts::differs)
        && group.stream()
            .filter(other -> !other.stage().isStopped())
            .allMatch(other -> Collections.disjoint(other.items(), change.causes()));
  }

  private boolean isValid(List<PendingChange> group) {
    return facts.problem(itemsOf(group)) == null;
  }

  private ChangeScope scope(List<PendingChange> group) {
    return scopes.computeIfAbsent(group, first -> ChangeScope.of(itemsOf(group), facts.readers()));
  }

  private static boolean overtakes(List<PendingChange> group, List<PendingChange> other) {
    return PendingChange.merge(group).overtakes(PendingChange.merge(other));
  }

  private static SortedSet<String> itemsOf(List<PendingChange> group) {
    return PendingChange.merge(group).items();
  }

  private static List<List<PendingChange>> join(
      List<List<PendingChange>> groups, Function<List<PendingChange>, Collection<String>> keys) {
    return Partition.of(groups, keys).stream().map(linked -> flatten(List.of(), linked)).toList();
  }

  private static List<PendingChange> flatten(
      List<PendingChange> group, List<List<PendingChange>> more) {
    return Stream.concat(group.stream(), more.stream().flatMap(List::stream)).toList();
  }
}
