package dev.muster.service.config.traffic;

import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Reading;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Roster;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.config.traffic.Arrival.Role;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;

/**
 * What the trials in progress mean for one process.
 *
 * @param isRetested whether a rollout is retesting a failure of its application
 */
record TrialPart(Role role, boolean isRetested) {
  static TrialPart of(State state, String namespace, String application, ProcessRecord process) {
    Node rollouts = state.tree().find(Rollouts.path(namespace));
    if (rollouts == null || rollouts.children().isEmpty()) {
      return new TrialPart(Role.NONE, false);
    }
    Role role = roleByItems(state, namespace, rollouts, process);
    boolean isRetested = false;
    for (ChangeRollout rollout : ChangeRollout.list(state, namespace)) {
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
    return new TrialPart(role, isRetested);
  }

  /** Returns whether a verdict depends on the process's next counts. */
  boolean isWatched() {
    return role != Role.NONE || isRetested;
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
