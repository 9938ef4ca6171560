package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.service.problem.ProblemScans;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each way of making a change, for applications that Muster restarts, with nobody at the keyboard.
 */
@Tag("extended")
class RestartedChangeTest extends SupervisedFleet {

  @ParameterizedTest
  @CsvSource({
    "2,true,OWN,false",
    "3,true,OWN,false",
    "4,true,OWN,false",
    "2,false,OWN,false",
    "3,false,JOB,false",
    "2,true,JOB,false",
    "3,true,OWN,true",
    "2,false,JOB,true"
  })
  void aGoodChangeRestartsEachProcessOnce(
      int processes, boolean hasCanary, Style style, boolean hasFixedNames) {
    keepsNames = hasFixedNames;
    deploy(style, processes, "cart");

    awaitAll(15, change(hasCanary));

    assertRestarts(processes);
    assertEquals(1, downMax);
    assertNull(fleet.rollout());
    assertFalse(fleet.events().toString().contains("rollout.waiting"), fleet.events()::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStartMayTakeLongerThanAStep(boolean isBad) {
    deploy(2, "cart");
    template = pod -> pod.startupMillis = 150 * SECOND;
    Predicate<Pod> change = commit("cart.yml");
    isUnready = change.and(pod -> isBad || fleet.now() - pod.readyMillis < 90 * SECOND);

    await(15, () -> restarted().size() == 2);
    awaitAll(8, isBad ? change.negate() : change);

    assertRestarts(2);
    assertTrue(fleet.outcome().startsWith(isBad ? "halted" : "published"), describe());
    assertFalse(
        fleet.events().toString().contains("restart one process"), fleet.events()::toString);
  }

  /** Spring Boot's default probe ignores the database, so such a canary gets traffic. */
  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "true,true"})
  void anUnreadyCanaryThatFailsItsRequestsGetsLittleTimeToWarmUp(boolean isBad, boolean hangs) {
    deploy(2, "cart");
    Predicate<Pod> change = commit("cart.yml");
    isUnready = change.and(pod -> isBad || fleet.now() - pod.readyMillis < 10 * SECOND);
    staysInTraffic = any -> true;
    failsRequests = isUnready.and(pod -> !hangs);
    await(3, () -> slots.stream().anyMatch(change.and(pod -> pod.isUp)));
    slots.stream().filter(change).forEach(pod -> pod.latencyMillis = hangs ? 30 * SECOND : 0);

    run(80 * SECOND);
    assertTrue(fleet.pods.stream().noneMatch(isUnready), this::describe);
    awaitAll(10, isBad ? change.negate() : change);

    assertRestarts(2);
    await(5, () -> fleet.outcome().startsWith(isBad ? "halted" : "published"));
  }

  /** With a wrong context path, the process is healthy but its balancer's probe gets a 404. */
  @Test
  void aCanaryWithoutTrafficHaltsAndIsUndone() {
    deploy(2, "cart");
    getsNoTraffic = commit("cart.yml");

    await(8, () -> fleet.rollout().first().isHalted());
    assertTrue(fleet.rollout().plan().why().has(ReasonKind.LOST_TRAFFIC), describe());
    awaitAll(3, getsNoTraffic.negate());

    assertRestarts(2);
    assertFalse(fleet.events().toString().contains("restarts continue"), fleet.events()::toString);

    fleet.author.update(plan ->
        plan.withChecks(plan.checks().ignoringRequests()).withStatus(RolloutStatus.RUNNING, ""));
    awaitAll(15, getsNoTraffic);
  }

