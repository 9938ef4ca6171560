package dev.muster.upgrade;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Derives the conditions of a waiting or halted rollout from its reason, which is all that releases
 * up to 0.7.0 have stored. Runs after {@link ParseReasonTexts}.
 */
final class DeriveRolloutConditions implements Migration {

  @Override
  public Stream<Command.Transact> pending(State state) {
    return ChangeRollout.listAll(state).stream()
        .filter(rollout -> !rollout.plan().why().isEmpty())
        .filter(rollout -> !rollout.first().node().attributes().containsKey("conditions"))
        .map(DeriveRolloutConditions::addConditions);
  }

  /** Writes only the plan. The canaries keep the revisions that clients have reported on. */
  private static Command.Transact addConditions(ChangeRollout rollout) {
    RolloutPlan plan = rollout.plan();
    RolloutPlan next = plan.withStatus(plan.status(), plan.why(), conditions(plan));
    return new Command.Transact(
        List.of(rollout.unchanged()),
        List.of(
            new Change.SetAttributes(
                rollout.path(), next.addTo(rollout.first().node().attributes()))));
  }

  private static Set<RolloutCondition> conditions(RolloutPlan plan) {
    Set<RolloutCondition> conditions = new HashSet<>();
    for (Reason.Statement each : plan.why().statements()) {
      ReasonKind kind = each.kind();
      if (plan.status() == RolloutStatus.RUNNING) {
        boolean isTurn = kind == ReasonKind.EARLIER_STEP || kind == ReasonKind.PROCESSES_BUSY;
        conditions.add(isTurn ? RolloutCondition.QUEUED : RolloutCondition.BLOCKED);
      }
      switch (kind) {
        case CANNOT_OVERTAKE ->
            conditions.add(
                new RolloutCondition(RolloutCondition.Type.CANNOT_OVERTAKE, each.values().get(0)));
        case CLIENT_MESSAGE ->
            conditions.add(
                new RolloutCondition(RolloutCondition.Type.REJECTED_BY, each.values().get(0)));
        case RESTART_WITHOUT, MUSTER_RESTARTS -> conditions.add(RolloutCondition.START_WITHOUT);
        case IGNORE_REQUESTS -> conditions.add(RolloutCondition.MAY_BE_INTENDED);
        default -> {}
      }
    }
    return conditions;
  }
}
