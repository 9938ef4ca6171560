package dev.muster.service.problem;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.history.RecentChanges.Change;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Undos;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.traffic.Interval;
import dev.muster.supervision.traffic.LostTopics;
import dev.muster.supervision.traffic.Onset;
import dev.muster.supervision.traffic.Regression;
import dev.muster.supervision.traffic.Symptom;
import dev.muster.supervision.traffic.Traffic;
import dev.muster.supervision.traffic.TrafficLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the applications whose requests or sources have been failing since a published change. It
 * remembers them between scans, because a warning outlasts the histories from before its change.
 * Not thread-safe.
 */
final class RequestProblems {

  /** How long an application is examined after one of its processes got a new configuration. */
  private static final long EXAMINED_MILLIS = Duration.ofMinutes(5).toMillis();

  /** Failures that return within this time still count against the same change. */
  private static final long RELAPSE_MILLIS = Duration.ofMinutes(2).toMillis();

  private static final long SEARCH_PAUSE_MILLIS = 3_000;

  /** How long a change waits for the first requests of a quiet application. */
  private static final long UNTRIED_MILLIS_MAX = Duration.ofDays(1).toMillis();

  /** After this many successful requests, later failures have probably another cause. */
  private static final int SUCCESSES_MIN = 10;

  private static final long UNTRIED_PAUSE_MILLIS = 30_000;

  private final Traffic traffic;
  private final ClusterClock clock;
  private final Map<Traffic.Key, Suspect> suspects = new HashMap<>();
  private final Map<Traffic.Key, Untried> untried = new HashMap<>();
  private final Uptakes uptakes;
  private final FailingApplications others;
  private long nextUntriedMillis = Long.MIN_VALUE;
  private long nextSearchMillis = Long.MIN_VALUE;

  /**
   * A change after which an application failed.
   *
   * @param parts the change's releases that the application reads
   * @param failingMillis when a scan last found the application failing
   */
  private record Suspect(List<Change> parts, Symptom symptom, Clues clues, long failingMillis) {
    Release release() {
      return parts.get(0).release();
    }
  }

  /** An application's latest change, with which it has served hardly any request so far. */
  private record Untried(List<Change> parts, Onset onset) {}

  RequestProblems(Traffic traffic, ClusterClock clock) {
    this.traffic = traffic;
    this.clock = clock;
    this.uptakes = new Uptakes(traffic, clock);
    this.others = new FailingApplications(traffic, clock);
  }

  List<Finding> find(State state) {
    if (clock.monotonicMillis() >= nextSearchMillis) {
      uptakes.expire(state);
      Map<String, Uptakes.Recent> recent = new HashMap<>();
      for (Traffic.Key key : traffic.reconfiguredWithin(EXAMINED_MILLIS)) {
        search(
            state,
            key,
            recent.computeIfAbsent(key.namespace(), name -> uptakes.recent(state, name)));
      }
      nextSearchMillis = clock.monotonicMillis() + SEARCH_PAUSE_MILLIS;
    }
    if (clock.monotonicMillis() >= nextUntriedMillis) {
      untried.entrySet().removeIf(each -> settle(state, each.getKey(), each.getValue()));
      nextUntriedMillis = clock.monotonicMillis() + UNTRIED_PAUSE_MILLIS;
    }
    suspects.values().removeIf(suspect -> isOver(state, suspect));
    List<Finding> found = new ArrayList<>();
    for (var entry : suspects.entrySet()) {
      Traffic.Key key = entry.getKey();
      Suspect suspect = entry.getValue();
      var running = histories(key, judged(state, key)).filter(traffic::isCurrent).toList();
      String failure = suspect.symptom.describe(key.application(), running);
      if (failure != null) {
        entry.setValue(new Suspect(suspect.parts, suspect.symptom, suspect.clues, clock.millis()));
        String detail = "(revision " + suspect.release().revision() + "): " + failure;
        Finding problem =
            ProblemKind.REQUESTS_FAILING.at(key.namespace(), key.application(), detail);
        found.add(
            problem
                .ofChange(suspect.parts.stream().map(Change::item).toList(), 0)
                .with(suspect.clues));
      }
    }
    found.addAll(others.find(state, uptakes, suspects.keySet()));
    return found;
  }

