package dev.muster.config.change;

import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches the history for a time at which an application's items were all as they will be after a
 * change. Call it on a worker.
 */
public final class PastStates {
  private final State state;
  private final String namespace;

  /** For each item and revision, whether the item was as wanted from that revision on. */
  private final Map<String, NavigableMap<Long, Boolean>> matches = new HashMap<>();

  PastStates(State state, String namespace) {
    this.state = state;
    this.namespace = namespace;
  }

  /** Returns the applications that would get a mix of items from a rollback that they never ran. */
  public static Set<String> mixedBy(Plan rollback) {
    var past = new PastStates(rollback.state(), rollback.namespace());
    Map<String, String> renamed = new HashMap<>();
    for (Step step : rollback.changedSteps()) {
      ItemVersion after = step.after();
      Past.Entry target =
          after == null ? null : Past.find(past.state, past.namespace, step.item(), after.origin());
      if (target == null || target.name().equals(step.item())) {
        past.want(step.item(), equalTo(target == null ? null : target.release()));
      } else {
        // The applications have run the content under a former name, whatever the new one held.
        past.want(target.name(), equalTo(target.release()));
        past.want(step.item(), any -> true);
        renamed.put(step.item(), target.name());
      }
    }
    Map<String, Set<String>> readers = new HashMap<>(PlanReaders.of(rollback).readers());
    renamed.forEach((item, former) -> readers.put(former, readers.getOrDefault(item, Set.of())));
    return past.mixed(readers);
  }

  private Set<String> mixed(Map<String, Set<String>> changedReaders) {
    Map<String, Set<String>> items = PlanReaders.byApplication(changedReaders);
    PlanReaders.byApplication(PlanReaders.of(state, namespace, changedOthers()))
        .forEach((application, others) -> {
          if (items.containsKey(application)) {
            items.get(application).addAll(others);
          }
        });
    items.values().removeIf(own -> lastEnd(own).isPresent());
    return items.keySet();
  }

  /**
   * Sets the releases that leave an item as it is wanted. Null stands for the time before its
   * first.
   */
  void want(String item, Predicate<@Nullable Release> isWanted) {
    NavigableMap<Long, Boolean> byRevision = new TreeMap<>();
    List<Release> releases = Releases.newestFirst(state, namespace, item).toList();
    byRevision.put(0L, !releases.isEmpty() && releases.getLast().isFirst() && isWanted.test(null));
    releases.forEach(release -> byRevision.put(release.revision(), isWanted.test(release)));
    matches.put(item, byRevision);
  }

  /**
   * Returns the items without a {@linkplain #want wish} that have changed late enough to matter.
   */
  List<String> changedOthers() {
    long earliest =
        matches.values().stream()
            .flatMap(byRevision -> byRevision.entrySet().stream().filter(Map.Entry::getValue))
            .mapToLong(Map.Entry::getKey)
            .min()
            .orElse(0);
    return Releases.changedAfter(state, namespace, earliest)
        .filter(item -> !matches.containsKey(item))
        .toList();
  }

  /**
   * Returns the latest revision that ended a time in which all items were as wanted. An item
   * without a wish is wanted as it is now.
   */
  Optional<Long> lastEnd(Set<String> items) {
    for (String item : items) {
      if (!matches.containsKey(item)) {
        want(item, equalTo(Releases.latest(state, namespace, item)));
      }
    }
    List<NavigableMap<Long, Boolean>> all = items.stream().map(matches::get).toList();
    return all.stream()
        .flatMap(byRevision -> byRevision.tailMap(0L, false).keySet().stream())
        .filter(revision -> all.stream().allMatch(each -> each.lowerEntry(revision).getValue()))
        .max(Long::compare);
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
}
