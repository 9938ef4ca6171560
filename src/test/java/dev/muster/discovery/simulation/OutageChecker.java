package dev.muster.discovery.simulation;

import static dev.muster.discovery.simulation.SimulatedCluster.NAMESPACE;
import static dev.muster.discovery.simulation.SimulatedCluster.STEP_MILLIS;

import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.ServiceHealth.ServiceStatus;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.discovery.ServiceSummary;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Compares the problems and the lists with what the world knows about each service's end. */
final class OutageChecker {
  static final String STAYS_DOWN = "a service that has gone down is never green or absent";
  static final String NO_PAGE = "deployments, scale-downs and finished jobs page nobody";

  /** The leader records a removal with its next batch. */
  private static final long RECORDING_MILLIS = 1_500;

  /** The {@code for} of the shipped alerts. Only that of a degraded service fires at once. */
  private static final long ALERT_MILLIS = 20_000;

  /** The first violation of each checker, by its name. */
  final Map<String, String> violations = new TreeMap<>();

  /** The services that have served, and that nobody has ended on purpose or dismissed. */
  final Set<String> needed = new LinkedHashSet<>();

  /** The services that see nothing but ordinary work. */
  final Set<String> undisturbed = new LinkedHashSet<>();

  /** How often a needed service had no instance at all, so that only its record showed it. */
  int stepsWithALostService;

  private final SimulatedCluster cluster;
  private final Map<String, Long> greenMillis = new HashMap<>();
  private final Map<String, Long> alertingMillis = new HashMap<>();
  private List<String> problems = List.of();
  private List<String> alerting = List.of();
  private long scannedRevision;

  OutageChecker(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  void check() {
    State state = cluster.store.local();
    if (state.revision() != scannedRevision) {
      scannedRevision = state.revision();
      problems = new ProblemScans(cluster.store).kinds();
      alerting = new ProblemScans(cluster.store).next();
    }
    needed.forEach(service -> checkStaysDown(state, service));
    alertingMillis.keySet().retainAll(alerting);
    for (String problem : alerting) {
      long millis = alertingMillis.merge(problem, STEP_MILLIS, Long::sum);
      if (undisturbed.contains(problem.substring(problem.indexOf(' ') + 1))
          && (millis >= ALERT_MILLIS || problem.startsWith("SERVICE_DEGRADED"))) {
        violations.putIfAbsent(NO_PAGE, problem);
      }
    }
  }

  private void checkStaysDown(State state, String service) {
    Path path = InstanceKey.servicePath(NAMESPACE, service);
    if (TrafficCounts.hasServing(state.tree().find(path))) {
      greenMillis.remove(service);
      return;
    }
    ServiceSummary listed = ServiceSummary.of(state, path);
    stepsWithALostService += listed.instances() == 0 ? 1 : 0;
    boolean isShown =
        listed.status() == ServiceStatus.DOWN
            && (listed.instances() > 0 || listed.lostMillis() != null)
            && Stream.of("NO_HEALTHY_INSTANCE", "SERVICE_DRAINED", "SERVICE_LOST", "SERVICE_ENDED")
                .anyMatch(kind -> problems.contains(kind + " " + service));
    if (isShown || !cluster.hasLeader()) {
      greenMillis.remove(service);
    } else if (greenMillis.merge(service, STEP_MILLIS, Long::sum) > RECORDING_MILLIS) {
      violations.putIfAbsent(
          STAYS_DOWN, listed + " after " + ServiceRecord.of(state, path).entries());
    }
  }
}
