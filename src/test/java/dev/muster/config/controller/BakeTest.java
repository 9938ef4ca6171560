package dev.muster.config.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.ItemWriter;
import dev.muster.config.controller.Pod.Effect;
import dev.muster.config.controller.Pod.Style;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.discovery.instance.Health;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Published changes are rolled back if they fail within their bake time. */
class BakeTest {
  private static final long MINUTE = 60_000;
  private static final RolloutChecks BAKE =
      new RolloutChecks(
          true,
          MetricCheck.parse("http://prometheus", "errors{instance=~\"{{instances}}\"}", 0.01),
          10 * MINUTE);

  private final Fleet fleet = new Fleet(5_000);

  @AfterEach
  void close() {
    fleet.close();
  }

  private void bakeDirectWrites(Style style) {
    fleet.deploy("cart", style, 3);
    fleet.run(MINUTE);
    fleet.configure(ChangeRule.Update.NONE, RolloutPlan.NONE.withChecks(BAKE));
  }

  private Release latest() {
    return Releases.latest(fleet.store.local(), Fleet.NS, "cart.yml");
  }

  @ParameterizedTest
  @CsvSource({
    "OWN, WRONG_TYPE",
    "OWN, WRONG_PASSWORD",
    "WATCHER, KILLS",
    "WATCHER, ERRORS",
    "OWN, CRASH_AT_START",
    "READS_ONCE, CRASH_AT_START"
  })
  void aBadWriteIsRolledBackOnce(Style style, Effect effect) {
    bakeDirectWrites(style);
    fleet.publish("cart.yml", effect);
    fleet.deploy("cart", style, 1);
    fleet.run(6 * MINUTE);
    assertEquals(1, latest().origin());
    fleet.pods.forEach(pod -> fleet.setHealth(pod, Health.CRITICAL));
    fleet.electLeader();
    fleet.run(5 * MINUTE);
    assertEquals(3, latest().number(), "the rollback stays");
    assertEquals(1, fleet.rollbacks.completed());
    assertOnlyEvent("rollout.rolled_back");
  }

  @Test
  void aGoodWriteSurvivesADeploymentAndALateFailure() {
    bakeDirectWrites(Style.OWN);
    fleet.publish("cart.yml", Effect.GOOD);
    for (Pod pod : List.copyOf(fleet.pods)) {
      fleet.run(10_000);
      fleet.redeploy(pod);
    }
    fleet.run(10 * MINUTE);
    fleet.kill(fleet.pods.get(0));
    fleet.run(MINUTE);
    assertFalse(latest().isRollback());
  }

  @ParameterizedTest
  @EnumSource(names = {"WRONG_PASSWORD", "KILLS", "ERRORS"})
  void aFailedCanaryLeavesAnEarlierChangeAlone(Effect effect) {
    bakeDirectWrites(Style.OWN);
    fleet.publish("application.yml", Effect.GOOD);
    fleet.run(20_000);
    fleet.commit(Fleet.plan("10:2m,100").withChecks(BAKE), effect, "cart.yml");
    fleet.run(11 * MINUTE);

    assertTrue(fleet.outcome().startsWith("halted"), fleet.outcome());
    assertEquals(0, fleet.rollbacks.completed());
  }

  @ParameterizedTest
  @EnumSource(names = {"WRONG_PASSWORD", "KILLS", "ERRORS"})
  void aBadWriteLeavesAnEarlierChangeAlone(Effect effect) {
    bakeDirectWrites(Style.OWN);
    fleet.publish("application.yml", Effect.GOOD);
    fleet.run(5_000);
    fleet.publish("cart.yml", effect);
    fleet.run(11 * MINUTE);

    assertTrue(latest().isRollback());
    assertEquals(1, fleet.rollbacks.completed());
  }

  @Test
  void aWriteThatCuresNothingIsRolledBackWithTheBadOne() {
    bakeDirectWrites(Style.OWN);
    fleet.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(5_000);
    fleet.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(2 * MINUTE);

    assertEquals(1, latest().origin());
    assertEquals(2, fleet.rollbacks.completed());
  }

  @Test
  void aQuickFixIsNotRolledBack() {
    bakeDirectWrites(Style.OWN);
    fleet.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(5_000);
    fleet.publish("cart.yml", Effect.GOOD);
    fleet.run(11 * MINUTE);

    assertEquals(List.of(), fleet.events());
  }

  @Test
  void anEarlierChangeIsRolledBackIfWithdrawingTheLaterOneDoesNotHelp() {
    bakeDirectWrites(Style.OWN);
    fleet.publish("application.yml", Effect.GOOD);
    fleet.run(5_000);
    fleet.publish("cart.yml", Effect.GOOD);
    for (int i = 0; i < 24; i++) {
      fleet.run(5_000);
      fleet.pods.forEach(pod -> fleet.setHealth(pod, Health.CRITICAL));
    }

    assertTrue(latest().isRollback());
    assertEquals(2, fleet.rollbacks.completed());
  }

  @Test
  void withoutTheSettingNothingIsRolledBack() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(MINUTE);
    fleet.configure(ChangeRule.Update.NONE, RolloutPlan.NONE.withChecks(BAKE));
    fleet.electLeader();
    fleet.run(MINUTE);
    assertFalse(latest().isRollback());
  }

  @Test
  void aPromotionBakesUnderANewLeaderDespiteApprovalsAndAFreeze() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.commit(Fleet.plan("10:1m,100").withChecks(BAKE), Effect.GOOD, "cart.yml");
    fleet.run(2 * MINUTE);
    assertEquals("published", fleet.outcome());
    fleet.configure(
        new ChangeRule.Update(2, List.of(new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale"))),
        null);
    fleet.electLeader();
    fleet.setHealth(fleet.pods.get(0), Health.CRITICAL);
    fleet.run(MINUTE);
    assertTrue(latest().isRollback());
    assertTrue(latest().publication().message().contains("turned unhealthy"));
  }

  @Test
  void aRollbackThatIsRefusedIsReported() {
    bakeDirectWrites(Style.OWN);
    fleet.publish("cart.yml", Effect.WRONG_PASSWORD);
    new ItemWriter(fleet.store).purgeHistory(Fleet.NS, "cart.yml", Fleet.NONE).join();
    fleet.run(2 * MINUTE);
    assertFalse(latest().isRollback());
    assertEquals(1, fleet.rollbacks.refused());
    assertOnlyEvent("rollout.rollback_failed");
  }

  @Test
  void aMetricThatNeverHasDataIsReported() {
    bakeDirectWrites(Style.OWN);
    fleet.prometheus = (url, query) -> CompletableFuture.completedFuture(OptionalDouble.empty());
    fleet.publish("cart.yml", Effect.GOOD);
    fleet.run(11 * MINUTE);
    assertFalse(latest().isRollback());
    assertOnlyEvent("rollout.unverified");
  }

  private void assertOnlyEvent(String type) {
    assertEquals(
        List.of(type), fleet.events().stream().map(event -> event.split(" ", 2)[0]).toList());
  }
}
