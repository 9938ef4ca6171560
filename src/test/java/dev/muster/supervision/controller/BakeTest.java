package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.discovery.instance.Health;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.io.IOException;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Published changes are rolled back if they fail within their bake time. */
@Tag("gate")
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
    fleet.author.configure(ChangeRule.Update.NONE, RolloutPlan.NONE.withChecks(BAKE));
  }

  private void runWithStarts(Style style, int minutes) {
    for (int i = 0; i < minutes; i++) {
      fleet.run(MINUTE);
      fleet.deploy("cart", style, 1);
    }
  }

  private void outage(List<Pod> pods, long millis) {
    pods.forEach(pod -> fleet.setUnready(pod, true));
    fleet.run(millis);
    pods.forEach(pod -> fleet.setUnready(pod, false));
  }

  private void assertStays() {
    fleet.run(11 * MINUTE);
    assertEquals(List.of(), fleet.events());
    assertEquals(Bake.Outcome.PASSED, fleet.bake("cart.yml").outcome());
    assertEquals(List.of(), fleet.canaries());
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
    fleet.author.publish("cart.yml", effect);
    runWithStarts(style, 15);
    assertEquals(1, latest().origin());
    assertEquals(Bake.Outcome.ROLLED_BACK, fleet.bake("cart.yml").outcome());
    fleet.pods.forEach(pod -> fleet.instances.setHealth(pod, Health.CRITICAL));
    fleet.electLeader();
    fleet.run(5 * MINUTE);
    assertEquals(3, latest().number(), "the rollback stays");
    assertEquals(1, fleet.rollbacks.completed());
    assertOnlyEvent("rollout.rolled_back");
  }

  @Test
  void aBakeTimeThatNoLeaderWatchedIsUnverified() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.runWithoutLeader(20 * MINUTE);
    fleet.run(MINUTE);
    fleet.electLeader();
    fleet.run(Bake.OVERTIME_MILLIS);
    assertEquals(Bake.Outcome.UNVERIFIED, fleet.bake("cart.yml").outcome());
    assertFalse(latest().isRollback());
    assertOnlyEvent("rollout.unverified");
  }

  @Test
  void aNewLeaderDoesNotReportABakeTimeThatHasPassed() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.GOOD);
    assertStays();
    for (int minute = 0; minute < 20; minute++) {
      fleet.electLeader();
      fleet.run(MINUTE);
    }
    assertEquals(List.of(), fleet.events());
  }

  @Test
  void aGoodWriteSurvivesADeploymentAndALateFailure() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.GOOD);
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
    fleet.author.publish("application.yml", Effect.GOOD);
    fleet.run(20_000);
    fleet.author.commit(Fleet.plan("10:2m,100").withChecks(BAKE), effect, "cart.yml");
    fleet.run(12 * MINUTE);

    assertTrue(fleet.outcome().startsWith("halted"), fleet.outcome());
    assertEquals(0, fleet.rollbacks.completed());
  }

  @ParameterizedTest
  @EnumSource(names = {"WRONG_PASSWORD", "KILLS", "ERRORS"})
  void aBadWriteLeavesAnEarlierChangeAlone(Effect effect) {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("application.yml", Effect.GOOD);
    fleet.run(5_000);
    fleet.author.publish("cart.yml", effect);
    runWithStarts(Style.OWN, 11);

    assertTrue(latest().isRollback());
    assertEquals(1, fleet.rollbacks.completed());
  }

  @Test
  void aLaterWriteEndsARetestAndStays() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(20_000);
    assertEquals(1, fleet.canaries().size());

    long revision = fleet.author.publish("cart.yml", Effect.GOOD);
    assertEquals(Set.of(), Withdrawals.items(fleet.store.local(), Fleet.NS));
    assertStays();
    assertEquals(revision, latest().revision());
  }

  @Test
  void aFailureIsTriedAgainstTheNewestChangeWhenItBegan() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(5_000);
    fleet.author.publish("application.yml", Effect.GOOD);
    fleet.run(11 * MINUTE);
    assertTrue(latest().isRollback());
    assertEquals(1, fleet.rollbacks.completed());
  }

  @Test
  void newLeadersGoOnWithARetestAndExplainIt() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.WRONG_PASSWORD);
    for (int i = 0; i < 4; i++) {
      fleet.run(25_000);
      fleet.electLeader();
    }
    assertEquals(
        "cart (prod): pod-10.0.0.1 was unhealthy both times that it had this change, and healthy without it."
            + " Its check said: \"db is down\".",
        fleet.bake("cart.yml").why().text(each -> each.kind() != ReasonKind.SEE_LOG));
  }

  @Test
  void anUnreadyPodAnAutoscalerAndABadBuildAreNoFailure() {
    fleet.deploy("cart", Style.OWN, 9);
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.run(10_000);
    outage(List.of(fleet.pods.get(0)), 20_000);
    List.copyOf(fleet.pods.subList(0, 3)).forEach(fleet::stop);
    Pod broken = fleet.create("cart", Style.OWN);
    broken.isBadBuild = true;
    fleet.start(broken);
    assertStays();
    assertEquals(Set.of(), fleet.exposed);
  }

  @ParameterizedTest
  @ValueSource(longs = {18_000, 85_000})
  void anOutageAfterThreeWritesUndoesNone(long millis) {
    bakeDirectWrites(Style.OWN);
    for (String item : List.of("application.yml", "cart-prod.yml", "cart.yml")) {
      fleet.author.publish(item, Effect.GOOD);
      fleet.run(10_000);
    }
    outage(fleet.pods, millis);
    assertStays();
    assertEquals(1, fleet.exposed.size());
  }

  @Test
  void aRotatedPasswordStaysIfTheDatabaseGetsItSoonAfter() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.GOOD);
    for (int seconds = 0; seconds < 120; seconds++) {
      fleet.tick(1_000);
      for (Pod pod : fleet.pods) {
        boolean hasOldPassword = pod.hasCanary;
        fleet.setUnready(pod, hasOldPassword == (seconds >= 18));
      }
    }
    assertStays();
  }

  @Test
  void aKillSwitchStaysAlthoughTheIncidentTakesAnotherPod() {
    bakeDirectWrites(Style.OWN);
    fleet.setUnready(fleet.pods.get(0), true);
    fleet.run(MINUTE);
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.run(10_000);
    fleet.setUnready(fleet.pods.get(1), true);
    fleet.run(13 * MINUTE);

    assertEquals(Set.of(), fleet.exposed);
    assertOnlyEvent("rollout.unverified");
  }

  @Test
  void aFirstFileStaysAlthoughAPodCannotStart() {
    fleet.author.configure(ChangeRule.Update.NONE, RolloutPlan.NONE.withChecks(BAKE));
    fleet.author.publish("cart.yml", Effect.GOOD);
    Pod broken = fleet.create("cart", Style.OWN);
    broken.isBadBuild = true;
    fleet.start(broken);
    fleet.run(20 * MINUTE);
    assertEquals(1, latest().number());
  }

  @Test
  void aReaderCausesNoRollback() {
    bakeDirectWrites(Style.WATCHER);
    fleet.start(fleet.create("cart", Style.OWN).asReader());
    fleet.run(10_000);
    fleet.author.publish("cart.yml", Effect.WRONG_TYPE);
    assertStays();
  }

  @Test
  void aQuickFixIsNotRolledBack() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(5_000);
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.run(11 * MINUTE);

    assertEquals(List.of(), fleet.events());
  }

  @Test
  void aFailureThatThePreviousValueDoesNotCureIsReported() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.run(10_000);
    outage(fleet.pods, 13 * MINUTE);

    assertOnlyEvent("rollout.rollback_failed");
    assertEquals(Bake.Outcome.FAILED, fleet.bake("cart.yml").outcome());
    Bake bake = fleet.bake("cart.yml");
    assertEquals(List.of(bake), Bake.failed(fleet.store.local(), bake.namespace(), at -> true));
    assertEquals(List.of(), Bake.failed(fleet.store.local(), bake.namespace(), at -> false));
    assertEquals(List.of(), fleet.canaries());
  }

  @Test
  void withoutTheSettingNothingIsRolledBack() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(MINUTE);
    fleet.author.configure(ChangeRule.Update.NONE, RolloutPlan.NONE.withChecks(BAKE));
    fleet.electLeader();
    fleet.run(MINUTE);
    assertFalse(latest().isRollback());
  }

  @Test
  void aPromotionBakesUnderANewLeaderDespiteApprovalsAndAFreeze() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(Fleet.plan("10:1m,100").withChecks(BAKE), Effect.GOOD, "cart.yml");
    fleet.run(2 * MINUTE);
    assertEquals("published", fleet.outcome());
    fleet.author.configure(
        new ChangeRule.Update(2, List.of(new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale"))),
        null);
    fleet.electLeader();
    for (int i = 0; i < 20; i++) {
      fleet.pods.forEach(pod -> fleet.setUnready(pod, !pod.hasCanary));
      fleet.run(5_000);
    }
    assertTrue(latest().isRollback());
    assertTrue(latest().publication().message().endsWith("and healthy without it."));
  }

  @Test
  void aRollbackThatIsRefusedIsReported() {
    bakeDirectWrites(Style.OWN);
    fleet.author.publish("cart.yml", Effect.WRONG_PASSWORD);
    new DirectChanges(fleet.store).purgeHistory(Fleet.NS, "cart.yml", Fleet.NONE).join();
    fleet.run(2 * MINUTE);
    assertFalse(latest().isRollback());
    assertEquals(1, fleet.rollbacks.refused());
    assertOnlyEvent("rollout.rollback_failed");
  }

  @Test
  void aMetricThatNeverHasDataIsReported() {
    bakeDirectWrites(Style.OWN);
    fleet.prometheus =
        (namespace, url, query) -> CompletableFuture.completedFuture(OptionalDouble.empty());
    fleet.author.publish("cart.yml", Effect.GOOD);
    fleet.run(10 * MINUTE - 10_000);
    fleet.electLeader(); // It has no sample when the time is over.
    fleet.run(MINUTE);
    assertFalse(latest().isRollback());
    assertOnlyEvent("rollout.unverified");
  }

  private void assertOnlyEvent(String type) {
    assertEquals(
        List.of(type), fleet.events().stream().map(event -> event.split(" ", 2)[0]).toList());
  }

  @ParameterizedTest
  @CsvSource({"18,PASSED", "30,UNVERIFIED"})
  void theEndWaitsForPrometheusToReturn(int downMinutes, Bake.Outcome outcome) {
    bakeDirectWrites(Style.OWN);
    var working = fleet.prometheus;
    fleet.author.publish("cart.yml", fleet.author.content(Effect.GOOD));
    fleet.prometheus =
        (namespace, check, query) -> CompletableFuture.failedFuture(new IOException("refused"));
    fleet.run(downMinutes * MINUTE);
    fleet.prometheus = working;
    fleet.run(MINUTE);
    assertEquals(outcome, fleet.bake("cart.yml").outcome());
  }

  @Test
  void aRejectionThatMayBeAnotherChangesStillDoesNotEndQuietly() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.run(MINUTE);
    fleet.author.publish("application.yml", fleet.author.content(Effect.GOOD));
    fleet.author.configure(ChangeRule.Update.NONE, RolloutPlan.NONE.withChecks(BAKE));
    fleet.author.publish("cart.yml", fleet.author.content(Effect.WRONG_TYPE));
    fleet.run(11 * MINUTE);
    assertEquals(Bake.Outcome.UNVERIFIED, fleet.bake("cart.yml").outcome());
  }

  @ParameterizedTest
  @CsvSource({
    "1, 10, true, FAILED",
    "2, 10, true, ROLLED_BACK",
    "1, 0, true, ROLLED_BACK",
    "1, 10, false, ROLLED_BACK"
  })
  void aRollbackForOtherApplicationsNeedsAControl(
      int processes, int others, boolean retests, Bake.Outcome outcome) {
    List<Pod> carts = fleet.deploy("cart", Style.OWN, processes);
    IntStream.range(0, others).forEach(i -> fleet.deploy("app" + i, Style.OWN, 1));
    fleet.run(MINUTE);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(
            new RolloutChecks(true, null, 5 * MINUTE, false, !retests, false)));
    fleet.author.publish("application.yml", Effect.GOOD);
    // For a single process, these are two outages that happen to follow the retest.
    fleet.run(3 * MINUTE, pod -> fleet.setUnready(pod, carts.contains(pod) && !pod.hasCanary));
    fleet.run(5 * MINUTE, pod -> fleet.setUnready(pod, false));

    assertEquals(outcome, fleet.bake("application.yml").outcome());
    assertOnlyEvent(
        outcome == Bake.Outcome.FAILED ? "rollout.rollback_failed" : "rollout.rolled_back");
  }

  @Test
  void aChangeThatFailsEverySingleProcessIsRolledBack() {
    List.of("cart", "pay").forEach(name -> fleet.deploy(name, Style.OWN, 1));
    fleet.run(MINUTE);
    fleet.author.configure(ChangeRule.Update.NONE, RolloutPlan.NONE.withChecks(BAKE));
    fleet.author.publish("application.yml", Effect.WRONG_PASSWORD);
    fleet.run(4 * MINUTE);
    assertOnlyEvent("rollout.rolled_back");
  }

  @ParameterizedTest
  @CsvSource({"JOB, false", "OWN, false", "OWN, true"})
  void aValueThatEachStartRejectsIsRolledBackUnlessTheBuildIsBad(Style style, boolean isBadBuild) {
    fleet.deploy("cart", style, 6);
    fleet.run(MINUTE);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(false, null, 3 * MINUTE)));
    fleet.author.publish("cart.yml", Effect.RESTART);
    for (int i = 0; i < 22; i++) {
      fleet.tick(4_000);
      fleet.tick(4_000);
      Pod pod = fleet.create("cart", style);
      pod.endsAfterRejecting = true;
      pod.isBadBuild = isBadBuild;
      fleet.start(pod);
    }
    assertEquals(!isBadBuild, latest().isRollback(), fleet.bake("cart.yml").roster()::toString);
  }
}
