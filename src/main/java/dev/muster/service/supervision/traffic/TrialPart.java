package dev.muster.service.supervision.traffic;

import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Reading;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Roster;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Use;
import dev.muster.supervision.traffic.Arrival.Role;
import java.util.Objects;
import java.util.Set;

/**
 * What the trials in progress mean for one process.
 *
 * @param role by what the process uses, which may differ from what it is served until it restarts
 * @param isWatched whether a verdict depends on the process's next counts
 */
record TrialPart(Role role, boolean isWatched) {
  static TrialPart of(State state, String namespace, String application, ProcessRecord process) {
    Node rollouts = state.tree().find(Rollouts.path(namespace));
    if (rollouts == null || rollouts.children().isEmpty()) {
      return new TrialPart(Role.NONE, false);
    }
    Role role = roleByItems(state, namespace, rollouts, process);
    boolean isRetested = false;
    boolean awaitsRestart = false;
    boolean keepsChange = false;
    for (ChangeRollout rollout : ChangeRollout.list(state, namespace)) {
      for (Rollout part : rollout.items()) {
        if (process.readings().values().stream()
            .noneMatch(each -> each.revisions().containsKey(part.item()))) {
          continue;
        }
        Set<Use> results = results(state, namespace, process, part.item(), part.revision());
        if (results.stream().anyMatch(Use::isApplied)) {
          keepsChange |= !hasReturned(state, namespace, process, part);
        } else {
          awaitsRestart |= results.contains(Use.NEEDS_RESTART);
        }
      }
      if (!rollout.first().isHalted()) {
        Roster roster = rollout.first().roster();
        // The process's items do not show a canary that adds or deletes one.
        if (roster.canaries().containsKey(process.identity().client())) {
          role = Role.CANARY;
        }
        for (var retest : roster.retests().entrySet()) {
          isRetested |=
              retest.getKey().application().equals(application) && retest.getValue().awaitsResult();
        }
      }
    }
    boolean isWatched = role != Role.NONE || isRetested;
    if (awaitsRestart) {
      return new TrialPart(role == Role.CANARY ? Role.NONE : role, isWatched);
    }
    return new TrialPart(keepsChange ? Role.CANARY : role, isWatched);
  }

  /** Returns whether a process that has applied a canary now uses another revision of its item. */
  private static boolean hasReturned(
      State state, String namespace, ProcessRecord process, Rollout part) {
    return process.readings().values().stream()
        .map(reading -> reading.revisions().get(part.item()))
        .filter(Objects::nonNull)
        .allMatch(revision ->
            revision != part.revision()
                && results(state, namespace, process, part.item(), revision).stream()
                    .anyMatch(Use::isApplied));
  }

  private static Set<Use> results(
      State state, String namespace, ProcessRecord process, String item, long revision) {
    return Runs.everyUse(state, namespace, process.identity().client(), item, revision);
  }

  private static Role roleByItems(
      State state, String namespace, Node rollouts, ProcessRecord process) {
    var identity = process.identity();
    var recipient = new Recipient(identity.client(), identity.address(), identity.labels());
    for (Reading reading : process.readings().values()) {
      for (String item : reading.revisions().keySet()) {
        Rollout rollout = Rollouts.find(state, namespace, item);
        if (rollout != null && rollout.evaluate(recipient).isTargeted()) {
          return Role.CANARY;
        } else if (Withdrawals.find(rollouts, item, identity.client()) != null) {
          return Role.WITHDRAWN;
        }
      }
    }
    return Role.NONE;
  }
}
