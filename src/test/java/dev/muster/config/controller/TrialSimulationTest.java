package dev.muster.config.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.controller.TrialSimulation.Fate;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Scores the trial. Each seed has 100 good changes; {@code -Dmuster.trial.seeds=100} runs 10,000.
 */
class TrialSimulationTest {
  private static final long FIRST_SEED = Long.getLong("muster.seed", 1);
  private static final int SEEDS = Integer.getInteger("muster.trial.seeds", 3);
  private static final Set<Fate> RIGHT =
      Set.of(Fate.GOOD_PUBLISHED, Fate.BAD_COMMIT_STOPPED, Fate.BAD_WRITE_ROLLED_BACK);

  private final Map<Fate, Integer> score = new EnumMap<>(Fate.class);

  private void simulate(int seeds, RolloutPlan plan) {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
      try (var simulation = new TrialSimulation(seed, plan, this::record)) {
        simulation.run();
      }
    }
    System.out.println("Score: " + score);
  }

  private void record(Fate fate, String description) {
    score.merge(fate, 1, Integer::sum);
    if (!RIGHT.contains(fate)) {
      System.out.println(fate + " " + description);
    }
  }

  private int count(Fate... fates) {
    return Stream.of(fates).mapToInt(fate -> score.getOrDefault(fate, 0)).sum();
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void goodChangesArePublishedAndBadOnesAreNot() {
    simulate(SEEDS, TrialSimulation.PLAN);

    int good = 100 * SEEDS;
    assertTrue(count(Fate.GOOD_STOPPED, Fate.GOOD_ALERTED) <= good / 200, score::toString);
    assertTrue(count(Fate.GOOD_ROLLED_BACK) <= good / 2_000, score::toString);
    assertEquals(
        0,
        count(Fate.BAD_COMMIT_PUBLISHED, Fate.BAD_WRITE_KEPT, Fate.BAD_WRITE_ALERTED),
        score::toString);
  }

  /** In this seed, workers are redeployed while a change that ends them is withdrawn. */
  @Test
  void aDeploymentOfWorkersDoesNotClearABadChange() {
    try (var simulation = new TrialSimulation(93, TrialSimulation.PLAN, this::record)) {
      simulation.run();
    }
    assertEquals(0, count(Fate.BAD_COMMIT_PUBLISHED), score::toString);
  }

  @Test
  void controlActingOnTheFirstFailureHarmsGoodChanges() {
    RolloutChecks checks = TrialSimulation.PLAN.checks();
    simulate(
        1,
        TrialSimulation.PLAN.withChecks(
            new RolloutChecks(true, checks.metric(), checks.bakeMillis(), false, true)));
    assertTrue(count(Fate.GOOD_STOPPED, Fate.GOOD_ROLLED_BACK) > 0, score::toString);
  }
}
