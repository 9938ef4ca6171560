package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.service.problem.ProblemScans;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The problems that rollouts and bake times add to the list. */
class ChangeProblemsTest {
  private static final long MINUTE = 60_000;

  private final Fleet fleet = new Fleet(5_000);
  private final ProblemScans scans = new ProblemScans(fleet.store);

  @AfterEach
  void close() {
    fleet.close();
  }

  @Test
  void aRolloutStallsAlthoughItsReasonChanges() {
    Pod cart = fleet.deploy("cart", Style.READS_ONCE, 3).get(0);
    fleet.deploy("pay", Style.READS_ONCE, 3);
    fleet.author.commit(Fleet.plan("10:2m,100"), Effect.GOOD, "cart.yml", "pay.yml");
    fleet.run(10 * MINUTE);
    assertEquals(List.of(), scans.next());

    String reason = fleet.outcome();
    fleet.redeploy(cart);
    fleet.run(10 * MINUTE);
    assertNotEquals(reason, fleet.outcome());
    assertEquals(List.of("ROLLOUT_STALLED cart.yml,pay.yml"), scans.next());
    fleet.author.abort();
    assertEquals(List.of(), scans.next());
  }

  @Test
  void aLongStepIsNoStall() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(Fleet.plan("10:1h,100"), Effect.GOOD, "cart.yml");
    fleet.run(20 * MINUTE);
    assertEquals("running: 10%", fleet.outcome());
    assertEquals(List.of(), scans.next());
  }

  @Test
  void onlyTheFailedApplicationsBakeIsListedUntilItIsCorrected() {
    List<Pod> carts = fleet.deploy("cart", Style.OWN, 3);
    fleet.deploy("pay", Style.OWN, 3);
    fleet.run(MINUTE);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(true, null, 10 * MINUTE)));
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.author.publish("pay.yml", Effect.GOOD);
    fleet.run(10_000);
    carts.forEach(pod -> fleet.setUnready(pod, true));
    fleet.run(5 * MINUTE);
    assertEquals(List.of("NO_HEALTHY_INSTANCE cart", "BAKE_FAILED cart.yml"), scans.next());
    fleet.author.publish("cart.yml", Effect.GOOD);
    assertEquals(List.of("NO_HEALTHY_INSTANCE cart"), scans.next());
  }
}
