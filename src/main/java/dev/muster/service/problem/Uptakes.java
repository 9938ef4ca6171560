package dev.muster.service.problem;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.RecentChanges;
import dev.muster.config.history.RecentChanges.Change;
import dev.muster.config.history.Releases;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Use;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the moments at which an application took up published changes: when its processes applied
 * them, and the first start afterwards, because some values act only then. Not thread-safe.
 */
final class Uptakes {
  private static final long RECENT_MILLIS = Duration.ofHours(1).toMillis();

  /** How long a change is remembered if a process has reported that it needs a restart. */
  private static final long RESTART_MILLIS_MAX = Duration.ofDays(7).toMillis();

  /** The leader dates a change, and another node may date the moment when a process applied it. */
  private static final long CLOCK_ERROR_MILLIS = 250;

  private static final int RELEASES_MAX = 2_000;
  private static final int CHANGES_PER_APPLICATION_MAX = 3;

  private final Traffic traffic;
  private final ClusterClock clock;
  private final Map<Traffic.Key, List<Change>> needingRestart = new HashMap<>();

  /**
   * A moment from which a change may fail requests.
   *
   * @param parts the change's releases that the application reads
   * @param untilMillis the time from which a new configuration belongs to a later change or a
   *     canary
   */
  record Uptake(List<Change> parts, long millis, long untilMillis) {
    boolean isLatest() {
      return untilMillis == Long.MAX_VALUE;
    }
  }

  /**
   * A namespace's releases of the last hour, newest first.
   *
   * @param deleted the items that each application has lost, which its processes no longer list
   */
  record Recent(List<Change> changes, Map<String, Set<String>> deleted) {}

  Uptakes(Traffic traffic, ClusterClock clock) {
    this.traffic = traffic;
    this.clock = clock;
  }

  Recent recent(State state, String namespace) {
    var latest = new RecentChanges.Selection(namespace, "", null, null, RELEASES_MAX, RELEASES_MAX);
    List<Change> changes =
        RecentChanges.page(state, latest).changes().stream()
            .takeWhile(change -> clock.ageMillis(change.release().millis()) < RECENT_MILLIS)
            .toList();
    List<String> deleted =
        changes.stream()
            .filter(each -> each.release().isDeletion())
            .map(Change::item)
            .distinct()
            .toList();
    return new Recent(
        changes,
        deleted.isEmpty()
            ? Map.of()
            : PlanReaders.byApplication(PlanReaders.of(state, namespace, deleted)));
  }

  /** Forgets the changes that no longer wait for a restart. */
  void expire(State state) {
    needingRestart
        .values()
        .removeIf(parts ->
            clock.ageMillis(millis(parts)) > RESTART_MILLIS_MAX || isRolledBack(state, parts));
  }

  /**
   * Returns an application's uptakes, with the likeliest cause of a failure first.
   *
   * @param histories is called only if the application has a change
   */
  List<Uptake> of(
      State state,
      Traffic.Key key,
      Recent recent,
      List<ClientProcess> processes,
      Supplier<List<List<Interval>>> histories) {
    Set<String> items = new HashSet<>(recent.deleted.getOrDefault(key.application(), Set.of()));
    processes.stream().flatMap(ClientProcess::items).forEach(items::add);
    SortedMap<Long, List<Change>> newestFirst = new TreeMap<>(Comparator.reverseOrder());
    for (Change change : recent.changes) {
      if (items.contains(change.item())) {
        newestFirst
            .computeIfAbsent(change.release().revision(), first -> new ArrayList<>())
            .add(change);
      }
    }

    List<List<Change>> changes =
        newestFirst.values().stream().limit(CHANGES_PER_APPLICATION_MAX).toList();
    changes.stream()
        .filter(parts -> needsRestart(state, parts, processes))
        .findFirst()
        .ifPresent(parts -> needingRestart.put(key, parts));
    List<Change> deferred = needingRestart.get(key);
    if (changes.isEmpty() && deferred == null) {
      return List.of();
    }

    NavigableSet<Long> starts = new TreeSet<>();
    histories.get().forEach(history -> history.forEach(each -> starts.add(each.startedMillis())));
    List<Uptake> uptakes = new ArrayList<>();
    Long restart = deferred == null ? null : starts.higher(millis(deferred));
    if (deferred != null && restart != null) {
      // The changes before the restart do not take the blame from this one.
      long canaryMillis = nextCanaryMillis(state, key, items, millis(deferred));
      uptakes.add(
          new Uptake(deferred, restart, Math.min(canaryMillis, nextMillis(changes, restart))));
    }
    for (List<Change> parts : changes) {
      long millis = millis(parts);
      long untilMillis =
          Math.min(nextCanaryMillis(state, key, items, millis), nextMillis(changes, millis));
      uptakes.add(new Uptake(parts, millis, untilMillis));
      Long start = starts.higher(millis);
      if (start != null) {
        uptakes.add(new Uptake(parts, start, untilMillis));
      }
    }
    return separateCanaries(state, uptakes, changes, traffic.canaryStarts(key));
  }

