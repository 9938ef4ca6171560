package dev.muster.config.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.controller.Pod.Effect;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Counts the processes that the leader visits for one team's work, beyond those of an idle fleet.
 */
class FleetSizeTest {
  @Test
  void aPublishAndACanaryVisitNoUnrelatedProcess() {
    long alone = visitsAboveIdle(1, "cart.yml");
    assertTrue(alone > 0);
    assertEquals(alone, visitsAboveIdle(12, "cart.yml"));
  }

  @Test
  void controlASharedFileVisitsMoreInALargerFleet() {
    assertTrue(visitsAboveIdle(6, "application.yml") > 2 * visitsAboveIdle(1, "application.yml"));
  }

  private static long visitsAboveIdle(int otherApplications, String item) {
    var teams = new SupervisedFleet() {};
    try (Fleet fleet = teams.fleet) {
      teams.deploy(
          4,
          Stream.concat(
                  Stream.of("cart"),
                  IntStream.range(0, otherApplications).mapToObj(i -> "other" + i))
              .toArray(String[]::new));
      long start = ProcessIndex.visitCount();
      teams.run(6 * HostileWorld.MINUTE);
      long idle = ProcessIndex.visitCount() - start;

      fleet.publish(item, Effect.GOOD);
      teams.run(HostileWorld.MINUTE);
      fleet.commit(SupervisedFleet.PLAN, Effect.GOOD, item);
      teams.run(5 * HostileWorld.MINUTE);
      assertEquals("published", fleet.outcome());
      return ProcessIndex.visitCount() - start - 2 * idle;
    }
  }
}
