package dev.muster.config.change;

import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.ObservedRead;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.secret.SecretException;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a source's change that needs no canary, because it undoes the latest changes to its
 * items and processes have recently run the earlier content. Single-use, and for a worker thread.
 */
final class Revert {
  /** New code may depend on a change that has been published for longer. */
  private static final long AGE_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

  /** Stands for the clients of the items that no known application reads. */
  private static final String DIRECT_READERS = "";

  private final Planner planner;
  private final Plan plan;
  private final State state;
  private final String namespace;
  private final PastStates past;
  private final Set<String> deleted = new HashSet<>();

  /** When each release that the plan undoes was published, by revision. */
  private final NavigableMap<Long, Long> undoneMillis = new TreeMap<>();

  Revert(Planner planner, Plan plan) {
    this.planner = planner;
    this.plan = plan;
    this.state = plan.state();
    this.namespace = plan.namespace();
    this.past = new PastStates(state, namespace);
  }

  /**
   * Returns the rollback that has the same result as the plan, or nothing if the plan is no revert.
   */
  List<ItemChange> asRollback() {
    List<ItemChange> changes = new ArrayList<>();
    for (Step step : plan.changedSteps()) {
      // A release that was rolled back is no target: to repeat it is a new change.
      Lineage lineage = Lineage.of(state, namespace, step.item());
      Predicate<@Nullable Release> isTarget =
          release -> isResultOf(step, release) && (release == null || lineage.includes(release));
      Release target = lineage.releases().stream().filter(isTarget).findFirst().orElse(null);
      if (step.after() == null) {
        deleted.add(step.item());
      } else if (target == null) {
        return List.of();
      }
      lineage.releases().stream()
          .takeWhile(release -> release != target)
          .forEach(release -> undoneMillis.put(release.revision(), release.millis()));
      past.want(step.item(), isTarget);
      changes.add(Rollback.restoring(step.item(), target));
    }
    boolean isRecent =
        !undoneMillis.isEmpty()
            && state.ageMillis(undoneMillis.firstEntry().getValue()) <= AGE_MILLIS_MAX;
    return isRecent && hasRun(changes.stream().map(ItemChange::item).toList())
        ? changes
        : List.of();
  }

  /**
   * Returns whether each application has run its reverted items, together with their companions.
   */
  private boolean hasRun(List<String> items) {
    Map<String, Set<String>> readers = new HashMap<>(PlanReaders.of(plan).readers());
    Map<String, Set<String>> companions =
        PlanReaders.byApplication(companions(ChangeScope.of(items, readers)));
    items.forEach(item -> readers.putIfAbsent(item, Set.of(DIRECT_READERS)));
    for (var application : PlanReaders.byApplication(readers).entrySet()) {
      Set<String> together = new HashSet<>(application.getValue());
      together.addAll(companions.getOrDefault(application.getKey(), Set.of()));
      Optional<Long> end = past.lastEnd(together);
      if (end.isEmpty() || !ranBefore(application.getKey(), application.getValue(), end.get())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the readers of the other items that may depend on the undone changes: the rest of those
   * changes, and the other files of a team that reverts one of its own. Edits by hand do not count.
   */
  private Map<String, Set<String>> companions(ChangeScope scope) {
    List<String> others = past.changedOthers();
    Map<String, Set<String>> readers = PlanReaders.of(state, namespace, others);
    Map<String, Set<String>> companions = new HashMap<>();
    for (String item : others) {
      Release latest = Releases.latest(state, namespace, item);
      Set<String> names = readers.getOrDefault(item, Set.of());
      boolean isSameTeam =
          !ChangeScope.isShared(names) && !Collections.disjoint(names, scope.owners());
      if (latest != null
          && (latest.isRollback() || !latest.kind().isManual())
          && (isSameTeam || undoneMillis.containsKey(latest.revision()))) {
        companions.put(item, names.isEmpty() ? Set.of(DIRECT_READERS) : names);
      }
    }
    return companions;
  }

  /**
   * Returns whether an application's recorded reads show that it ran before a revision. Without any
   * record, it may get earlier content back, but may not simply lose files.
   */
  private boolean ranBefore(String application, Set<String> items, long revision) {
    LongSummaryStatistics firstSeen =
        ObservedRead.nodesOf(state, namespace, application).stream()
            .mapToLong(read -> read.stat().createdRevision())
            .summaryStatistics();
    if (!deleted.containsAll(items)) {
      return firstSeen.getCount() == 0 || firstSeen.getMin() < revision;
    }
    // An application may have tried to start before its first file existed, and a profile that
    // appeared later has never run without the files.
    Application known = ApplicationIndex.of(state, namespace).find(application);
    return known != null
        && !deleted.containsAll(known.items())
        && firstSeen.getCount() > 0
        && firstSeen.getMax() < revision;
  }

  private boolean isResultOf(Step step, @Nullable Release release) {
    ItemVersion after = step.after();
    if (after == null || release == null || release.isDeletion()) {
      return after == null && (release == null || release.isDeletion());
    }
    try {
      return release.metadata().equals(after.metadata())
          && planner
              .decrypt(state, namespace, step.item(), release.itemContent())
              .equals(after.content());
    } catch (SecretException unreadable) {
      return false;
    }
  }
}
