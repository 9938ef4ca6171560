package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.Content;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Hold;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Restarts;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.Pod.Style;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rule of the restarter prevents its harm, and the restarts still finish afterwards. */
@Tag("extended")
class RestartRuleTest extends SupervisedFleet {

  @Test
  void aMixedFleetTriesTheChangeOnAnOptInAndNamesTheOthers() {
    template = pod -> pod.optsIn = pod.slot == 1;
    deploy(3, "cart");
    commit("cart.yml");

    await(10, () -> fleet.rollout() == null);
    run(MINUTE);

    assertEquals(List.of(1), restarted());
    assertEquals(List.of("Restart pod-10.0.0.1, pod-10.0.0.3."), problems());
  }

  @Test
  @Tag("gate")
  void aLaptopIsNoSpareAndASingleProcessNeedsItsOwnConsent() {
    deploy(1, "cart");
    fleet.start(fleet.create("cart", Style.OWN).asReader());
    Predicate<Pod> change = write("cart.yml");
    run(5 * MINUTE);
    assertEquals(0, downMax);
    assertProgress("cart", Stage.MANUAL, ReasonKind.ONLY_PROCESS);
    assertTrue(problems().toString().contains("pod-10.0.0.1"));

    slots.get(0).isSingle = true;
    awaitAll(5, change);
  }

  @Test
  @Tag("gate")
  void theProcessesOfANodeThatDoesNotRespondAreNotLost() {
    deploy(3, "cart");
    Predicate<Pod> change = write("cart.yml");
    await(5, () -> slots.stream().anyMatch(change.and(this::serves)));

    fleet.processes.nodeResponds = false;
    run(2 * MINUTE);
    assertRestarts(1);
    assertEquals(
        Stage.RUNNING,
        fleet.optIns.restarts().records("cart").getFirst().progress().stage(),
        this::describe);

    fleet.processes.nodeResponds = true;
    awaitAll(10, change);
    assertRestarts(3);
    assertEquals(1, downMax);
  }

  @Test
  void aSharedFileIsTriedInFourApplicationsAndAnUndoDoesNotQueue() {
    deploy(2, "a", "b", "c", "d", "e", "f", "cart");
    awaitAll(10, write("cart.yml").or(pod -> !pod.application.equals("cart")));
    fleet.optIns.exited.clear();
    Predicate<Pod> change = write("application.yml");
    fleet.author.rollBack("cart.yml");
    run(MINUTE);
    assertEquals(List.of("a", "b", "c", "cart", "d"), restartedApplications());
    assertProgress("f", Stage.RUNNING, Hold.OTHER_APPLICATIONS);
    awaitAll(15, change);
    assertEquals(1, downMax);
  }

  @Test
  void aLargeApplicationRestartsInTenthsOnceAProcessHasPassed() {
    deploy(30, "cart");
    Predicate<Pod> change = commit("cart.yml");
    await(5, () -> slots.stream().anyMatch(change.and(this::serves)));
    run(25 * SECOND);
    assertEquals(1, downMax);
    awaitAll(30, change);
    assertEquals(3, downMax);
    assertRestarts(30);
  }

  @ParameterizedTest
  @CsvSource({
    "UNREADY,false,5",
    "UNREADY,false,30",
    "UNREADY,false,60",
    "UNREADY,false,100",
    "ERRORS,false,30",
    "ERRORS,false,130",
    "UNREADY,true,30",
    "UNREADY,true,60",
    "UNREADY,true,100",
    "UNREADY,true,160",
    "ERRORS,true,160"
  })
  void aDatabasesPauseCostsAtMostOneExit(Symptom symptom, boolean hasCanary, int afterSeconds) {
    deploy(3, "cart");
    Predicate<Pod> change = change(hasCanary);
    run(afterSeconds * SECOND);
    int before = restarted().size();
    afflict(symptom, any -> true);
    cannotStart = any -> true;
    run(4 * MINUTE);
    assertTrue(restarted().size() <= before + 1, this::describe);

    afflict(symptom, any -> false);
    cannotStart = any -> false;
    awaitAll(25, change);
  }

