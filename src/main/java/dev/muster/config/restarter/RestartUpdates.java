package dev.muster.config.restarter;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.application.process.Processes;
import dev.muster.config.controller.signal.Wording;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.core.Change;
import dev.muster.store.core.Path;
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
    Permit before = stored.permit();
    Permit permit = next.permit();
    if (before != null && !before.equals(permit)) {
      // A holder may have committed its exit, or given it up, since this state.
      before
          .holders()
          .forEach(
              holder ->
                  changes.add(
                      new Change.Require(
                          restarts.unchanged(
                              restarts.consentPath(next.application(), holder.client())))));
    }
    if (permit != null && step.granted() != null) {
      changes.addAll(
          audit(
              "restart.permit",
              next,
              Map.of(
                  "processes",
                  Wording.list(permit.names()),
                  "purpose",
                  permit.target().purpose().text(),
                  "change",
                  Long.toString(permit.target().revision()))));
      ChangeRollout rollout = step.granted().rollout();
      if (rollout != null) {
        changes.add(new Change.Require(rollout.unchangedWithRoster()));
        changes.addAll(
            rollout.setRoster(
                rollout.first().roster().withSeats(next.cohort(), permit.holders().size())));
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

  /** Creates, resets or deletes the record of an application and profile that needs no restart. */
  List<Change> idle(Cohort cohort, boolean hasConsents) {
    RestartRecord stored = restarts.find(cohort);
    if (stored == null) {
      return restarts.store(RestartRecord.first(cohort.application(), cohort.profiles()));
    } else if (!hasConsents) {
      return List.of(new Change.Delete(restarts.recordPath(cohort)));
    }
    return stored.equals(stored.idle()) ? List.of() : restarts.store(stored.idle());
  }

  /** Deletes the consents whose processes are forgotten. */
  List<Change> forgetConsents(Processes processes) {
    return restarts.applications().stream()
        .flatMap(
            application -> {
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
