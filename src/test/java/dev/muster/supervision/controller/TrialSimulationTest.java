package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.supervision.controller.TrialSimulation.Fate;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Scores the trial. Each seed has 100 good changes; {@code -Dmuster.trial.seeds=100} runs 10,000.
 */
@Tag("extended")
class TrialSimulationTest {
  private static final long FIRST_SEED = Long.getLong("muster.seed", 1);
  private static final int SEEDS = Integer.getInteger("muster.trial.seeds", 3);
  private final Score score = new Score();

  private void simulate(int seeds, RolloutPlan plan, Consumer<TrialSimulation> scenario) {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + seeds; seed++) {
      try (var simulation = new TrialSimulation(seed, plan, score)) {
        scenario.accept(simulation);
      }
    }
    System.out.println("Score: " + score);
  }

  private int count(Fate... fates) {
    return score.count(fates);
  }

  @Test
  @Tag("release")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void goodChangesArePublishedAndBadOnesAreNot() {
    simulate(SEEDS, TrialSimulation.PLAN, TrialSimulation::run);

    int good = 100 * SEEDS;
    assertTrue(count(Fate.GOOD_STOPPED, Fate.GOOD_ALERTED) <= good / 50, score::toString);
    assertTrue(count(Fate.GOOD_ROLLED_BACK) <= good / 2_000, score::toString);
    assertNoWrongVerdict();
  }

  @Test
  @Tag("release")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void startupValuesEndOnAllProcessesOrOnNone() {
    simulate((SEEDS + 1) / 2, TrialSimulation.WAITING_PLAN, TrialSimulation::runOneOfEach);
    assertEquals(0, count(Fate.GOOD_NOT_EVERYWHERE, Fate.BAD_LEFT_RUNNING), score::toString);
    int good = count(Fate.STARTUP_PUBLISHED, Fate.STARTUP_STOPPED, Fate.STARTUP_ALERTED);
    assertTrue(count(Fate.STARTUP_STOPPED, Fate.STARTUP_ALERTED) <= good / 10, score::toString);
    assertTrue(count(Fate.GOOD_ROLLED_BACK) <= count(Fate.values()) / 2_000, score::toString);
    assertNoWrongVerdict();
  }

  @Test
  @Tag("release")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void musterRestartsForGoodValuesAndUndoesBadOnes() {
    var commands = new AtomicInteger();
    simulate(
        (SEEDS + 1) / 2,
        TrialSimulation.WAITING_PLAN,
        simulation -> commands.addAndGet(simulation.runWithRestarts()));

    assertEquals(
        0,
        count(Fate.GOOD_NOT_EVERYWHERE, Fate.BAD_LEFT_RUNNING, Fate.GOOD_ROLLED_BACK),
        score::toString);
    int good = count(Fate.STARTUP_PUBLISHED, Fate.STARTUP_STOPPED, Fate.STARTUP_ALERTED);
    assertTrue(
        commands.get() + count(Fate.STARTUP_STOPPED, Fate.STARTUP_ALERTED) <= good / 10,
        score::toString);
    assertNoWrongVerdict();
  }

  /** The fleet also checks for {@link MutualWaits}. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void overridingProcessesAndKilledWorkersCauseNoWrongVerdict() {
    simulate(
        (SEEDS + 2) / 3, TrialSimulation.WAITING_PLAN, TrialSimulation::runWithOverridesAndKills);
    assertEquals(
        0,
        count(Fate.GOOD_NOT_EVERYWHERE, Fate.BAD_LEFT_RUNNING, Fate.GOOD_ROLLED_BACK),
        score::toString);
    assertNoWrongVerdict();
  }

  private void assertNoWrongVerdict() {
    assertEquals(
        0,
        count(Fate.BAD_PASSED, Fate.PASSED_UNUSED, Fate.BAD_KEPT_BY_CANARY, Fate.FIX_WITHDRAWN),
        score::toString);
  }

  /** Without the good changes, a seed takes a fraction of the time. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void badChangesDoNotPassAndFixesStay() {
    simulate(SEEDS, TrialSimulation.PLAN, TrialSimulation::runBadChanges);
    assertNoWrongVerdict();
  }

  @Test
  @Tag("gate")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void badChangesDoNotPassWithTheFirstSeed() {
    simulate(1, TrialSimulation.PLAN, TrialSimulation::runBadChanges);
    assertNoWrongVerdict();
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void requestsAloneHaltAChangeThatFailsAFifthOfThem() {
    simulate(
        SEEDS,
        Fleet.plan("10:2m,100").withChecks(new RolloutChecks(false, null, 1_000)),
        TrialSimulation::runFailingRequests);
    assertTrue(count(Fate.BAD_HALTED) >= 0.95 * count(Fate.values()), score::toString);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void sourcesAloneHaltAChangeWhoseRequestsSucceed() {
    simulate(
        SEEDS,
        Fleet.plan("10:2m,100").withChecks(new RolloutChecks(false, null, 1_000)),
        TrialSimulation::runHiddenFailures);
    assertTrue(count(Fate.BAD_HALTED) >= 0.9 * count(Fate.values()), score::toString);
  }

  @Test
  @Tag("release")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void controlActingOnTheFirstFailureHarmsGoodChanges() {
    RolloutChecks checks = TrialSimulation.PLAN.checks();
    simulate(
        1,
        TrialSimulation.PLAN.withChecks(
            new RolloutChecks(true, checks.metric(), checks.bakeMillis(), false, true, false)),
        TrialSimulation::run);
    assertTrue(count(Fate.GOOD_STOPPED, Fate.GOOD_ROLLED_BACK) > 0, score::toString);
  }
}