  @Test
  void aPersonContinuesBesideAProcessThatHasJustFallenSick() {
    deploy(3, "cart");
    Predicate<Pod> change = write("cart.yml");
    isUnready = pod -> pod.slot == 0;
    run(10 * MINUTE);
    assertEquals(List.of(0), restarted());
    assertProgress("cart", Stage.STOPPED, Hold.SUCCESSOR);
    runNamedCommand();
    await(10, () -> slots.stream().allMatch(change));
    assertRestarts(3);
  }

  @Test
  void aProcessThatHasBeenSickForTenMinutesGoesLastAndHoldsNothing() {
    deploy(3, "cart");
    isUnready = pod -> pod.slot == 1;
    run(11 * MINUTE);
    Predicate<Pod> change = write("cart.yml");
    await(12, () -> slots.stream().allMatch(change));
    assertEquals(1, restarted().get(2));
    assertRestarts(3);
  }

  @Test
  void anUnreadyProcessThatAnswersRequestsIsNotRestartedWithoutASpare() {
    deploy(2, "cart");
    staysInTraffic = isUnready = pod -> pod.slot == 0;
    run(MINUTE);
    isSupervising = false;
    fleet.kill(slots.get(1));
    write("cart.yml");
    run(5 * MINUTE);
    assertRestarts(0);
  }

