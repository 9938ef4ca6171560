package dev.muster.config.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.controller.Pod.Effect;
import dev.muster.config.controller.Pod.Style;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Commits to 20 applications of 1 to 50 instances, while jobs come and go and applications are
 * redeployed.
 */
class MixedFleetTest {
  private static final long TICK_MILLIS = 10_000;

  /** A rollout that has not ended after so many ticks, or ten minutes, needs a person. */
  private static final int PATIENCE_TICKS = 60;

  private static final List<Integer> SIZES =
      List.of(1, 1, 2, 2, 3, 3, 3, 3, 4, 5, 6, 8, 10, 12, 20, 50);
  private static final List<Style> STYLES = List.of(Style.OWN, Style.READS_ONCE, Style.WATCHER);
  private static final int JOBS = 4;
  private static final RolloutPlan PLAN = Fleet.plan("10:1m,50:1m,100");
  private static final RolloutPlan PUBLISH_UNTRIED =
      PLAN.withChecks(new RolloutChecks(true, null, 0));

  private final Random random = new Random(Long.getLong("muster.seed", 1));
  private final Fleet fleet = new Fleet(TICK_MILLIS);
  private final List<String> applications = new ArrayList<>();

  /** The processes that a deployment has yet to replace. */
  private final Deque<Pod> outdated = new ArrayDeque<>();

  private final List<String> halted = new ArrayList<>();
  private final List<String> stuck = new ArrayList<>();
  private boolean deploymentsKill;

  @BeforeEach
  void deploy() {
    for (int i = 0; i < SIZES.size() + JOBS; i++) {
      applications.add("app" + i);
      boolean isJob = i >= SIZES.size();
      fleet.deploy(
          "app" + i, isJob ? Style.JOB : STYLES.get(i % STYLES.size()), isJob ? 1 : SIZES.get(i));
    }
    fleet.run(TICK_MILLIS);
  }

  @AfterEach
  void close() {
    fleet.close();
  }

  @Test
  void noGoodCommitHaltsAndFewNeedAPerson() {
    commitGoodChanges(100, PUBLISH_UNTRIED);
    assertEquals(List.of(), halted);
    assertTrue(stuck.size() <= 2, stuck::toString);
  }

  @Test
  void controlWaitingForRestartsNeedsPeople() {
    for (int i = 0; i < 3; i++) {
      commit(PLAN, Effect.RESTART, "application.yml");
    }
    assertEquals(List.of(), halted);
    assertTrue(stuck.size() > 2, stuck::toString);
  }

  @Test
  void controlDeploymentsThatKillHaltGoodCommits() {
    deploymentsKill = true;
    for (int i = 0; i < 10 && halted.isEmpty(); i++) {
      commit(PUBLISH_UNTRIED, Effect.GOOD, "application.yml");
    }
    assertFalse(halted.isEmpty());
  }

  @Test
  void controlBadCommitsHalt() {
    List<Effect> effects = List.of(Effect.WRONG_TYPE, Effect.WRONG_PASSWORD, Effect.KILLS);
    effects.forEach(effect -> commit(PUBLISH_UNTRIED, effect, "application.yml"));
    assertEquals(effects.size(), halted.size());
  }

  /** A quarter of the commits change the shared file, and a quarter need a restart. */
  private void commitGoodChanges(int count, RolloutPlan plan) {
    for (int i = 0; i < count; i++) {
      String name =
          random.nextInt(4) == 0
              ? "application"
              : applications.get(random.nextInt(applications.size()));
      commit(plan, random.nextInt(4) == 0 ? Effect.RESTART : Effect.GOOD, name + ".yml");
    }
  }

  private void commit(RolloutPlan plan, Effect effect, String item) {
    fleet.commit(plan, effect, item);
    for (int tick = 0; tick < PATIENCE_TICKS && fleet.outcome().startsWith("running"); tick++) {
      churn(item);
      fleet.run(TICK_MILLIS);
    }
    if (fleet.rollout() != null) {
      (fleet.rollout().first().isHalted() ? halted : stuck).add(item + " " + fleet.outcome());
      fleet.abort();
    }
  }

  /** Starts and ends jobs, and replaces a few processes, often those that the commit affects. */
  private void churn(String item) {
    for (Pod pod : List.copyOf(fleet.pods)) {
      if (pod.style == Style.JOB && random.nextInt(3) == 0) {
        fleet.stop(pod);
      }
    }
    if (random.nextInt(4) == 0) {
      fleet.deploy(applications.get(SIZES.size() + random.nextInt(JOBS)), Style.JOB, 1);
    }
    if (outdated.isEmpty() && random.nextInt(8) == 0) {
      String other = applications.get(random.nextInt(SIZES.size()));
      List<Pod> pods =
          fleet.pods.stream()
              .filter(pod -> pod.style != Style.JOB)
              .filter(pod -> pod.application.equals(other) || item.equals(pod.application + ".yml"))
              .collect(Collectors.toCollection(ArrayList::new));
      Collections.shuffle(pods, random);
      outdated.addAll(random.nextBoolean() ? pods : pods.subList(0, Math.min(2, pods.size())));
    }
    for (int i = 0; i < 2 && !outdated.isEmpty(); i++) {
      Pod pod = outdated.remove();
      if (deploymentsKill) {
        fleet.kill(pod);
        fleet.deploy(pod.application, pod.style, 1);
      } else {
        fleet.redeploy(pod);
      }
    }
  }
}
