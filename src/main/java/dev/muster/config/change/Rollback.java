package dev.muster.config.change;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.effective.Preview;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.LostHistories;
import dev.muster.config.history.Point;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the changes of a rollback, which is complete or refused. Each method throws a {@link
 * RejectedWriteException} if the history lacks a release that it needs. Call them on a worker.
 */
public final class Rollback {
  private final State state;
  private final String namespace;
  private final Consumer<String> authorizer;
  private final Predicate<String> isVisible;

  /** Prepares rollbacks for a caller with all rights. */
  public Rollback(State state, String namespace) {
    this(state, namespace, item -> {}, name -> true);
  }

  /**
   * Prepares rollbacks in one state.
   *
   * @param authorizer receives each item before a result or an error names it, and may throw
   * @param isVisible tests an application. A hidden one is reported as unknown
   */
  public Rollback(
      State state, String namespace, Consumer<String> authorizer, Predicate<String> isVisible) {
    this.state = state;
    this.namespace = namespace;
    this.authorizer = authorizer;
    this.isVisible = isVisible;
  }

  /**
   * Returns the changes that undo what one revision published. Items that are rolled back already
   * are left out. Fails if a later change to one of the others stands.
   */
  public List<ItemChange> undo(long revision) {
    Map<String, Release> releases = Releases.createdBy(state, namespace, revision);
    if (releases.isEmpty()) {
      throw unknownRelease(
          "Revision %d published nothing in namespace '%s', or is no longer retained."
              .formatted(revision, namespace));
    }
    releases.keySet().forEach(authorizer);
    if (!isComplete(revision, releases)) {
      throw unknownRelease(
          "Revision %d cannot be rolled back completely, because the history of some items no longer reaches back to it. Roll back single items."
              .formatted(revision));
    }
    List<ItemChange> changes = new ArrayList<>();
    releases.forEach((item, release) -> {
      Lineage lineage = Lineage.of(state, namespace, item);
      Release later = lineage.changeAfter(release);
      if (!lineage.includes(release)) {
        return;
      }
      if (later != null) {
        throw new Rejected(
                ErrorCode.BASE_MOVED,
                "Item '%s' has changed again in revision %d. Roll that back first, or roll back to revision %d."
                    .formatted(item, later.revision(), revision - 1),
                Map.of("item", item))
            .toException();
      }
      changes.add(before(item, release));
    });
    return changes;
  }

  /** If the releases do not have the size of their change, any gap may hide a part of it. */
  private boolean isComplete(long revision, Map<String, Release> releases) {
    int size = releases.values().iterator().next().changeSize();
    if (size != 0) {
      return releases.size() == size;
    }
    return Releases.changedAfter(state, namespace, revision)
        .filter(item -> !releases.containsKey(item))
        .map(item -> firstAfter(item, Point.ofRevision(revision - 1)))
        .noneMatch(first -> first != null && !first.isReachable);
  }

  /**
   * Returns the changes that give a namespace the items that it had at a point.
   *
   * @param application limits them to the items that it read then or reads now; null for all
   * @param withShared false to leave the shared files of that application as they are
   */
  public List<ItemChange> to(Point point, @Nullable String application, boolean withShared) {
    if (point.isTime()
        ? point.value() > state.plausibleMillis(System.currentTimeMillis())
        : point.value() > state.revision()) {
      throw MusterException.invalidParameter("to", "must not be in the future");
    }
    Node created = NamespaceNodes.find(state, namespace);
    if (created != null
        && point.precedes(created.stat().createdRevision(), created.stat().createdMillis())) {
      throw MusterException.invalidParameter(
          "to", "must not be before the namespace was created, which would delete every item");
    }
    SortedMap<String, FirstChange> changed = new TreeMap<>();
    Releases.changedAfter(state, namespace, point.isTime() ? 0 : point.value())
        .forEach(item -> changed.compute(item, (key, none) -> firstAfter(item, point)));
    long ageMillis =
        changed.values().stream()
            .mapToLong(at -> state.ageMillis(at.release.millis()))
            .max()
            .orElse(0);
    if (LostHistories.mayHaveUnnamed(state, namespace, point, ageMillis)) {
      throw unknownRelease(
          "The history no longer has all items that existed at %s. Choose a later point."
              .formatted(point));
    }
    SortedSet<String> lost = new TreeSet<>(LostHistories.after(state, namespace, point));
    changed.forEach((item, first) -> {
      if (!first.isReachable) {
        lost.add(item);
      }
    });
    changed.keySet().removeAll(lost);
    if (application != null) {
      Map<String, Set<String>> readers = readers(changed, lost);
      boolean exists =
          ApplicationIndex.of(state, namespace).find(application) != null
              || PlanReaders.names(readers).contains(application);
      if (!exists || !isVisible.test(application)) {
        throw new MusterException(
            ErrorCode.UNKNOWN_APPLICATION,
            "Namespace '%s' has no application '%s'.".formatted(namespace, application));
      }
      Set<String> own =
          withOtherNames(
              Stream.concat(changed.keySet().stream(), lost.stream())
                  .filter(selects(application, withShared, readers))
                  .toList(),
              point);
      changed.keySet().retainAll(own);
      lost.retainAll(own);
    }
    if (!lost.isEmpty()) {
      authorizer.accept(lost.first());
      throw unknownRelease(
          "The history of '%s' no longer reaches back to %s, so the rollback would be incomplete. Choose a later point."
              .formatted(lost.first(), point));
    }
    List<ItemChange> changes = new ArrayList<>();
    changed.forEach((item, first) -> {
      if (!isCurrent(item, Releases.find(state, namespace, item, first.release.number() - 1))) {
        changes.add(before(item, first.release));
      }
    });
    // A change to an application's items ends the rollouts of its own files anyway.
    if (application == null || changes.isEmpty()) {
      endRollouts(application, withShared, changes);
    }
    changes.forEach(change -> authorizer.accept(change.item()));
    return changes;
  }

