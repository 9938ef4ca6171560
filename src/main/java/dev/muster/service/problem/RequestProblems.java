package dev.muster.service.problem;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.history.RecentChanges;
import dev.muster.config.history.RecentChanges.Change;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.traffic.Interval;
import dev.muster.config.traffic.Onset;
import dev.muster.config.traffic.Regression;
import dev.muster.config.traffic.Traffic;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the applications whose requests have been failing since a published change. It remembers
 * them between scans, because a warning outlasts the histories from before its change. Not
 * thread-safe.
 */
final class RequestProblems {
  private static final long LISTED_MILLIS = Duration.ofHours(1).toMillis();

  /** How long an application is examined after one of its processes got a new configuration. */
  private static final long EXAMINED_MILLIS = Duration.ofMinutes(5).toMillis();

  /** Failures that return within this time still count against the same change. */
  private static final long RELAPSE_MILLIS = Duration.ofMinutes(2).toMillis();

  private static final long SEARCH_PAUSE_MILLIS = 3_000;

  /** The leader dates a change, and another node may date the moment when a process applied it. */
  private static final long CLOCK_ERROR_MILLIS = 250;

  private static final int RELEASES_MAX = 2_000;
  private static final int CHANGES_PER_APPLICATION_MAX = 3;

  private final Traffic traffic;
  private final ClusterClock clock;
  private final Map<Traffic.Key, Suspect> suspects = new HashMap<>();
  private long nextSearchMillis = Long.MIN_VALUE;

  /**
   * A change after which an application failed.
   *
   * @param parts the change's releases that the application reads
   * @param failingMillis when a scan last found the application failing
   */
  private record Suspect(List<Change> parts, Onset onset, long failingMillis) {
    Release release() {
      return parts.get(0).release();
    }
  }

  /**
   * A namespace's releases of the last hour, newest first.
   *
   * @param deleted the items that each application has lost, which its processes no longer list
   */
  private record Recent(List<Change> changes, Map<String, Set<String>> deleted) {}

  RequestProblems(Traffic traffic, ClusterClock clock) {
    this.traffic = traffic;
    this.clock = clock;
  }

  List<Finding> find(State state) {
    if (clock.monotonicMillis() >= nextSearchMillis) {
      Map<String, Recent> recent = new HashMap<>();
      for (Traffic.Key key : traffic.reconfiguredWithin(EXAMINED_MILLIS)) {
        search(state, key, recent.computeIfAbsent(key.namespace(), name -> recent(state, name)));
      }
      nextSearchMillis = clock.monotonicMillis() + SEARCH_PAUSE_MILLIS;
    }
    suspects.values().removeIf(suspect -> isOver(state, suspect));
    List<Finding> found = new ArrayList<>();
    for (var entry : suspects.entrySet()) {
      Traffic.Key key = entry.getKey();
      Suspect suspect = entry.getValue();
      var running = histories(key, judged(state, key)).filter(traffic::isCurrent).toList();
      Regression regression = suspect.onset.current(running);
      if (regression != null) {
        entry.setValue(new Suspect(suspect.parts, suspect.onset, clock.millis()));
        String detail =
            "(revision "
                + suspect.release().revision()
                + "): "
                + regression.describe(key.application());
        Finding problem =
            ProblemKind.REQUESTS_FAILING.at(key.namespace(), key.application(), detail);
        found.add(problem.ofChange(suspect.parts.stream().map(Change::item).toList(), 0));
      }
    }
    return found;
  }

  private Recent recent(State state, String namespace) {
    var latest = new RecentChanges.Selection(namespace, "", null, null, RELEASES_MAX, RELEASES_MAX);
    List<Change> changes =
        RecentChanges.page(state, latest).changes().stream()
            .takeWhile(change -> clock.ageMillis(change.release().millis()) < LISTED_MILLIS)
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

  /** Suspects the newest of an application's changes with which failures began, if there is one. */
  private void search(State state, Traffic.Key key, Recent recent) {
    if (recent.changes.isEmpty()) {
      return;
    }
    List<ClientProcess> processes = judged(state, key);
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
    var histories = histories(key, newestFirst.isEmpty() ? List.of() : processes).toList();
    long nextMillis = Long.MAX_VALUE;
    for (List<Change> parts :
        newestFirst.values().stream().limit(CHANGES_PER_APPLICATION_MAX).toList()) {
      long millis = parts.get(0).release().millis() - CLOCK_ERROR_MILLIS;
      Onset onset =
          Onset.find(
              histories, millis, Math.min(nextMillis, nextCanaryMillis(state, key, items, millis)));
      if (onset != null) {
        suspects.put(key, new Suspect(parts, onset, clock.millis()));
        return;
      }
      nextMillis = millis;
    }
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

  private boolean isOver(State state, Suspect suspect) {
    return clock.ageMillis(suspect.release().millis()) >= LISTED_MILLIS
        || clock.ageMillis(suspect.failingMillis) > RELAPSE_MILLIS
        || suspect.parts.stream().allMatch(part -> isRolledBack(state, part));
  }

  private static boolean isRolledBack(State state, Change part) {
    long number = part.release().number();
    return Releases.newestFirst(state, part.namespace(), part.item())
        .takeWhile(later -> later.number() > number)
        .anyMatch(later -> later.isRollback() && (later.isDeletion() || later.origin() < number));
  }

  /** As in a trial, an unregistered reader counts only if its application has no registrar. */
  private static List<ClientProcess> judged(State state, Traffic.Key key) {
    List<ClientProcess> all =
        Processes.of(state, key.namespace(), new RegisteredInstances())
            .ofApplication(key.application());
    boolean hasRegistrar = all.stream().anyMatch(each -> each.identity().isRegistrar());
    return all.stream()
        .filter(each -> !hasRegistrar || !each.identity().isReader() || !each.instances().isEmpty())
        .toList();
  }

  private Stream<List<Interval>> histories(Traffic.Key key, List<ClientProcess> processes) {
    return processes.stream()
        .map(each -> traffic.of(key.namespace(), key.application(), each.client()));
  }
}
