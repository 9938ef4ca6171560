package dev.muster.config.change;

import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.secret.SecretException;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds whether a change returns applications to a state that they have run: one in which all of an
 * application's items were published as they will be after the change. Call it on a worker.
 */
public final class PastStates {
  /** Stands for the clients of the items that no known application reads. */
  private static final String DIRECT_READERS = "";

  private final State state;
  private final String namespace;

  /** For each item, the revisions at which it changed, and whether it was then as it will be. */
  private final Map<String, NavigableMap<Long, Boolean>> matches = new HashMap<>();

  private PastStates(State state, String namespace) {
    this.state = state;
    this.namespace = namespace;
  }

  /** Returns the applications that would get a mix of items from a rollback that they never ran. */
  public static Set<String> mixedBy(Plan rollback) {
    var past = new PastStates(rollback.state(), rollback.namespace());
    for (Step step : rollback.changedSteps()) {
      ItemVersion after = step.after();
      past.match(
          step.item(), equalTo(after == null ? null : past.release(step.item(), after.origin())));
    }
    return past.mixed(PlanReaders.of(rollback).readers(), Long.MAX_VALUE);
  }

  /** Like {@link #mixedBy(Plan)}, for the rollback of one item that a revision has published. */
  public static Set<String> mixedBy(State state, String namespace, String item, long revision) {
    var past = new PastStates(state, namespace);
    past.match(item, equalTo(Releases.createdBy(state, namespace, item, revision)));
    return past.mixed(PlanReaders.of(state, namespace, List.of(item)), revision);
  }

  private Set<String> mixed(Map<String, Set<String>> readers, long beforeRevision) {
    Set<String> names = neverRun(readers, release -> false, beforeRevision);
    names.remove(DIRECT_READERS);
    return names;
  }

  /**
   * Returns the rollback that has the same result as a source's plan, or nothing if there is none.
   * Items that were edited by hand do not count, and neither do states that were rolled back: to
   * repeat such a change is a new change.
   */
  static List<ItemChange> asRollback(Planner planner, Plan plan) {
    var past = new PastStates(plan.state(), plan.namespace());
    List<ItemChange> changes = new ArrayList<>();
    boolean restoresContent = plan.changedSteps().stream().anyMatch(step -> step.after() != null);
    for (Step step : plan.changedSteps()) {
      Lineage lineage = Lineage.of(plan.state(), plan.namespace(), step.item());
      Predicate<@Nullable Release> isTarget =
          release ->
              past.isResultOf(planner, step, release)
                  && (release == null || lineage.includes(release));
      Release target = lineage.releases().stream().filter(isTarget).findFirst().orElse(null);
      // An application may have started long after its file was created, so a deletion alone is a
      // rollback only while the file is as it was created.
      long edits =
          lineage.releases().stream()
              .takeWhile(isTarget.negate())
              .filter(at -> !at.isRollback())
              .count();
      if (step.after() == null ? edits != 1 && !restoresContent : target == null) {
        return List.of();
      }
      past.match(step.item(), isTarget);
      changes.add(Rollback.restoring(step.item(), target));
    }
    return changes.isEmpty()
            || !past.neverRun(
                    PlanReaders.of(plan).readers(),
                    latest -> latest.kind().isManual() && !latest.isRollback(),
                    Long.MAX_VALUE)
                .isEmpty()
        ? List.of()
        : changes;
  }

  private boolean isResultOf(Planner planner, Step step, @Nullable Release release) {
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

  /** Returns a test for the releases that leave an item as one does. Null stands for no item. */
  static Predicate<@Nullable Release> equalTo(@Nullable Release target) {
    return target == null || target.isDeletion()
        ? release -> release == null || release.isDeletion()
        : release ->
            release != null
                && release.itemContent().equals(target.itemContent())
                && release.metadata().equals(target.metadata());
  }

  private @Nullable Release release(String item, long number) {
    return Releases.find(state, namespace, item, number);
  }

  private void match(String item, Predicate<@Nullable Release> isTarget) {
    NavigableMap<Long, Boolean> byRevision = new TreeMap<>();
    byRevision.put(0L, release(item, 1) != null && isTarget.test(null));
    Releases.newestFirst(state, namespace, item)
        .forEach(release -> byRevision.put(release.revision(), isTarget.test(release)));
    matches.put(item, byRevision);
  }

  /**
   * Returns the readers of the matched items that have not run them together with their other
   * items.
   *
   * @param isIgnored selects other items by their latest release
   */
  private Set<String> neverRun(
      Map<String, Set<String>> readers, Predicate<Release> isIgnored, long beforeRevision) {
    Map<String, Set<String>> itemsOfApplications = new TreeMap<>();
    Set<Long> revisionsOfDirectItems = new HashSet<>();
    for (String item : matches.keySet()) {
      Set<String> own = readers.getOrDefault(item, Set.of());
      (own.isEmpty() ? Set.of(DIRECT_READERS) : own)
          .forEach(
              name ->
                  itemsOfApplications.computeIfAbsent(name, first -> new HashSet<>()).add(item));
      if (own.isEmpty()) {
        revisionsOfDirectItems.addAll(matches.get(item).tailMap(0L, false).keySet());
      }
    }
    long earliest =
        matches.values().stream()
            .flatMap(byRevision -> byRevision.entrySet().stream().filter(Map.Entry::getValue))
            .mapToLong(Map.Entry::getKey)
            .min()
            .orElse(0);
    Map<String, Release> others = new HashMap<>();
    Releases.changedAfter(state, namespace, earliest)
        .filter(item -> !matches.containsKey(item))
        .forEach(
            item -> others.compute(item, (key, none) -> Releases.latest(state, namespace, item)));
    others.values().removeIf(isIgnored);
    Map<String, Set<String>> otherReaders = PlanReaders.of(state, namespace, others.keySet());
    others.forEach(
        (item, latest) -> {
          // Items without known readers belong together if one change has written them.
          Set<String> own = otherReaders.getOrDefault(item, Set.of());
          boolean isCompanion = own.isEmpty() && revisionsOfDirectItems.contains(latest.revision());
          for (String name : isCompanion ? Set.of(DIRECT_READERS) : own) {
            Set<String> items = itemsOfApplications.get(name);
            if (items != null && items.add(item) && !matches.containsKey(item)) {
              match(item, equalTo(latest));
            }
          }
        });
    itemsOfApplications.values().removeIf(items -> haveRunTogether(items, beforeRevision));
    return new TreeSet<>(itemsOfApplications.keySet());
  }

  private boolean haveRunTogether(Set<String> items, long beforeRevision) {
    List<NavigableMap<Long, Boolean>> all = items.stream().map(matches::get).toList();
    return all.stream()
        .flatMap(byRevision -> byRevision.headMap(beforeRevision).keySet().stream())
        .distinct()
        .anyMatch(revision -> all.stream().allMatch(each -> each.floorEntry(revision).getValue()));
  }
}
