package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.reason.ReasonKind;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The verdicts, and the requests for restarts, if a change acts only when a process starts. */
@Tag("gate")
class StartupValueTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60_000;
  private static final RolloutPlan PLAN = Fleet.plan("10:2m,100");

  private final Fleet fleet = new Fleet(2 * SECOND);
  private Predicate<Pod> failsRequests = pod -> false;
  private Predicate<Pod> isUnready = pod -> false;

  @AfterEach
  void close() {
    fleet.close();
  }

  private void run(long millis) {
    fleet.run(
        millis,
        pod -> {
          pod.requestsPerSecond = pod.style == Style.READS_ONCE ? 0 : 5;
          pod.serverErrorShare = failsRequests.test(pod) ? 0.3 : 0;
          if (pod.isUp) {
            fleet.setUnready(pod, isUnready.test(pod));
          }
        });
  }

  private void commit(RolloutPlan plan, Effect effect, int processes) {
    fleet.deploy("cart", Style.OWN, processes);
    run(MINUTE);
    fleet.author.commit(plan, effect, "cart.yml");
    run(20 * SECOND);
  }

  private void publishWithBakeTime(Style style) {
    fleet.deploy("cart", style, 3);
    publishWithBakeTime();
  }

  private void publishWithBakeTime() {
    run(MINUTE);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(false, null, 4 * MINUTE)));
    fleet.author.publish("cart.yml", Effect.RESTART);
    run(20 * SECOND);
  }

  private static boolean hasChange(Pod pod) {
    return !pod.startupValues.get("cart.yml").equals(Bytes.EMPTY);
  }

  private Pod restartCanary() {
    return fleet.redeploy(fleet.canaries().get(0));
  }

  private static String name(Pod pod) {
    return "pod-" + pod.address;
  }

  private CanaryProgress.ApplicationProgress progress() {
    return CanaryProgress.of(
            fleet.store.local(), fleet.rollout(), new RegisteredInstances(), fleet::now)
        .applications()
        .get(0);
  }

  private void assertRollout(RolloutStatus status, ReasonKind... kinds) {
    assertNotNull(fleet.rollout(), "published");
    assertEquals(status, fleet.rollout().plan().status(), fleet.outcome());
    assertTrue(fleet.rollout().plan().why().kinds().containsAll(List.of(kinds)), fleet.outcome());
  }

  private void assertBake(Bake.Outcome outcome) {
    Bake bake = fleet.bake("cart.yml");
    assertEquals(outcome, bake.outcome(), bake.why().and(bake.roster().account()).text());
  }

  private void assertProblemNames(List<Pod> pods) {
    String names = pods.stream().map(StartupValueTest::name).collect(Collectors.joining(", "));
    assertEquals(
        pods.isEmpty() ? List.of() : List.of("Restart " + names + "."),
        new ProblemScans(fleet.store)
            .details().stream().filter(each -> each.startsWith("Restart pod")).toList());
  }

  @ParameterizedTest
  @CsvSource({"2, true, false", "3, true, true", "2, false, false", "20, false, true"})
  void oneRestartHaltsABadValueAndOneMoreRemovesIt(
      int processes, boolean isHealthy, boolean changesLeader) {
    commit(PLAN, Effect.RESTART, processes);
    Pod canary = restartCanary();
    run(10 * SECOND);
    failsRequests = pod -> isHealthy && hasChange(pod);
    isUnready = pod -> !isHealthy && hasChange(pod);
    run(20 * SECOND);
    assertEquals(List.of(), progress().restart(), "it may yet recover");
    if (changesLeader) {
      fleet.electLeader();
    }
    run(MINUTE);
    assertRollout(RolloutStatus.HALTED, ReasonKind.PEERS_WELL, ReasonKind.NO_RETEST);
    assertTrue(fleet.events().get(0).contains("Restart " + name(canary)), fleet.events()::toString);
    assertFalse(fleet.outcome().contains("Restart "), "the next restart would make that untrue");
    assertEquals(!isHealthy, fleet.outcome().contains("db is down"));
    assertFalse(fleet.events().toString().contains("db is down"));
    assertEquals(List.of(name(canary)), progress().restart());

    fleet.author.abort();
    assertProblemNames(List.of(canary));
    assertFalse(hasChange(fleet.redeploy(canary)));
    run(MINUTE);
    assertProblemNames(List.of());
  }

  @Test
  void aWorkerThatIsRestartedDuringItsRetestHasNotRecovered() {
    fleet.deploy("cart", Style.JOB, 2);
    failsRequests = StartupValueTest::hasChange;
    commit(PLAN, Effect.RESTART, 0);
    Pod canary = restartCanary();
    run(12 * SECOND);
    assertRollout(RolloutStatus.RUNNING, ReasonKind.NO_LONGER_SERVED);
    fleet.redeploy(canary); // Its end is noticed only after 30 s.
    run(MINUTE);
    assertRollout(RolloutStatus.HALTED, ReasonKind.NO_RETEST);
  }

  @Test
  void aCanaryThatComesUpAfterItsWithdrawalIsNotItsOwnControl() {
    commit(PLAN, Effect.RESTART, 2);
    fleet.stop(fleet.canaries().get(0));
    Pod slow = fleet.create("cart", Style.OWN);
    slow.startupMillis = 150 * SECOND;
    // Like the real clients, it reports only on the latest revision once it has started.
    fleet.start(slow).startup =
        () -> {
          slow.isUp = true;
          slow.meter = new Meter(slow, fleet.now());
        };
    run(140 * SECOND);
    assertRollout(RolloutStatus.RUNNING, ReasonKind.NOT_STARTED);

    run(8 * MINUTE);

    assertEquals("published", fleet.outcome());
  }

  @Test
  void aSingleProcessHaltsOnceItsReplacementIsWell() {
    failsRequests = StartupValueTest::hasChange;
    commit(PLAN, Effect.RESTART, 1);
    Pod canary = restartCanary();
    run(MINUTE);
    assertRollout(RolloutStatus.RUNNING, ReasonKind.RESTART_WITHOUT);
    fleet.redeploy(canary);
    run(30 * SECOND);
    assertRollout(RolloutStatus.HALTED, ReasonKind.REPLACEMENT_WELL, ReasonKind.NO_RETEST);
    assertEquals(List.of(), progress().restart());
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "true, 10", "false, 0", "false, 10", "false, 200"})
  void aFailedStartHaltsOnceItsReplacementIsWell(boolean isReported, int backoffSeconds) {
    commit(PLAN, Effect.CRASH_AT_START, 2);
    fleet.stop(fleet.canaries().get(0));
    Pod broken = fleet.create("cart", Style.OWN);
    broken.reportsFailedStart = isReported;
    fleet.start(broken);
    run(backoffSeconds * SECOND);
    assertRollout(RolloutStatus.RUNNING);
    fleet.deploy("cart", Style.OWN, 1);
    run(10 * SECOND);
    fleet.redeploy(fleet.pods.get(0)); // The rolling restart goes on.
    run(MINUTE);
    assertRollout(RolloutStatus.HALTED, ReasonKind.NOT_STARTED, ReasonKind.NO_RETEST);
    assertEquals(Set.of(broken), fleet.exposed);
  }

  @ParameterizedTest
  @CsvSource({"false, 20", "true, 20", "true, 400"})
  void aBriefFailureOrAnOutageCostsAGoodValueNoFurtherRestart(boolean hitsAll, int seconds) {
    commit(PLAN, Effect.RESTART, 3);
    Pod canary = restartCanary();
    run(20 * SECOND);
    isUnready = pod -> hitsAll || pod == canary;
    run(seconds * SECOND);
    isUnready = pod -> false;
    run(5 * MINUTE);
    assertEquals("published", fleet.outcome());
  }

  @ParameterizedTest
  @CsvSource({"OWN, false", "OWN, true", "READS_ONCE, false", "READS_ONCE, true"})
  void anOutageThatEndsWithItsCanaryCountsOnlyIfItComesBack(Style style, boolean isAtFault) {
    fleet.deploy("cart", style, 3);
    commit(PLAN, Effect.RESTART, 0);
    Pod canary = fleet.redeploy(fleet.pods.get(0));
    run(20 * SECOND);
    isUnready = pod -> true;
    run(20 * SECOND);
    isUnready = pod -> false;
    Pod replacement = fleet.redeploy(canary);
    run(3 * MINUTE);
    assertRollout(RolloutStatus.RUNNING, ReasonKind.RESTART_TO_RETRY);

    fleet.redeploy(replacement);
    run(20 * SECOND);
    isUnready = pod -> isAtFault;
    run(5 * MINUTE);

    assertTrue(fleet.outcome().startsWith(isAtFault ? "halted" : "published"), fleet.outcome());
  }

  @Test
  void restartingAllCanariesIsNoFailureAndTheStatusCountsOnlyThem() {
    commit(Fleet.plan("10:2m,50:2m,100"), Effect.RESTART, 20);
    assertEquals(0, progress().using());
    assertEquals(2, progress().restart().size());
    fleet.canaries().forEach(fleet::stop);
    run(20 * SECOND);
    fleet.deploy("cart", Style.OWN, 2);
    run(3 * MINUTE);
    assertEquals("running: 50%", fleet.outcome());
    assertEquals(
        fleet.pods.stream().filter(StartupValueTest::hasChange).count(), progress().using());
    assertEquals(20, progress().processes());
    assertEquals(Map.of(), fleet.rollout().first().roster().retests());
    run(2 * MINUTE);
    assertEquals("published", fleet.outcome());
  }

  @Test
  void theExitOfAWorkerIsRememberedUntilTheNextStartWithTheChange() {
    fleet.deploy("cart", Style.JOB, 2);
    commit(PLAN, Effect.RESTART, 0);
    for (int i = 0; i < 2; i++) {
      assertRollout(RolloutStatus.RUNNING, ReasonKind.RESTART_TO_TRY);
      Pod canary = fleet.redeploy(fleet.pods.get(0));
      run(MINUTE);
      fleet.redeploy(canary); // Its supervisor replaces it before its end is noticed.
      run(10 * MINUTE);
    }
    assertRollout(RolloutStatus.HALTED, ReasonKind.EXITED);
  }

  @Test
  void scalingDownDoesNotHoldUpAChangeThatNeedNotBeTried() {
    commit(PLAN.withChecks(new RolloutChecks(true, null, 0)), Effect.RESTART, 4);
    fleet.stop(fleet.canaries().get(0));
    fleet.stop(fleet.pods.get(0));
    run(2 * MINUTE);
    assertEquals("published", fleet.outcome());
  }

  @Test
  void theLivePartOfAChangeEndsOnlyOneProcess() {
    commit(PLAN, Effect.RESTART, 5);
    for (int i = 0; i < 20; i++) {
      fleet.canaries().forEach(fleet::stop);
      run(MINUTE);
    }
    assertEquals(4, fleet.pods.size());
    assertRollout(RolloutStatus.RUNNING, ReasonKind.RESTART_TO_TRY);
  }

  @ParameterizedTest
  @EnumSource(names = {"OWN", "READS_ONCE"})
  void aBakeTimeEndsIfNothingRestartsAndANoticeNamesTheProcesses(Style style) {
    publishWithBakeTime(style);
    run(5 * MINUTE);
    assertBake(Bake.Outcome.ENDED);
    assertEquals(List.of(ReasonKind.NOT_RESTARTED), fleet.bake("cart.yml").why().kinds());
    assertEquals(List.of(), fleet.events());
    fleet.redeploy(fleet.pods.get(0));
    run(MINUTE);
    assertProblemNames(fleet.pods.subList(0, 2));
    assertEquals(List.of(), new ProblemScans(fleet.store).next());
  }

  @Test
  void aLateRestartExtendsTheBakeTimeAndCountsAlone() {
    publishWithBakeTime(Style.OWN);
    run(200 * SECOND);
    fleet.redeploy(fleet.pods.get(0));
    run(220 * SECOND);
    assertBake(Bake.Outcome.BAKING);
    run(40 * SECOND);
    assertBake(Bake.Outcome.PASSED);
    assertTrue(fleet.bake("cart.yml").why().has(ReasonKind.USED_BY, "1"));
  }

  @Test
  void aRollbackStillNeedsProofAndOnlyTheRetestedProcessIsNamed() {
    publishWithBakeTime(Style.OWN);
    isUnready = pod -> hasChange(pod) && fleet.now() - pod.readyMillis > 10 * SECOND;
    Pod pod = fleet.redeploy(fleet.pods.get(0));
    for (long millis : List.of(MINUTE, 3 * MINUTE)) {
      run(millis);
      assertBake(Bake.Outcome.BAKING);
      assertProblemNames(List.of(pod));
      pod = fleet.redeploy(pod);
    }
    run(MINUTE);
    assertBake(Bake.Outcome.ROLLED_BACK);
    assertProblemNames(List.of(pod));
  }

  @Test
  void aBuildTimeKeyAsksForNoRestart() {
    fleet.deploy("cart", Style.OWN, 2).forEach(pod -> pod.needsBuild = true);
    commit(PLAN, Effect.RESTART, 0);
    assertRollout(RolloutStatus.RUNNING, ReasonKind.NEEDS_BUILD);
    run(3 * MINUTE);
    assertRollout(RolloutStatus.RUNNING, ReasonKind.NEEDS_BUILD, ReasonKind.PROMOTE_UNTRIED);
    assertEquals(List.of(), progress().restart());
  }

  @Test
  void aPublishedBuildTimeKeyIsAProblemAndPassesNoBakeTime() {
    fleet.deploy("cart", Style.OWN, 3).forEach(pod -> pod.needsBuild = true);
    publishWithBakeTime();
    run(5 * MINUTE);
    assertBake(Bake.Outcome.ENDED);
    String names =
        fleet.pods.stream().map(StartupValueTest::name).collect(Collectors.joining(", "));
    assertEquals(
        List.of("No restart applies them in " + names + "."),
        new ProblemScans(fleet.store).details());
  }

  @Test
  void aJobThatHasEndedHoldsOnlyTheLastStepWhichAPersonMayEnd() {
    fleet.deploy("cart", Style.OWN, 3);
    fleet.stop(fleet.start(fleet.create("nightly", Style.READS_ONCE).asReader()));
    run(MINUTE);
    fleet.author.commit(Fleet.plan("10:2m,50:2m,100"), Effect.GOOD, "application.yml");
    run(10 * MINUTE);
    assertRollout(RolloutStatus.RUNNING, ReasonKind.RESTART_TO_TRY, ReasonKind.PROMOTE_UNTRIED);
    assertTrue(fleet.rollout().plan().waitsBeforePromotion());
  }
}