  @Test
  @Tag("gate")
  void theLastWellProcessWaitsForASpare() {
    deploy(2, "cart");
    isUnready = pod -> pod.slot == 1;
    run(MINUTE);
    Predicate<Pod> change = write("cart.yml");
    run(10 * MINUTE);
    fleet.optIns.writer.resume(Fleet.NS, "cart").join();
    run(5 * MINUTE);
    assertEquals(1, downMax);
    assertProgress("cart", Stage.WAITING, Hold.SPARE);
    run(6 * MINUTE);
    assertProgress("cart", Stage.STOPPED, Hold.SPARE);
    assertFalse(fleet.optIns.writer.resume(Fleet.NS, "cart").join(), "it would not help");

    isUnready = pod -> false;
    awaitAll(5, change);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNREADY", "CRASH"})
  void aChangeDuringAnOutageCostsOneFailingProcess(Symptom ofStarts) {
    deploy(3, "cart");
    isUnready = any -> true;
    afflict(ofStarts, any -> true);
    run(MINUTE);
    Predicate<Pod> change = write("cart.yml");
    run(15 * MINUTE);
    assertRestarts(1);

    isUnready = cannotStart = any -> false;
    awaitAll(12, change);
  }

  @Test
  void aRotatedPasswordCostsOneProcessUntilItIsPublished() {
    deploy(3, "cart");
    cannotStart = any -> true; // Open connections keep working.
    write("cart.yml");
    run(15 * MINUTE);
    assertProgress("cart", Stage.STOPPED, ReasonKind.SUCCESSOR_LOST);

    Predicate<Pod> password = write("application.yml");
    cannotStart = password.negate();
    awaitAll(12, password);
    assertEquals(1, downMax);
  }

  @Test
  void aFailingSuccessorKeepsItsChangeFromFurtherApplications() {
    deploy(3, "cart", "d", "e", "f", "stock");
    Predicate<Pod> change = write("application.yml");
    failsRequests = change.and(pod -> pod.application.equals("cart"));
    run(5 * MINUTE);
    comment("application.yml");
    run(10 * MINUTE);
    assertEquals(List.of("cart", "d", "e", "f"), restartedApplications());
    assertProgress("stock", Stage.STOPPED, Hold.FAILED_ELSEWHERE);
    Pod failing = slots.stream().filter(failsRequests).findFirst().orElseThrow();
    failsRequests = failing::equals;
    runNamedCommand();
    await(10, () -> slots.stream().allMatch(change));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("gate")
  void noTimeoutFreesThePermit(boolean comesLate) {
    deploy(3, "cart");
    isSupervising = false;
    Predicate<Pod> change = write("cart.yml");
    run(40 * MINUTE);
    assertRestarts(1);
    assertProgress("cart", Stage.STOPPED, ReasonKind.SUCCESSOR_OVERDUE);

    isSupervising = true;
    if (!comesLate) {
      slots.retainAll(fleet.pods);
      runNamedCommand();
    }
    awaitAll(10, change);
  }

  @Test
  void aValueThatCrashesItsProcessLateReachesNoFurtherOnes() {
    deploy(4, "cart");
    Predicate<Pod> bad = write("cart.yml");
    for (int i = 0; i < 240; i++) {
      run(5 * SECOND);
      slots.stream()
          .filter(bad.and(pod -> fleet.now() - pod.readyMillis > 60 * SECOND))
          .filter(fleet.pods::contains)
          .forEach(fleet::kill);
    }
    assertTrue(restarted().size() <= 2, describe());

    fleet.author.rollBack("cart.yml");
    awaitAll(10, bad.negate());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStartFromTheCacheStopsTheRestarts(boolean hasCanary) {
    deploy(3, "cart");
    template = pod -> pod.startsFromCache = true;
    Predicate<Pod> change = change(hasCanary);
    run(3 * MINUTE);
    fleet.electLeader();
    run(15 * MINUTE);
    assertRestarts(1);
    template = pod -> {};
    if (hasCanary) {
      assertTrue(fleet.rollout().first().isHalted(), this::describe);
      assertTrue(fleet.rollout().plan().why().has(ReasonKind.SUCCESSOR_OUTDATED), this::describe);
      fleet.author.update(plan -> plan.withStatus(RolloutStatus.RUNNING, ""));
    } else {
      assertProgress("cart", Stage.STOPPED, ReasonKind.SUCCESSOR_OUTDATED);
      runNamedCommand();
    }
    awaitAll(15, change);
  }

  @Test
  void aBuildTimeKeyRestartsNothing() {
    template = pod -> pod.needsBuild = true;
    deploy(2, "cart");
    write("cart.yml");
    run(5 * MINUTE);
    assertEquals(0, downMax);
  }

  @ParameterizedTest
  @CsvSource({"false,30,1", "false,65,-1", "false,130,-1", "true,30,1", "true,65,1", "true,65,-1"})
  void anAutoscalerDoesNotStopThem(boolean hasCanary, int afterSeconds, int growth) {
    deploy(4, "cart");
    Predicate<Pod> change = change(hasCanary);
    run(afterSeconds * SECOND);
    if (growth > 0) {
      add("cart", Style.OWN);
    } else {
      Pod newest =
          slots.stream()
              .filter(this::serves)
              .max(Comparator.comparingLong(pod -> pod.readyMillis))
              .orElseThrow();
      slots.remove(newest);
      fleet.stop(newest);
    }
    awaitAll(25, change);
    assertTrue(downMax <= 1 + Math.max(0, growth));
  }

  @Test
  void aDeploymentIsLeftToFinish() {
    deploy(3, "cart");
    Predicate<Pod> change = write("cart.yml");
    for (Pod old : List.copyOf(slots)) {
      add("cart", Style.OWN);
      run(20 * SECOND);
      slots.remove(old);
      fleet.stop(old);
    }
    awaitAll(2, change);
    assertRestarts(0);
  }

  @Test
  void aPermitIsRevokedIfTheSpareEndsDuringTheDrain() {
    deploy(2, "cart");
    Predicate<Pod> change = write("cart.yml");
    awaitDrain();
    Pod holder = slots.stream().filter(fleet.optIns::isDrained).findFirst().orElseThrow();
    fleet.kill(slots.get(1 - holder.slot));
    run(10 * SECOND);

    assertFalse(fleet.optIns.consent(holder, true));
    assertTrue(serves(holder));
    awaitAll(8, change);
  }

  @Test
  void aCommittedExitKeepsThePermitAndARepeatedCommandFreesNothing() {
    deploy(3, "cart");
    write("cart.yml");
    await(2, () -> restarted().size() == 1);
    isSupervising = false;
    assertFalse(fleet.optIns.writer.resume(Fleet.NS, "cart").join());
    fleet.optIns.writer.pause(Fleet.NS).join();
    run(MINUTE);
    fleet.optIns.writer.resume(Fleet.NS).join();
    run(5 * MINUTE);
    assertEquals(1, downMax);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lostKeysNeedOneConfirmationAndTheirRollbackNone(boolean hasCanary) {
    template = pod -> pod.losesKeys = true;
    deploy(3, "cart");
    Predicate<Pod> change = change(hasCanary);
    run(5 * MINUTE);
    assertEquals(0, downMax);
    assertProgress("cart", Stage.STOPPED, ReasonKind.LOSES_KEYS);

    runNamedCommand();
    awaitAll(15, change);
    fleet.author.rollBack("cart.yml");
    awaitAll(10, change.negate());
  }

  @Test
  void anApprovalConfirmsLostKeys() {
    template = pod -> pod.losesKeys = true;
    deploy(2, "cart");
    fleet.author.approver = "bob";
    awaitAll(15, commit("cart.yml"));
  }

  @Test
  void aDifferenceFromBeforeTheOptInNeedsAConfirmation() {
    template = pod -> pod.optsIn = false;
    deploy(2, "cart");
    Predicate<Pod> change = write("cart.yml");
    template = pod -> {};
    slots.forEach(pod -> pod.optsIn = true);
    run(5 * MINUTE);
    assertEquals(0, downMax);

    runNamedCommand();
    awaitAll(10, change);
  }

  @Test
  void anAutomaticRollbackOfASecretNeedsAConfirmation() {
    fleet.author.publish(
        "cart.yml",
        new Content("application/yaml", Bytes.utf8("effect: GOOD\npassword: '{cipher}00'")));
    deploy(3, "cart");
    setBakeTime(4 * MINUTE);
    isUnready = write("cart.yml");
    await(20, () -> fleet.bake("cart.yml").outcome() == Bake.Outcome.ROLLED_BACK);
    run(5 * MINUTE);
    assertProgress("cart", Stage.STOPPED, ReasonKind.RESTORES_SECRET);

    runNamedCommand();
    awaitAll(5, isUnready.negate());
  }

  @Test
  void aPauseTakesBackAPermitThatIsNotUsedYet() {
    deploy(2, "cart");
    Predicate<Pod> change = write("cart.yml");
    awaitDrain();
    fleet.optIns.writer.pause(Fleet.NS).join();
    run(5 * MINUTE);
    assertRestarts(0);
    assertTrue(slots.stream().allMatch(this::serves));

    runNamedCommand();
    awaitAll(10, change);
  }

  @Test
  void aFreezeStopsAllButUndosAndForcedChanges() {
    deploy(2, "cart", "stock", "till");
    Predicate<Pod> canary = commit("cart.yml");
    run(2 * MINUTE);
    Predicate<Pod> frozen = write("stock.yml");
    run(5 * SECOND);
    long fromMillis = fleet.now();
    Predicate<Pod> forced = write("till.yml");
    var freeze = new ChangeRule.Freeze(fromMillis, fromMillis + 10 * MINUTE, "sale");
    fleet.author.configure(new ChangeRule.Update(null, List.of(freeze)), null);
    fleet.author.abort();
    run(9 * MINUTE);
    assertTrue(slots.stream().noneMatch(canary.or(frozen)));
    assertEquals(2, slots.stream().filter(forced).count());

    await(6, () -> slots.stream().filter(frozen).count() == 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void theHolderOfALockGoesLast(int slot) {
    deploy(3, "cart");
    slots.get(slot).holdsLocks = true;
    awaitAll(10, write("cart.yml"));
    assertEquals(slot, restarted().get(2));
  }

  @Test
  void anIdleApplicationWritesNothingAndAnEndedOneLeavesNothing() {
    deploy(2, "cart");
    awaitAll(10, write("cart.yml"));
    long revision = fleet.store.local().tree().subtreeRevision(Restarts.ALL);
    run(5 * MINUTE);
    assertEquals(revision, fleet.store.local().tree().subtreeRevision(Restarts.ALL));

    isSupervising = false;
    slots.forEach(fleet::stop);
    run(20 * MINUTE);
    assertEquals(List.of(), fleet.optIns.restarts().records());
    assertEquals(List.of(), fleet.optIns.restarts().applications());
  }
}
