package dev.muster.service.problem;

import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.HistoryEntry;
import dev.muster.discovery.history.HistoryWording;
import dev.muster.discovery.history.Outage;
import dev.muster.discovery.history.ServiceHealth;
import dev.muster.discovery.history.ServiceHealth.ServiceStatus;
import dev.muster.discovery.protection.Protection;
import dev.muster.service.problem.ProblemKind.Harm;
import dev.muster.service.problem.ProblemKind.Severity;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the problem of a service whose instances do not all serve. One outage is one problem. */
final class ServiceProblems {
  private final State state;
  private final String namespace;
  private final Path path;
  private final @Nullable Node service;
  private final ServiceHealth health;
  private final TrafficCounts counts;

  private ServiceProblems(State state, String namespace, String name) {
    this.state = state;
    this.namespace = namespace;
    this.path = NamespaceNodes.services(namespace).trustedChild(name);
    this.service = state.tree().find(path);
    this.health = ServiceHealth.of(state, path);
    this.counts = health.counts();
  }

  static List<Finding> find(State state, String namespace, String name) {
    return new ServiceProblems(state, namespace, name).find();
  }

  private List<Finding> find() {
    if (counts.isDown() && (counts.instances() > 0 || health.lostMillis() != null)) {
      return List.of(outage());
    }
    List<Finding> found = new ArrayList<>();
    String unhealthy = counts.unhealthy() + " of " + counts.instances();
    boolean isProtected = service != null && Protection.stored(service) != null;
    if (isProtected) {
      found.add(ProblemKind.SERVICE_PROTECTED.at(namespace, path.name(), unhealthy));
    }
    if (health.isDegraded()) {
      found.add(shortage(ProblemKind.SERVICE_DEGRADED));
    } else if (!isProtected && health.status() == ServiceStatus.IMPAIRED) {
      found.add(shortage(ProblemKind.SERVICE_IMPAIRED));
    } else if (!isProtected && counts.unhealthy() > 0) {
      String detail = unhealthy + " instances are unhealthy" + reason() + ".";
      found.add(ProblemKind.INSTANCES_UNHEALTHY.at(namespace, path.name(), detail));
    }
    return List.copyOf(found);
  }

  private Finding shortage(ProblemKind kind) {
    String detail =
        "Only %d of %d expected instances are serving%s."
            .formatted(counts.serving(), health.expected(), reason());
    CommonFailure failure = CommonFailure.of(service);
    return kind.at(namespace, path.name(), detail)
        .with(failure == null ? null : Clues.ofFailure(failure.millis(), failure.millis()));
  }

  private String reason() {
    CommonFailure failure = CommonFailure.of(service);
    return failure == null
        ? ""
        : ", and %d %s with \"%s\""
            .formatted(failure.count(), failure.count() == 1 ? "fails" : "fail", failure.reason());
  }

  private Finding outage() {
    ProblemKind kind = outageKind();
    Outage outage = Outage.find(state, path);
    Finding problem = kind.at(namespace, path.name(), describe(outage));
    if (outage != null) {
      HistoryEntry cause = outage.cause(counts);
      long millis = outage.sinceMillis();
      problem =
          problem.with(
              cause.withdrawsInstances()
                  ? Clues.proving(cause.revision(), millis)
                  : Clues.ofFailure(millis, millis));
    }
    // The loss of most instances raises an alert, and so does the loss of all.
    return health.isDegraded() && kind.severity == Severity.NOTICE
        ? problem.rated(Severity.WARNING, Harm.NOW)
        : problem;
  }

  private ProblemKind outageKind() {
    if (counts.instances() > 0) {
      return counts.unhealthy() > 0 ? ProblemKind.NO_HEALTHY_INSTANCE : ProblemKind.SERVICE_DRAINED;
    }
    // Laptops and jobs end in the same way, and have no owner.
    return ServiceSettings.of(service).owner().isEmpty()
        ? ProblemKind.SERVICE_ENDED
        : ProblemKind.SERVICE_LOST;
  }

  /** Says since when and why the service is down, as far as its history has that. */
  private String describe(@Nullable Outage outage) {
    String kept = counts.kept() > 0 ? " Protection still lists the silent instances." : "";
    if (outage != null) {
      HistoryEntry cause = outage.cause(counts);
      String by =
          cause.withdrawsInstances() && !cause.actor().isEmpty() ? ", by " + cause.actor() : "";
      return since(outage.sinceMillis()) + ": " + HistoryWording.reason(cause) + by + "." + kept;
    }
    Long lostMillis = health.lostMillis();
    if (lostMillis != null) {
      return since(lostMillis) + ".";
    }
    return counts.unhealthy() > 0
        ? "It is down" + reason() + "." + kept
        : "All are drained, in maintenance, offline or have weight 0.";
  }

  private static String since(long millis) {
    return "It has been down since " + Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
  }
}
