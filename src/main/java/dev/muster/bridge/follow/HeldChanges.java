package dev.muster.bridge.follow;

import dev.muster.bridge.follow.ConfigSnapshot.SnapshotItem;
import dev.muster.bridge.follow.RegionProgress.Stopped;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.PlanReaders;
import dev.muster.config.controller.CanaryProgress;
import dev.muster.config.controller.CanaryProgress.CanaryFailure;
import dev.muster.config.history.Releases;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRequest.Resolution;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a region's changes are held back, and whether the others can go ahead without
 * them.
 *
 * <p>The rules are those of Git sources. The items of a change that was rejected, halted, aborted
 * or rolled back are held together, until the followed region changes one that may have caused the
 * stop. Revisions take the place of a commit's hashes, so the rules also cover secrets.
 */
final class HeldChanges {
  static final String INSEPARABLE =
      "Nothing is published, because only a part of a change can be followed.";

  private final Map<String, SnapshotItem> source = new HashMap<>();
  private final List<Stopped> stopped = new ArrayList<>();
  private final SortedSet<String> items = new TreeSet<>();

  private HeldChanges(ConfigSnapshot snapshot) {
    snapshot.items().forEach(item -> source.put(item.name(), item));
  }

  /** Holds nothing, as a forced sync requires. */
  static HeldChanges none(ConfigSnapshot snapshot) {
    return new HeldChanges(snapshot);
  }

  static HeldChanges of(
      State state,
      String namespace,
      RegionProgress progress,
      ConfigSnapshot snapshot,
      FollowPlan plan) {
    var held = new HeldChanges(snapshot);
    Set<String> differing = plan.steps().stream().map(Step::item).collect(Collectors.toSet());
    ChangeRequest request = ChangeRequest.find(state, namespace, progress.request());
    for (Stopped change : stoppedChanges(state, namespace, progress, request)) {
      if (change.items().stream().anyMatch(differing::contains)
          && !held.changedAfter(change.suspects(), change.revision())) {
        held.stopped.add(change);
        held.items.addAll(change.items());
      }
    }
    // A rolled-back item in the current request has been released already.
    Set<String> proposed =
        request == null || request.publishedRevision() != 0
            ? Set.of()
            : request.itemNames().collect(Collectors.toSet());
    differing.stream()
        .filter(item -> !proposed.contains(item) && plan.isRolledBack(item))
        .map(item -> Math.abs(plan.version(item)))
        .distinct()
        .map(revision -> Releases.createdBy(state, namespace, revision).keySet())
        .filter(rollback -> !held.changedAfter(rollback, progress.submittedRevision()))
        .forEach(rollback -> held.items.addAll(rollback));
    held.items.retainAll(differing);
    return held;
  }

  /** Returns the recorded changes, and that of the current request if it has stopped. */
  private static List<Stopped> stoppedChanges(
      State state, String namespace, RegionProgress progress, @Nullable ChangeRequest request) {
    List<Stopped> all = new ArrayList<>(progress.stopped());
    if (request == null || request.resolution() == null) {
      return all;
    }
    long number = request.number();
    ChangeRollout rollout = ChangeRollout.ofRequest(state, namespace, number);
    List<String> items = request.itemNames().toList();
    List<String> suspects = items;
    boolean isStopped = request.publishedRevision() == 0;
    if (rollout != null) {
      // A halted rollout can be resumed. Its failure reports cannot be found after an abort.
      all.removeIf(change -> change.request() == number);
      isStopped = rollout.first().isHalted();
      List<String> culprits =
          CanaryProgress.failures(state, rollout).stream()
              .map(CanaryFailure::item)
              .distinct()
              .toList();
      suspects = culprits.isEmpty() ? items : culprits;
    }
    if (isStopped && all.stream().noneMatch(change -> change.request() == number)) {
      boolean isRejected = request.resolution() != Resolution.PUBLISHED;
      all.add(new Stopped(number, progress.submittedRevision(), isRejected, items, suspects));
    }
    return all;
  }

  private boolean changedAfter(Collection<String> names, long revision) {
    return names.stream()
        .map(source::get)
        .anyMatch(item -> item != null && item.revision() > revision);
  }

  /** Returns the requests that stay stopped, oldest first. */
  List<Stopped> stopped() {
    return stopped;
  }

  /** Returns the items of those requests and of the rollbacks that stay. */
  SortedSet<String> items() {
    return items;
  }

  /**
   * Returns an item that cannot be published without one that is left out, or null. That is so if
   * one revision changed both, or if an application reads both and the other one was stopped.
   *
   * @param whole the plan of all steps, including the held ones
   * @param problems the items that cannot be followed
   */
  @Nullable KeyProblem findInseparable(Plan whole, Set<String> problems, RegionProgress progress) {
    List<String> free =
        whole.steps().stream().map(Step::item).filter(item -> !items.contains(item)).toList();
    if (free.isEmpty()) {
      return null;
    }
    SortedSet<String> leftOut = new TreeSet<>(items);
    leftOut.addAll(problems);
    Map<Long, String> unfinished = new HashMap<>();
    for (String other : leftOut) {
      SnapshotItem item = source.get(other);
      if (item == null) { // Without a history, it may have been part of any change.
        return inseparable(free.get(0), "It may have changed together with", other);
      }
      item.sharedRevisions().stream()
          .filter(revision -> revision > progress.completeRevision())
          .forEach(revision -> unfinished.put(revision, other));
    }
    Map<String, Set<String>> readers = items.isEmpty() ? Map.of() : PlanReaders.of(whole).readers();
    for (String name : free) {
      SnapshotItem item = source.get(name);
      for (long revision : item == null ? unfinished.keySet() : item.sharedRevisions()) {
        String other = unfinished.get(revision);
        if (other != null) {
          return inseparable(name, "It changed together with", other);
        }
      }
      for (String other : readers.containsKey(name) ? items : Set.<String>of()) {
        if (!Collections.disjoint(
            readers.getOrDefault(name, Set.of()), readers.getOrDefault(other, Set.of()))) {
          return inseparable(name, "An application reads it together with", other);
        }
      }
    }
    return null;
  }

  private static KeyProblem inseparable(String item, String relation, String other) {
    return new KeyProblem(item, "%s '%s', which is not followed.".formatted(relation, other));
  }
}
