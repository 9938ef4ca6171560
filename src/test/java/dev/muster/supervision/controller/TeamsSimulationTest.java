package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scores the rules for teams that share a file. {@code -Dmuster.teams.days=22} runs a month. */
@Tag("release")
class TeamsSimulationTest {
  private static final long SEED = Long.getLong("muster.seed", 1);

  /**
   * The limits are in multiples of the plan's duration. Each lies three standard deviations above
   * the mean of twenty other seeds, which {@code docs/internals/decisions/0045-overtaking.md}
   * lists.
   */
  private static final double TEAMS_PERCENTILE_95_MAX = 2.6;

  private static final double TEAMS_MEDIAN_MAX = 1.12;
  private static final double SHARED_MEDIAN_MAX = 22;

  private static final int DAYS = Integer.getInteger("muster.teams.days", 2);

  /** The plan that the manual recommends. */
  private static final RolloutPlan PLAN =
      Fleet.plan("10:5m,50:10m,100")
          .withChecks(new RolloutChecks(true, HostileWorld.metric(), 10 * HostileWorld.MINUTE));

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void teamsDoNotWaitForEachOther() {
    try (var simulation = new TeamsSimulation(SEED, PLAN, true)) {
      runWithinLimits(simulation, DAYS);
    }
  }

  /** With this seed, {@code untried=publish} publishes a value with which no process can start. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void teamsGoOnOnceABadSharedValueIsCorrected() {
    try (var simulation = new TeamsSimulation(4108, PLAN, true)) {
      runWithinLimits(simulation, 2);
      assertTrue(simulation.sharedBadMillis > 60 * HostileWorld.MINUTE);
    }
  }

  @Test
  void controlStrictOrderMakesTeamsWait() {
    try (var simulation = new TeamsSimulation(1, PLAN, false)) {
      simulation.runDay();
      String score = score(simulation);
      assertNotEquals(Set.of(), simulation.heldUp);
      assertTrue(percentile(simulation.teamDurations, 95) > TEAMS_PERCENTILE_95_MAX, score);
    }
  }

  private static void runWithinLimits(TeamsSimulation simulation, int days) {
    for (int day = 0; day < days; day++) {
      simulation.runDay();
    }
    String score = score(simulation);
    assertEquals(Set.of(), simulation.heldUp);
    assertEquals(List.of(), simulation.untriedMixes);
    assertTrue(percentile(simulation.teamDurations, 50) <= TEAMS_MEDIAN_MAX, score);
    assertTrue(percentile(simulation.teamDurations, 95) <= TEAMS_PERCENTILE_95_MAX, score);
    assertTrue(percentile(simulation.sharedDurations, 50) <= SHARED_MEDIAN_MAX, score);
  }

  private static String score(TeamsSimulation simulation) {
    String score =
        "Teams: "
            + describe(simulation.teamDurations)
            + ". Shared file: "
            + describe(simulation.sharedDurations)
            + ". Minutes with a bad shared value: "
            + simulation.sharedBadMillis / HostileWorld.MINUTE;
    System.out.println(score);
    return score;
  }

  private static String describe(List<Double> durations) {
    return "%d of %d within twice the plan; median %.2f, 95th percentile %.2f, maximum %.2f"
        .formatted(
            durations.stream().filter(each -> each <= 2).count(),
            durations.size(),
            percentile(durations, 50),
            percentile(durations, 95),
            percentile(durations, 100));
  }

  private static double percentile(List<Double> values, int percent) {
    return values.stream().sorted().toList().get((values.size() * percent + 99) / 100 - 1);
  }
}
