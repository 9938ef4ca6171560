package dev.muster.config.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class RolloutConditionTest {
  @Test
  void aWaitThatMayEndByItselfNeedsNoAction() {
    RolloutPlan plan =
        RolloutPlan.of(TreePMap.empty())
            .withStatus(
                RolloutStatus.RUNNING,
                ReasonKind.STILL_STARTING.of("cart"),
                Set.of(RolloutCondition.BLOCKED));
    assertFalse(plan.needsAction());
    assertEquals(plan.why(), plan.explanation());
  }

  @Test
  void aWaitForAConfirmationNeedsAction() {
    RolloutPlan plan =
        RolloutPlan.of(TreePMap.empty())
            .withStatus(
                RolloutStatus.RUNNING,
                ReasonKind.NOT_CONFIRMED.of("cart"),
                Set.of(RolloutCondition.BLOCKED));
    assertTrue(plan.needsAction());
    assertEquals(List.of(ReasonKind.NOT_CONFIRMED, ReasonKind.TEXT), plan.explanation().kinds());
  }
}