  @ParameterizedTest
  @CsvSource({"cart.yml,true", "cart.yml,false", "application.yml,true"})
  void anEarlierCanaryWithoutTrafficIsNoStandby(String nextItem, boolean isUndone) {
    deploy(2, "cart");
    getsNoTraffic = commit("cart.yml");
    run(4 * MINUTE);
    fleet.author.abort();
    run(isUndone ? 4 * MINUTE : 0);

    getsNoTraffic = getsNoTraffic.or(commit(nextItem));

    await(12, () -> !fleet.outcome().startsWith("running"));
    assertTrue(fleet.outcome().startsWith("halted"), describe());
    awaitAll(3, getsNoTraffic.negate());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSecondDirectWriteThatLosesTheTrafficTakesNoSecondProcess(boolean isUndone) {
    deploy(2, "cart");
    getsNoTraffic = write("cart.yml");
    run(8 * MINUTE);
    if (isUndone) {
      fleet.author.rollBack("cart.yml");
      run(4 * MINUTE);
    }

    getsNoTraffic = getsNoTraffic.or(write("cart.yml"));
    run(10 * MINUTE);

    assertEquals(1, slots.stream().filter(getsNoTraffic).count(), describe());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void anApplicationWithAStandbyTakesOneChangeAfterAnother(int standby) {
    getsNoTraffic = pod -> pod.slot == standby;
    deploy(2, "cart");
    awaitAll(15, commit("cart.yml"));
    awaitAll(15, commit("cart.yml"));
    assertRestarts(4);
  }

  @ParameterizedTest
  @CsvSource({"0,true", "1,true", "0,false", "1,false"})
  void aStandbyThatHasTakenOverIsNotUsuallyBusy(int first, boolean hasCanary) {
    deploy(2, "cart");
    var active = new AtomicReference<>(slots.get(first));
    fleet.afterTick = () -> active.updateAndGet(pod -> serves(pod) ? pod : slots.get(1 - pod.slot));
    getsNoTraffic = pod -> pod != active.get();
    run(3 * MINUTE);
    awaitAll(15, change(hasCanary));
    assertRestarts(2);
  }

  @Test
  void aLiveChangeRestartsNothing() {
    deploy(2, "cart");
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    await(6, () -> fleet.rollout() == null);
    run(2 * MINUTE);
    assertEquals(0, downMax);
  }

  @ParameterizedTest
  @CsvSource({
    "UNREADY,2,OWN",
    "ERRORS,2,OWN",
    "CRASH,2,OWN",
    "REPORTED_CRASH,3,OWN",
    "UNREADY,2,JOB",
    "UNREADY,1,OWN",
    "ERRORS,1,OWN",
    "CRASH,1,OWN"
  })
  void aBadCanaryHaltsAndIsUndone(Symptom symptom, int processes, Style style) {
    template = pod -> pod.isSingle = processes == 1;
    deploy(style, processes, "cart");
    Predicate<Pod> bad = commit("cart.yml");
    afflict(symptom, bad);

    await(8, () -> fleet.rollout().first().isHalted());
    awaitAll(3, bad.negate());

    assertEquals(1, Set.copyOf(restarted()).size());
    assertEquals(1, downMax);
    fleet.author.abort();
    awaitAll(15, commit("cart.yml"));
  }

  @Test
  void aCanaryThatNeverBecomesReadyDoesNotPassWithoutTheOptInEither() {
    template = pod -> pod.optsIn = false;
    deploy(2, "cart");
    isUnready = commit("cart.yml");
    run(20 * SECOND);
    fleet.stop(fleet.canaries().get(0));
    run(8 * MINUTE);
    assertTrue(fleet.rollout().plan().why().has(ReasonKind.NOT_STARTED), describe());
    assertTrue(fleet.rollout().plan().why().has(ReasonKind.RESTART_WITHOUT), describe());
    assertRestarts(0);
  }

  @Test
  @Tag("gate")
  void aStepWaitsForItsShareAndAnAbortUndoesIt() {
    deploy(8, "cart");
    Predicate<Pod> change = commit("cart.yml");
    await(15, () -> slots.stream().filter(change.and(this::serves)).count() == 4);
    fleet.author.abort();

    awaitAll(10, change.negate());

    assertRestarts(8);
    assertEquals(1, downMax);
  }

  @ParameterizedTest
  @EnumSource(Symptom.class)
  @Tag("gate")
  void aBadDirectWriteStopsAtOneProcessUntilItsRollback(Symptom symptom) {
    deploy(3, "cart");
    Predicate<Pod> bad = write("cart.yml");
    afflict(symptom, bad);
    run(20 * MINUTE);
    fleet.electLeader();

    run(5 * MINUTE);
    assertRestarts(1);
    assertTrue(new ProblemScans(fleet.store).withRestarts().contains("RESTARTS_STOPPED cart"));

    fleet.author.rollBack("cart.yml");

    awaitAll(7, bad.negate());
    assertEquals(1, downMax);
  }

  @ParameterizedTest
  @CsvSource({"UNREADY,true", "ERRORS,true", "CRASH,true", "UNREADY,false", "ERRORS,false"})
  void aCorrectionBeginsWithTheBrokenSuccessor(Symptom symptom, boolean hasCanary) {
    deploy(3, "cart");
    afflict(symptom, write("cart.yml"));
    run(5 * MINUTE);

    awaitAll(20, change(hasCanary));

    assertEquals(1, downMax);
  }

  @ParameterizedTest
  @EnumSource(Symptom.class)
  void aCorrectionThatIsJustAsBadTakesNoSecondProcess(Symptom symptom) {
    deploy(3, "cart");
    Predicate<Pod> first = write("cart.yml");
    afflict(symptom, first);
    run(5 * MINUTE);
    afflict(symptom, first.or(write("cart.yml")));
    run(20 * MINUTE);
    assertEquals(1, downMax, describe());
  }

  @ParameterizedTest
  @CsvSource({"UNREADY,true", "UNREADY,false", "ERRORS,true", "ERRORS,false"})
  void aFixArrivesWhileAllProcessesFail(Symptom symptom, boolean hasCanary) {
    deploy(3, "cart");
    afflict(symptom, any -> true);
    run(2 * MINUTE);
    Predicate<Pod> fix = change(hasCanary);
    afflict(symptom, fix.negate());

    awaitAll(15, fix);

    assertRestarts(3);
  }

  @Test
  void aSuccessorThatFallsBackStopsTheRestartsButNotTheirCorrection() {
    deploy(5, "cart");
    template = pod -> pod.rejectsAtStart = pod.startsFromCache = true;
    write("cart.yml");
    run(8 * MINUTE);
    assertRestarts(1);
    assertProgress("cart", Stage.STOPPED, ReasonKind.REJECTED);

    template = pod -> {};
    awaitAll(20, commit("cart.yml"));
    assertEquals(1, downMax);
  }

  @Test
  void aBakeTimeExtendsOverTheRestarts() {
    deploy(12, "cart");
    setBakeTime(MINUTE);
    Predicate<Pod> change = write("cart.yml");
    await(30, () -> fleet.bake("cart.yml").outcome() != Bake.Outcome.BAKING);
    assertEquals(Bake.Outcome.PASSED, fleet.bake("cart.yml").outcome(), describe());
    assertTrue(slots.stream().allMatch(change));
  }

  @Test
  void aBakeTimeIsUnverifiedIfTheRestartsStop() {
    deploy(3, "cart");
    setBakeTime(2 * MINUTE);
    write("cart.yml");
    await(5, () -> restarted().size() == 2);
    isSupervising = false;
    run(15 * MINUTE);
    assertEquals(Bake.Outcome.UNVERIFIED, fleet.bake("cart.yml").outcome(), describe());
  }

  @ParameterizedTest
  @EnumSource(names = {"UNREADY", "CRASH", "REPORTED_CRASH"})
  void aBakeTimeGetsItsProofFromOneProcess(Symptom symptom) {
    deploy(3, "cart");
    setBakeTime(4 * MINUTE);
    Predicate<Pod> bad = write("cart.yml");
    afflict(symptom, bad);

    await(20, () -> fleet.bake("cart.yml").outcome() == Bake.Outcome.ROLLED_BACK);
    awaitAll(5, bad.negate());

    assertEquals(1, Set.copyOf(restarted()).size());
  }

  @Test
  void callersThatAreSlowWhileTheirProviderWarmsUpOnlyWait() {
    template = pod -> pod.startupMillis = (pod.application.equals("cart") ? 10 : 120) * SECOND;
    deploy(2, "cart", "stock");
    Predicate<Pod> change = commit("application.yml");
    await(5, () -> slots.subList(2, 4).stream().anyMatch(change.and(this::serves)));
    Pod caller = slots.stream().filter(change).findFirst().orElseThrow();
    caller.latencyMillis = 1_500;
    run(55 * SECOND);
    caller.latencyMillis = 0;

    assertEquals(Map.of(), fleet.rollout().first().roster().retests());
    awaitAll(15, change);
  }

  @Test
  void aSlowChangeStillHalts() {
    deploy(2, "cart", "stock");
    Predicate<Pod> change = commit("application.yml");
    await(
        10,
        () -> {
          slots.forEach(pod -> pod.latencyMillis = change.test(pod) ? 1_500 : 0);
          return fleet.rollout().first().isHalted();
        });
    awaitAll(5, change.negate());
  }

  /** The elections fall into every phase of a canary's restart, and of its undo or the next one. */
  @ParameterizedTest
  @MethodSource("elections")
  void aNewLeaderGoesOn(int seconds, boolean isBad) {
    deploy(2, "cart");
    Predicate<Pod> change = commit("cart.yml");
    failsRequests = change.and(any -> isBad);
    run(seconds * SECOND);
    fleet.electLeader();

    await(15, () -> restarted().size() == 2);
    awaitAll(5, isBad ? change.negate() : change);

    assertRestarts(2);
    assertEquals(1, downMax);
  }

  static Stream<Arguments> elections() {
    return Stream.of(5, 15, 30, 55, 65, 80, 95, 110, 140, 180, 210, 350, 420)
        .flatMap(seconds -> Stream.of(Arguments.of(seconds, false), Arguments.of(seconds, true)));
  }
}
