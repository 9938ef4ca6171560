package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.Releases;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.discovery.instance.Health;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import dev.muster.supervision.controller.signal.MetricSource;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What halts a canary, what it waits for, and what lets it pass. */
class CanaryEvidenceTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60_000;
  private static final RolloutPlan PLAN = Fleet.plan("10:2m,50:2m,100");
  private static final String RESTART =
      "running: Restart one process of cart (prod) to try the change.";

  private final Fleet fleet = new Fleet(2 * SECOND);

  @AfterEach
  void close() {
    fleet.close();
  }

  private void assertOutcome(String start) {
    assertTrue(fleet.outcome().startsWith(start), fleet.outcome());
  }

  private void assertHalted(String cause) {
    assertOutcome("halted: ");
    assertTrue(fleet.outcome().contains(cause), fleet.outcome());
  }

  private List<String> untried(long request) {
    State state = fleet.store.local();
    return RolloutNotes.untried(
        state, Fleet.NS, ChangeRequest.find(state, Fleet.NS, request).publishedRevision());
  }

  @ParameterizedTest
  @CsvSource({"1,10,1", "2,99,1", "3,10,1", "3,50,1", "3,99,2", "10,25,2", "50,10,5"})
  void aStepSelectsItsShareOfEachApplication(int instances, int percent, int canaries) {
    List<String> names = List.of("cart", "pay", "tea", "till");
    names.forEach(name -> fleet.deploy(name, Style.OWN, instances));
    fleet.author.commit(Fleet.plan(percent + ":1h,100"), Effect.GOOD, "application.yml");
    fleet.run(10 * SECOND);
    for (String name : names) {
      assertEquals(
          canaries, fleet.canaries().stream().filter(pod -> pod.application.equals(name)).count());
    }
  }

  @Test
  void aWiderStepKeepsTheCanariesAndOneThatLeavesIsReplaced() {
    fleet.deploy("cart", Style.WATCHER, 10);
    long request = fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    fleet.run(10 * SECOND);
    fleet.stop(fleet.canaries().get(0));
    fleet.run(10 * SECOND);
    List<Pod> first = fleet.canaries();
    assertEquals(1, first.size());
    fleet.run(2 * MINUTE);
    assertEquals(4, fleet.canaries().size());
    assertTrue(fleet.canaries().containsAll(first));
    fleet.run(2 * MINUTE);
    assertOutcome("published");
    assertEquals(
        ChangeRequest.Outcome.PROMOTED,
        ChangeRequest.find(fleet.store.local(), Fleet.NS, request).outcome());
  }

  @Test
  void theSelectorLimitsTheShareAndWhatIsWaitedFor() {
    fleet.deploy("cart", Style.OWN, 5);
    fleet.deploy("pay", Style.READS_ONCE, 2);
    Pod inZone = fleet.start("cart", "prod", Style.OWN, Map.of("zone", "a"));
    long request =
        fleet.author.commit(
            RolloutPlan.of(PLAN.steps(), Selector.parse("zone=a"), 0),
            Effect.GOOD,
            "application.yml");
    fleet.run(5 * MINUTE);
    assertEquals(Set.of(inZone), fleet.exposed);
    assertEquals(List.of("pay"), untried(request));
  }

  @ParameterizedTest
  @CsvSource({
    "OWN, WRONG_TYPE, not a number",
    "OWN, WRONG_PASSWORD, was unhealthy both times",
    "WATCHER, WRONG_PASSWORD, was unhealthy both times",
    "OWN, KILLS, died",
    "WATCHER, KILLS, died"
  })
  void aBadValueReachesOneProcess(Style style, Effect effect, String cause) {
    fleet.deploy("cart", style, 3);
    fleet.author.commit(PLAN, effect, "cart.yml");
    fleet.run(effect == Effect.KILLS ? 11 * MINUTE : MINUTE); // Nothing restarts a dead process.

    assertHalted(cause);
    assertEquals(1, fleet.exposed.size());
  }

  @Test
  void aPausedRolloutAndAFixedPercentageHaltToo() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(PLAN, Effect.WRONG_PASSWORD, "cart.yml");
    fleet.run(4 * SECOND);
    fleet.author.update(plan -> plan.withStatus(RolloutStatus.PAUSED, ""));
    fleet.run(MINUTE);
    assertHalted("unhealthy");

    fleet.author.abort();
    fleet.run(10 * SECOND);
    fleet.author.commit(
        RolloutPlan.NONE.withAudience(PLAN.audience().withPercent(100)),
        Effect.WRONG_PASSWORD,
        "cart.yml");
    fleet.run(3 * MINUTE); // No process is left as a control.
    assertHalted("unhealthy");
  }

  @Test
  void aCanaryThatRecoversOnlyHoldsTheStep() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    fleet.run(2 * MINUTE);
    fleet.instances.setHealth(fleet.canaries().get(0), Health.CRITICAL);
    fleet.run(8 * SECOND);
    assertOutcome("running: 10%");
    fleet.instances.setHealth(fleet.canaries().get(0), Health.PASSING);
    fleet.run(10 * SECOND);
    assertOutcome("running: 50%");
  }

  @Test
  void otherProcessesAndToleratedFailuresDoNotHalt() {
    fleet.deploy("cart", Style.OWN, 10);
    fleet.author.commit(RolloutPlan.of(PLAN.steps(), Selector.all(), 1), Effect.GOOD, "cart.yml");
    fleet.run(10 * SECOND);
    fleet.kill(fleet.pods.stream().filter(pod -> !pod.hasCanary).findFirst().orElseThrow());
    fleet.kill(fleet.canaries().get(0));
    fleet.run(5 * MINUTE);
    assertOutcome("published");
  }

  @Test
  void aCanaryThatFailsBeforeItsDeliveryIsRecordedIsNotReplaced() {
    Pod canary = failBeforeTheDeliveryIsRecorded(Effect.WRONG_PASSWORD, 6 * SECOND);
    fleet.run(5 * MINUTE);
    assertOutcome("halted");
    assertEquals(Set.of(canary), fleet.exposed);
  }

  @Test
  void aCanaryThatFailsWithoutEverFetchingTheChangeIsReplaced() {
    failBeforeTheDeliveryIsRecorded(Effect.GOOD, 60 * MINUTE);
    fleet.run(5 * MINUTE);
    assertOutcome("published");
  }

  private Pod failBeforeTheDeliveryIsRecorded(Effect effect, long delayMillis) {
    List<Pod> pods = fleet.deploy("cart", Style.WATCHER, 3);
    fleet.run(MINUTE);
    pods.forEach(pod -> fleet.delayLoading(pod, 4 * SECOND));
    fleet.author.commit(PLAN, effect, "cart.yml");
    fleet.run(2 * SECOND);
    String selected = fleet.rollout().first().roster().canaries().firstKey();
    Pod canary = pods.stream().filter(pod -> pod.client().equals(selected)).findAny().orElseThrow();
    fleet.delayLoading(canary, delayMillis);
    fleet.instances.setHealth(canary, Health.CRITICAL);
    return canary;
  }

  @Test
  void instancesThatWereUnhealthyBeforeDoNotStopTheirFix() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.publish("cart.yml", Effect.WRONG_PASSWORD);
    fleet.run(MINUTE);
    fleet.author.commit(PLAN, Effect.WRONG_PASSWORD, "cart.yml"); // The fix has no effect so far.
    fleet.run(5 * MINUTE);
    assertOutcome("running: No canary of cart (prod) is known to be healthy");

    fleet.author.abort();
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    fleet.run(5 * MINUTE);
    assertOutcome("published");
  }

  @ParameterizedTest
  @CsvSource({"READS_ONCE, CRASH_AT_START", "READS_ONCE, WRONG_TYPE"})
  @Tag("extended")
  void aStartThatFailsForAnotherCauseHaltsToo(Style style, Effect effect) {
    aFailedStartHaltsAndTheOtherNewProcessesStart(style, effect);
  }

  @ParameterizedTest
  @CsvSource({"OWN, CRASH_AT_START", "READS_ONCE, WRONG_PASSWORD"})
  void aFailedStartHaltsAndTheOtherNewProcessesStart(Style style, Effect effect) {
    fleet.deploy("cart", style, 3);
    fleet.author.commit(PLAN, effect, "cart.yml");
    fleet.run(30 * MINUTE);
    assertOutcome(RESTART);
    List<Pod> started = fleet.deploy("cart", style, 10);
    fleet.run(3 * MINUTE);
    assertEquals(Set.of(started.get(0)), fleet.exposed);
    assertHalted(effect == Effect.WRONG_PASSWORD ? "turned unhealthy" : "could not start");
  }

  @ParameterizedTest
  @CsvSource({"OWN, 3", "OWN, 1", "READS_ONCE, 3", "READS_ONCE, 1"})
  void waitingEndsByItselfAfterARestart(Style style, int instances) {
    Pod pod = fleet.deploy("cart", style, instances).get(0);
    long request = fleet.author.commit(PLAN, Effect.RESTART, "cart.yml");
    fleet.run(10 * MINUTE);
    assertOutcome(RESTART);
    fleet.stop(pod);
    fleet.run(40 * SECOND);
    assertOutcome(RESTART);
    fleet.start(pod);
    fleet.run(10 * SECOND);
    assertOutcome("running: 10%");
    assertEquals(List.of(pod), fleet.canaries());
    fleet.run(5 * MINUTE);
    assertOutcome("published");
    assertEquals(List.of(), untried(request));
    assertEquals(
        List.of(
            "rollout.waiting The rollout of cart.yml waits at 10%: " + RESTART.split(": ", 2)[1]),
        fleet.events());
  }

  @Test
  void aProcessThatAwaitsAnEarlierRestartIsTheLastChoice() {
    fleet.deploy("cart", Style.OWN, 9);
    fleet.author.publish("cart.yml", Effect.RESTART);
    fleet.run(10 * SECOND);
    Pod restarted = fleet.redeploy(fleet.pods.get(0));
    fleet.run(10 * SECOND);
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    fleet.run(10 * SECOND);
    assertEquals(List.of(restarted), fleet.canaries());
  }

  @Test
  void theMetricAlsoCoversCanariesThatUseOnlyAPartOfTheChange() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(withMetric(), Effect.RESTART, "cart.yml");
    fleet.prometheus =
        (namespace, url, query) ->
            CompletableFuture.completedFuture(OptionalDouble.of(fleet.canaries().size()));
    fleet.run(11 * MINUTE);

    assertHalted("The metric");
  }

  @Test
  void untriedApplicationsAndJobsAreListed() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.deploy("pay", Style.READS_ONCE, 3);
    fleet.stop(fleet.deploy("nightly", Style.JOB, 1).get(0));
    fleet.run(20 * MINUTE);
    long request =
        fleet.author.commit(
            PLAN.withChecks(new RolloutChecks(true, null, 0)), Effect.GOOD, "application.yml");
    fleet.run(5 * MINUTE);
    assertOutcome("published");
    assertEquals(List.of("nightly", "pay"), untried(request));
  }

  @Test
  void noApplicationOrProfileVouchesForAnother() {
    fleet.deploy("pay", Style.OWN, 3);
    fleet.deploy("cart", Style.READS_ONCE, 2);
    fleet.author.commit(PLAN, Effect.GOOD, "application.yml");
    fleet.run(10 * SECOND);
    fleet.start("cart", "dev", Style.OWN, Map.of());
    fleet.run(10 * MINUTE);
    assertOutcome(RESTART);
  }

  @Test
  void anAdditionAndADeletionAreTriedByTheirReaders() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.start("cart", "dev", Style.READS_ONCE, Map.of());
    for (Effect effect : Arrays.asList(Effect.GOOD, null)) {
      long request = fleet.author.commit(PLAN, effect, "cart-prod.yml");
      fleet.run(5 * MINUTE);
      assertOutcome("published");
      assertEquals(1, fleet.exposed.size());
      assertEquals(List.of(), untried(request));
    }
  }

  @Test
  void theSuspectsAreTheItemsOfTheFailingApplication() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.deploy("pay", Style.READS_ONCE, 3);
    fleet.author.commit(PLAN, Effect.WRONG_PASSWORD, "cart.yml", "pay.yml");
    fleet.run(MINUTE);
    assertEquals(List.of("cart.yml"), fleet.rollout().suspects());
    fleet.author.update(plan -> plan.withStatus(RolloutStatus.RUNNING, ""));
    fleet.author.update(plan -> plan.withStatus(RolloutStatus.HALTED, ""));
    assertEquals(List.of("cart.yml", "pay.yml"), fleet.rollout().suspects());
  }

  @ParameterizedTest
  @CsvSource({"3, false, 2", "10, false, 5", "10, true, 5"})
  void canariesThatKeepExitingHalt(int instances, boolean isRestarted, int exitsMax) {
    fleet.deploy("cart", Style.OWN, instances);
    fleet.author.commit(
        Fleet.plan(instances == 3 ? "10:2m,100" : "50:2m,100"), Effect.EXITS, "cart.yml");
    for (int i = 0; i < 110; i++) {
      fleet.run(6 * SECOND);
      List<Pod> exited = fleet.stopExiting();
      fleet.deploy("cart", Style.OWN, isRestarted ? exited.size() : 0);
    }
    assertHalted("exited");
    assertTrue(fleet.pods.size() >= instances - exitsMax, fleet.pods.size() + " are left");
  }

  @Test
  void unregisteredCanariesThatKeepDyingHalt() {
    fleet.deploy("cart", Style.JOB, 3);
    fleet.author.commit(Fleet.plan("10:5m,100"), Effect.EXITS, "cart.yml");
    for (int i = 0; i < 110; i++) {
      fleet.run(6 * SECOND);
      fleet.deploy("cart", Style.JOB, fleet.stopExiting().size());
    }
    assertHalted("exited");
  }

  @ParameterizedTest
  @CsvSource({"7, halted", "8, published"})
  void aCanaryThatOverridesTheChangeDoesNotPassItForOthers(int overriding, String outcome) {
    fleet.deploy("cart", Style.OWN, 8).subList(0, overriding).forEach(pod -> pod.overrides = true);
    fleet.author.commit(Fleet.plan("10:2m,100"), Effect.WRONG_TYPE, "cart.yml");
    fleet.run(3 * MINUTE);
    assertOutcome(outcome);
  }

  /** No process can report, and no trial of this leader has seen one register. */
  @Test
  void watchersThatCannotStartAreNotTakenForWorkers() {
    List<Pod> pods = fleet.deploy("cart", Style.WATCHER, 2);
    fleet.run(10 * SECOND);
    pods.forEach(fleet::stop);
    pods.forEach(pod -> pod.isBadBuild = true);
    fleet.run(10 * SECOND);
    fleet.electLeader();
    fleet.author.commit(Fleet.plan("10:2m,100"), Effect.GOOD, "cart.yml");
    for (int i = 0; i < 20; i++) {
      pods.forEach(fleet::start);
      fleet.run(30 * SECOND);
    }
    long revision = Releases.latest(fleet.store.local(), Fleet.NS, "cart.yml").revision();
    assertEquals(
        List.of("cart"),
        List.copyOf(RolloutNotes.untried(fleet.store.local(), Fleet.NS, revision)),
        fleet::outcome);
  }

  @Test
  void redeployingTheCanariesIsNoFailure() {
    fleet.deploy("cart", Style.OWN, 4);
    fleet.author.commit(Fleet.plan("50:2m,100"), Effect.GOOD, "cart.yml");
    fleet.run(10 * SECOND);
    assertEquals(2, fleet.canaries().size());
    fleet.canaries().forEach(fleet::redeploy);
    fleet.run(3 * MINUTE);
    assertOutcome("published");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void timeWithoutAQuorumDoesNotCount(boolean changesLeader) {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(Fleet.plan("10:2m,100"), Effect.GOOD, "cart.yml");
    fleet.run(10 * SECOND);
    fleet.runWithoutQuorum(10 * MINUTE);
    if (changesLeader) {
      fleet.electLeader();
    }
    fleet.run(30 * SECOND); // Only now does the lease of a canary that has died expire.
    assertOutcome("running");
    assertEquals(10, fleet.rollout().plan().audience().percent());
    fleet.kill(fleet.canaries().get(0));
    fleet.run(11 * MINUTE);
    assertHalted("died");
  }

  @Test
  void aFreezeIsWaitedForUnlessTheRolloutIsForced() {
    fleet.deploy("cart", Style.OWN, 3);
    var freeze =
        new ChangeRule.Update(null, List.of(new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale")));
    var thaw = new ChangeRule.Update(null, List.of());
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    fleet.author.configure(freeze, null);
    fleet.run(5 * MINUTE);
    assertOutcome("running: Namespace 'shop' is frozen");
    fleet.author.configure(thaw, null);
    fleet.run(3 * MINUTE);
    assertOutcome("published");

    fleet.author.commit(PLAN.withForced(), Effect.GOOD, "cart.yml");
    fleet.author.configure(freeze, null);
    fleet.run(5 * MINUTE);
    assertOutcome("published");
  }

  private static RolloutPlan withMetric() {
    var check =
        MetricCheck.parse(
            "http://prometheus", "rate(errors{instance=~\"{{instances}}\"}[{{window}}])", 0.01);
    return PLAN.withChecks(new RolloutChecks(true, check, 0));
  }

  @Test
  void aMetricHaltsABadValueAndPassesItsCorrection() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(withMetric(), Effect.ERRORS, "cart.yml");
    fleet.run(2 * MINUTE);
    assertOutcome("halted: cart (prod): The metric is 1 for pod-");
    String address = fleet.exposed.iterator().next().address.replace(".", "\\\\.");
    assertEquals(
        3,
        Collections.frequency(
            fleet.queries, "rate(errors{instance=~\"(?:" + address + ":80)\"}[30s])"));
    fleet.author.abort();
    fleet.author.commit(withMetric(), Effect.GOOD, "cart.yml");
    fleet.run(5 * MINUTE);
    assertOutcome("published");
  }

  @Test
  void aMetricWithoutDataOrWithAnErrorNeverPasses() {
    MetricSource working = fleet.prometheus;
    fleet.deploy("cart", Style.OWN, 3);
    fleet.author.commit(
        PLAN.withChecks(new RolloutChecks(false, withMetric().checks().metric(), 0)),
        Effect.GOOD,
        "cart.yml");
    fleet.run(MINUTE); // An early result does not cover the step.
    fleet.prometheus =
        (namespace, url, query) -> CompletableFuture.completedFuture(OptionalDouble.empty());
    fleet.run(10 * MINUTE);
    assertOutcome("running: The metric query for cart (prod) returns no data.");
    fleet.prometheus =
        (namespace, url, query) -> CompletableFuture.failedFuture(new IOException("refused"));
    fleet.run(MINUTE);
    assertOutcome("running: The metric query for cart (prod) fails: refused.");
    fleet.prometheus = working;
    fleet.run(3 * MINUTE);
    assertOutcome("published");
  }

  /** Starts a rollout that selects by a hash, as one does that has got its steps later. */
  private static void commitUncounted(Fleet fleet, String steps, Effect effect) {
    fleet.author.commit(Fleet.plan(steps), effect, "cart.yml");
    var rollout = fleet.rollout();
    var attributes = rollout.first().node().attributes().minus("counted");
    fleet.submit(new Change.SetAttributes(rollout.path(), attributes));
  }

  @Test
  void aRolloutThatSelectsByHashKeepsItsClients() {
    try (var own = new Fleet(2 * SECOND)) {
      own.deploy("cart", Style.OWN, 20);
      commitUncounted(own, "30:2m,60:10m,100", Effect.GOOD);
      own.run(3 * MINUTE);
      assertEquals("running: 60%", own.outcome());
      long seed = own.rollout().first().seed();
      List<Pod> byHash =
          own.pods.stream().filter(pod -> Audience.bucket(pod.client(), seed) < 60).toList();
      assertEquals(byHash, own.canaries());

      own.electLeader();
      own.run(5 * MINUTE);
      assertEquals(byHash, own.canaries());
      own.run(6 * MINUTE);
      assertEquals("published", own.outcome());
    }
  }

  @Test
  void aRolloutThatSelectsByHashFindsAMissingCanary() {
    try (var own = new Fleet(2 * SECOND)) {
      own.deploy("cart", Style.OWN, 2);
      commitUncounted(own, "1:1m,100", Effect.WRONG_TYPE);
      own.run(30 * SECOND);
      assertEquals(List.of(), own.canaries());
      own.run(2 * MINUTE);
      assertTrue(own.outcome().startsWith("halted"), own.outcome());
    }
  }
}
