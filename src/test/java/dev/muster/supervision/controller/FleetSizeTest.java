package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.AccessNodes;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.Pod.Effect;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pcollections.TreePMap;

/**
 * Counts the processes that the leader visits for one team's work, beyond those of an idle fleet.
 */
@Tag("gate")
class FleetSizeTest {
  private static final long PHASE_MILLIS = 8 * MINUTE;

  enum Work {
    PUBLISH,
    CANARY,
    RESTARTS,
    DEPLOYMENT,
    SIGN_IN
  }

  @ParameterizedTest
  @EnumSource
  void oneTeamsWorkVisitsNoUnrelatedProcess(Work work) {
    assertEquals(visitsAboveIdle(1, work, "cart.yml"), visitsAboveIdle(8, work, "cart.yml"));
  }

  @Test
  void controlASharedFileVisitsMoreInALargerFleet() {
    assertTrue(
        visitsAboveIdle(6, Work.CANARY, "application.yml")
            > 2 * visitsAboveIdle(1, Work.CANARY, "application.yml"));
  }

  private static long visitsAboveIdle(int otherApplications, Work work, String item) {
    var teams = new SupervisedFleet() {};
    try (Fleet fleet = teams.fleet) {
      teams.deploy(
          4,
          Stream.concat(
                  Stream.of("cart"),
                  IntStream.range(0, otherApplications).mapToObj(i -> "other" + i))
              .toArray(String[]::new));
      long start = ProcessIndex.visitCount();
      teams.run(PHASE_MILLIS);
      long idle = ProcessIndex.visitCount() - start;
      switch (work) {
        case PUBLISH -> fleet.author.publish(item, Effect.GOOD);
        case CANARY -> fleet.author.commit(SupervisedFleet.PLAN, Effect.GOOD, item);
        case RESTARTS -> teams.write(item);
        case DEPLOYMENT -> teams.slots.subList(0, 4).forEach(fleet::stop);
        case SIGN_IN ->
            fleet.put(AccessNodes.USERS.child("operator"), Bytes.EMPTY, TreePMap.empty());
      }
      teams.run(PHASE_MILLIS);
      long visits = ProcessIndex.visitCount() - start - 2 * idle;

      teams.assertRestarts(work == Work.RESTARTS ? 4 : 0);
      assertTrue(teams.slots.stream().allMatch(teams::serves));
      if (work == Work.CANARY) {
        assertEquals("published", fleet.outcome());
      }
      return visits;
    }
  }
}