  /** Returns a test for the items that an application's rollback covers. */
  private Predicate<String> selects(
      String application, boolean withShared, Map<String, Set<String>> readers) {
    Application known = ApplicationIndex.of(state, namespace).find(application);
    return item -> {
      Set<String> names = readers.getOrDefault(item, Set.of());
      boolean isOwn =
          !ChangeScope.isShared(names) || (known != null && known.items().contains(item));
      return names.contains(application) && (withShared || isOwn);
    };
  }

  /** Adds the names that items have had since a point, so that a rename is taken back whole. */
  private Set<String> withOtherNames(List<String> items, Point point) {
    Set<String> names = new HashSet<>(items);
    Queue<String> unvisited = new ArrayDeque<>(items);
    while (!unvisited.isEmpty()) {
      Releases.newestFirst(state, namespace, unvisited.remove())
          .takeWhile(point::precedes)
          .flatMap(release -> Stream.ofNullable(release.otherName()))
          .filter(names::add)
          .forEach(unvisited::add);
    }
    return names;
  }

  /** Adds a change that keeps an item as it is for each rollout, which a rollback then ends. */
  private void endRollouts(
      @Nullable String application, boolean withShared, List<ItemChange> changes) {
    Set<String> changed = changes.stream().map(ItemChange::item).collect(Collectors.toSet());
    for (ChangeRollout rollout : ChangeRollout.list(state, namespace)) {
      if (Collections.disjoint(changed, rollout.itemNames())) {
        rollout.itemNames().stream()
            .filter(
                application == null
                    ? any -> true
                    : selects(application, withShared, PlanReaders.byItem(state, rollout)))
            .findFirst()
            .ifPresent(
                item -> changes.add(restoring(item, Releases.latest(state, namespace, item))));
      }
    }
  }

  /** Returns the applications that read each item now, or once all are rolled back. */
  private Map<String, Set<String>> readers(Map<String, FirstChange> changed, Set<String> lost) {
    List<Preview.Edit> edits = new ArrayList<>();
    changed.forEach((item, first) -> {
      Release target = Releases.find(state, namespace, item, first.release.number() - 1);
      if (target != null && !target.isDeletion()) {
        edits.add(new Preview.Edit(item, target.itemContent(), target.metadata()));
      } else if (Configs.find(state, namespace, item) != null) {
        edits.add(new Preview.Edit(item, null));
      }
    });
    lost.forEach(item -> edits.add(PlanReaders.touched(state, namespace, item)));
    return CandidateApplications.of(state, namespace, edits).readers();
  }

  /**
   * An item's first retained release after a point.
   *
   * @param isReachable whether the item's state before it is known
   */
  private record FirstChange(Release release, boolean isReachable) {}

  private @Nullable FirstChange firstAfter(String item, Point point) {
    return Releases.newestFirst(state, namespace, item)
        .takeWhile(point::precedes)
        .reduce((newer, older) -> older)
        .map(first -> new FirstChange(first, isReachable(item, first, point)))
        .orElse(null);
  }

  /** Returns whether no release between a point and the first retained one has been pruned. */
  private boolean isReachable(String item, Release first, Point point) {
    if (first.renamedFrom() == null) {
      return first.isFirst() || Releases.find(state, namespace, item, first.number() - 1) != null;
    }
    // A rename skips numbers, so they do not show a gap.
    Node history = Objects.requireNonNull(state.tree().find(Releases.path(namespace, item)));
    return point.precedes(history.stat().createdRevision(), history.stat().createdMillis())
        || first.number() == 1
        || Releases.numberOf(history.children().firstKey()) < first.number();
  }

  private boolean isCurrent(String item, @Nullable Release release) {
    return PastStates.equalTo(Releases.latest(state, namespace, item)).test(release);
  }

  /** Returns the change that gives an item the state that it had before a release. */
  private ItemChange before(String item, Release release) {
    Release previous = Releases.find(state, namespace, item, release.number() - 1);
    if (previous == null && !release.isFirst()) {
      throw unknownRelease(
          "Release %d of '%s' is no longer retained.".formatted(release.number() - 1, item));
    }
    return previous == null
        ? new ItemChange(item, ItemEdits.undoCreation(release.number()))
        : restoring(item, previous);
  }

  /** Returns the change that restores a release, or for null the time before the first one. */
  static ItemChange restoring(String item, @Nullable Release release) {
    return new ItemChange(
        item,
        release == null || release.isDeletion()
            ? ItemEdits.undoCreation(release == null ? 1 : release.number() + 1)
            : ItemEdits.restore(release.number()));
  }

  private static RejectedWriteException unknownRelease(String detail) {
    return new Rejected(ErrorCode.UNKNOWN_RELEASE, detail).toException();
  }
}
