package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.muster.config.rollout.Bake;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import org.junit.jupiter.api.Test;

/** A client that reads and is gone passes no change, but may be a process that cannot start. */
class SingleReadTrialTest extends SupervisedFleet {
  private static final long MINUTE = 60_000;

  @Test
  void aSingleReadHoldsUpNoCanary() {
    fleet.deploy("cart", Style.WATCHER, 0);
    readOnce();
    fleet.run(10_000);
    fleet.author.commit(Fleet.plan("10:1m,100"), Effect.GOOD, "cart.yml");
    fleet.run(2 * MINUTE);
    assertEquals("published", fleet.outcome());
  }

  @Test
  void aSingleReadPassesNoBakeTime() {
    startBake(0);
    readOnce();
    fleet.run(10 * MINUTE);
    assertEquals(Bake.Outcome.ENDED, fleet.bake("cart.yml").outcome(), this::describe);
  }

  @Test
  void startsThatEndAfterTheirReadStillCountAgainstAChange() {
    Bake bake = startBake(2);
    for (int i = 0; i < 20; i++) {
      readOnce();
      fleet.run(MINUTE);
    }
    assertNotEquals(bake.outcome(), fleet.bake("cart.yml").outcome(), this::describe);
    assertNotEquals(Bake.Outcome.PASSED, fleet.bake("cart.yml").outcome(), this::describe);
  }

  private Bake startBake(int processes) {
    fleet.deploy("cart", Style.WATCHER, processes);
    setBakeTime(4 * MINUTE);
    fleet.run(10_000);
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.run(10_000);
    return fleet.bake("cart.yml");
  }

  private void readOnce() {
    Pod pod = fleet.create("cart", Style.WATCHER);
    pod.isBadBuild = true;
    fleet.start(pod);
  }
}
