package dev.muster.config.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class RolloutConditionTest {
  private static final String ADVICE =
      "Failed. If that is intended, run: muster rollout resume gate.yml --requests ignore";

  /** Returns a halted plan as releases up to 0.7.0 have stored it. */
  private static RolloutPlan released(Reason reason) {
    RolloutPlan plan = RolloutPlan.of(TreePMap.empty());
    var attributes =
        plan.withStatus(RolloutStatus.HALTED, reason, Set.of()).addTo(TreePMap.empty());
    return RolloutPlan.of(attributes.minus("conditions"));
  }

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
  void theHaltsOfEarlierReleasesKeepTheirOverride() {
    var expected = Set.of(RolloutCondition.MAY_BE_INTENDED);
    assertEquals(expected, released(ReasonKind.IGNORE_REQUESTS.of("gate.yml")).conditions());
    assertEquals(expected, released(Reason.of(ADVICE)).conditions());
    assertEquals(Set.of(), released(Reason.of("Failed.")).conditions());
  }
}
