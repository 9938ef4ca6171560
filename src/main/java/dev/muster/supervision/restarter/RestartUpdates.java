package dev.muster.supervision.restarter;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.application.process.Processes;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.restart.Target;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.Change;
import dev.muster.store.core.Path;
import dev.muster.supervision.controller.signal.Wording;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns the restarter's decisions into changes, which apply only if their grounds still hold. */
record RestartUpdates(Restarts restarts) {
  private static final int DELETIONS_MAX = 500;

  List<Change> of(Restarter.Step step) {
    RestartRecord next = step.record();
    RestartRecord stored = Objects.requireNonNull(restarts.find(next.cohort()));
    if (next.equals(stored)) {
      return List.of();
    }
    List<Change> changes = restarts.store(next);
    for (Permit permit : stored.permits()) {
      // The holder may have committed its exit, or given it up, since this state.
      if (!next.permits().contains(permit)) {
        Path consent = restarts.consentPath(next.application(), permit.client());
        changes.add(new Change.Require(restarts.unchanged(consent)));
      }
    }
    Target target = next.target();
    if (target != null && !step.granted().isEmpty()) {
      Map<String, String> facts =
          Map.of(
              "processes", Wording.list(step.granted().stream().map(Permit::name).toList()),
              "purpose", target.purpose().text(),
              "change", Long.toString(target.revision()));
      changes.addAll(audit("restart.permit", next, facts));
      ChangeRollout rollout = step.rollout();
      if (rollout != null) {
        Roster roster = rollout.first().roster();
        int seats = Math.max(step.granted().size(), next.seatsNeeded(roster));
        changes.add(new Change.Require(rollout.unchangedWithRoster()));
        changes.addAll(rollout.setRoster(roster.withSeats(next.cohort(), seats)));
      }
    } else if (next.progress().stage() == Stage.STOPPED
        && stored.progress().stage() != Stage.STOPPED) {
      changes.addAll(audit("restart.stop", next, Map.of("why", next.progress().account())));
    }
    return changes;
  }

  private List<Change> audit(String action, RestartRecord record, Map<String, String> facts) {
    String subject = "namespaces/" + restarts.namespace() + "/restarts/" + record.application();
    return AuditOutbox.recordSuccess(new AuditedOperation(action, subject, "", "", "", facts));
  }

  /** Creates the record of an application and profile of which a process has just opted in. */
  List<Change> create(Cohort cohort) {
    return restarts.store(RestartRecord.first(cohort.application(), cohort.profiles()));
  }

  List<Change> delete(Cohort cohort) {
    Path path = restarts.recordPath(cohort);
    return List.of(new Change.Require(restarts.unchanged(path)), new Change.Delete(path));
  }

  /** Deletes the consents whose processes are forgotten, in some applications. */
  List<Change> forgetConsents(Processes processes, Collection<String> applications) {
    return applications.stream()
        .flatMap(application -> {
          Set<Path> known =
              processes.ofApplication(application).stream()
                  .map(each -> restarts.consentPath(application, each.client()))
                  .collect(Collectors.toSet());
          Path folder = restarts.consentsPath(application);
          return restarts.state().tree().children(folder).keySet().stream()
              .map(folder::trustedChild)
              .filter(path -> !known.contains(path));
        })
        .limit(DELETIONS_MAX)
        .<Change>map(Change.Delete::new)
        .toList();
  }
}