  /**
   * Suspects the change with which an application's failures began, or else notes an untried one.
   */
  private void search(State state, Traffic.Key key, Uptakes.Recent recent) {
    List<ClientProcess> processes = judged(state, key);
    List<Uptakes.Uptake> all =
        uptakes.of(state, key, recent, processes, () -> histories(key, processes).toList());
    var histories = histories(key, all.isEmpty() ? List.of() : processes).toList();
    untried.remove(key);
    for (Uptakes.Uptake each : all) {
      Symptom symptom = Onset.find(histories, each.millis(), each.untilMillis());
      if (symptom == null && !mayLoseTopics(state, key, each.parts())) {
        symptom = LostTopics.find(histories, each.millis(), each.untilMillis());
      }
      if (symptom != null) {
        suspects.put(key, suspect(key, each.parts(), symptom, each.millis()));
        return;
      }
    }
    for (Uptakes.Uptake each : all) {
      boolean isUntried =
          each.isLatest() && Onset.successesSince(histories, each.millis()) < SUCCESSES_MIN;
      Onset onset = isUntried ? Onset.at(histories, each.millis()) : null;
      if (onset != null) {
        untried.putIfAbsent(key, new Untried(each.parts(), onset));
      }
    }
  }

  /** A change that is suspected already keeps the time at which its failures were noticed. */
  private Suspect suspect(Traffic.Key key, List<Change> parts, Symptom symptom, long uptakeMillis) {
    long revision = parts.get(0).release().revision();
    Suspect known = suspects.get(key);
    Clues clues =
        known != null && known.clues.suspect() == revision
            ? known.clues
            : Clues.suspecting(revision, uptakeMillis, clock.millis());
    return new Suspect(parts, symptom, clues, clock.millis());
  }

  /**
   * Suspects an untried change if its first requests fail. Returns false if it is still untried.
   */
  private boolean settle(State state, Traffic.Key key, Untried change) {
    var histories = histories(key, judged(state, key)).toList();
    Onset onset = change.onset;
    Regression regression = onset.current(histories);
    // Sooner or later, a scanner finds an application that nobody else calls.
    if (regression != null
        && (regression.kind() != Regression.Kind.CLIENT_ERRORS
            || onset.before().all() >= SUCCESSES_MIN)) {
      suspects.putIfAbsent(key, suspect(key, change.parts, onset, onset.millis()));
      return true;
    }
    long ageMillis = clock.ageMillis(onset.millis());
    // The histories are too short to add up rare successes, so in the end one is enough.
    int successesMin = ageMillis < TrafficLimits.HISTORY_MILLIS ? SUCCESSES_MIN : 1;
    return ageMillis > UNTRIED_MILLIS_MAX
        || Onset.successesSince(histories, onset.millis()) >= successesMin;
  }

  /**
   * Returns whether a change is an undo, or a person has accepted that it moves to other topics.
   */
  private static boolean mayLoseTopics(State state, Traffic.Key key, List<Change> parts) {
    String namespace = key.namespace();
    Release release = parts.get(0).release();
    return release.publication().skipsBake()
        || RolloutNotes.ignoresRequests(state, namespace, release.revision())
        || new Restarts(state, namespace)
            .records(key.application()).stream()
                .anyMatch(record -> record.acceptedRevision() == release.revision())
        || parts.stream().allMatch(part -> Undos.isUndo(state, namespace, part.item()));
  }

  private boolean isOver(State state, Suspect suspect) {
    return clock.ageMillis(suspect.failingMillis) > RELAPSE_MILLIS
        || Uptakes.isRolledBack(state, suspect.parts);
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