  /**
   * Accounts for the canaries whose rollouts have ended. Their failures are not those of an earlier
   * change, and a change that was published after a canary may have been failing since then.
   */
  private static List<Uptake> separateCanaries(
      State state,
      List<Uptake> uptakes,
      List<List<Change>> changes,
      NavigableSet<Long> canaryStarts) {
    List<Uptake> all = new ArrayList<>();
    for (Uptake each : uptakes) {
      Long next = canaryStarts.ceiling(each.millis);
      long untilMillis = next == null ? each.untilMillis : Math.min(next, each.untilMillis);
      all.add(new Uptake(each.parts, each.millis, untilMillis));
      Long previous = canaryStarts.lower(each.millis);
      if (previous != null
          && nextMillis(changes, previous) == each.millis
          && hadCanary(state, each.parts.get(0))) {
        all.add(new Uptake(each.parts, previous, untilMillis));
      }
    }
    return all;
  }

  static boolean hadCanary(State state, Change change) {
    return ChangeRecord.at(state, change.namespace(), change.release().revision())
        .anyMatch(record -> record.canary() != null && record.hasReleases());
  }

  private static boolean needsRestart(
      State state, List<Change> parts, List<ClientProcess> processes) {
    return parts.stream()
        .flatMap(part -> processes.stream().flatMap(each -> reports(state, part, each)))
        .anyMatch(Use.NEEDS_RESTART::equals);
  }

  private static Stream<Use> reports(State state, Change part, ClientProcess process) {
    return Runs.everyUse(
        state, part.namespace(), process.client(), part.item(), part.release().revision())
        .stream();
  }

  private static long millis(List<Change> parts) {
    return parts.get(0).release().millis() - CLOCK_ERROR_MILLIS;
  }

  private static long nextMillis(List<List<Change>> changes, long afterMillis) {
    return changes.stream()
        .mapToLong(Uptakes::millis)
        .filter(millis -> millis > afterMillis)
        .reduce(Long.MAX_VALUE, Math::min);
  }

  /**
   * Returns when the first canary after a moment began. Its failures are not a published change's.
   */
  private static long nextCanaryMillis(
      State state, Traffic.Key key, Set<String> items, long afterMillis) {
    return items.stream()
        .map(item -> Rollouts.find(state, key.namespace(), item))
        .filter(Objects::nonNull)
        .mapToLong(rollout -> rollout.node().stat().createdMillis() - CLOCK_ERROR_MILLIS)
        .filter(millis -> millis > afterMillis)
        .reduce(Long.MAX_VALUE, Math::min);
  }

  static boolean isRolledBack(State state, List<Change> parts) {
    return parts.stream().allMatch(part -> isRolledBack(state, part));
  }

  private static boolean isRolledBack(State state, Change part) {
    long number = part.release().number();
    return Releases.newestFirst(state, part.namespace(), part.item())
        .takeWhile(later -> later.number() > number)
        .anyMatch(later -> later.isRollback() && (later.isDeletion() || later.origin() < number));
  }
}
