package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two teams and a shared file, from the commits to the processes. */
class OvertakingTest {
  private static final String SHARED = "application.yml";
  private static final String TILL = "till.yml";
  private static final String GATE = "gate.yml";

  private final Fleet fleet = new Fleet(5_000);
  private final SimulatedSource source = new SimulatedSource(fleet, true);

  @AfterEach
  void close() {
    fleet.close();
  }

  private List<Pod> deploy(Style style, int count) {
    fleet.deploy("gate", Style.OWN, Math.max(1, count));
    List<Pod> till = fleet.deploy("till", style, count);
    fleet.run(10_000);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        Fleet.plan("50:2m,100").withChecks(new RolloutChecks(true, null, 0)));
    return till;
  }

  private Content commit(String item, Effect effect) {
    return commit(item, effect, "");
  }

  private Content commit(String item, Effect effect, String more) {
    Content plain = fleet.author.content(effect);
    var content = new Content(plain.type(), Bytes.utf8(plain.data().utf8() + "\n" + more));
    source.commit(item, content);
    return content;
  }

  /** Lets minutes pass, in which no process may be the canary of two changes. */
  private void run(int minutes) {
    for (int i = 0; i < minutes * 12; i++) {
      fleet.run(5_000);
      source.syncIfNeeded();
      List<String> canaries =
          ChangeRollout.list(fleet.store.local(), Fleet.NS).stream()
              .filter(each -> !each.first().isHalted())
              .flatMap(each -> each.first().roster().canaries().keySet().stream())
              .toList();
      assertEquals(canaries.stream().distinct().toList(), canaries);
    }
  }

  private void assertPending(String... expected) {
    assertEquals(
        List.of(expected),
        source.pending().stream()
            .map(change -> change.items() + " " + change.state())
            .sorted()
            .toList(),
        fleet::outcome);
  }

  private ChangeRollout rollout(String item) {
    return ChangeRollout.find(fleet.store.local(), Fleet.NS, item);
  }

  private void rollBack(String item) {
    assertInstanceOf(WriteResult.Written.class, rollBack(item, Set.of()));
  }

  private WriteResult rollBack(String item, Set<Harm> allowed) {
    long previous = Releases.latest(fleet.store.local(), Fleet.NS, item).number() - 1;
    return new DirectChanges(fleet.store)
        .rollback(Fleet.NS, item, previous, Publication.ANONYMOUS.allowing(allowed), Fleet.NONE)
        .join();
  }

  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "2, true", "3, false"})
  void aTeamsBadCommitHoldsUpNeitherTheSharedFileNorAnotherTeam(int instances, boolean isFirst) {
    deploy(Style.OWN, instances);
    for (String item : isFirst ? List.of(TILL, SHARED, GATE) : List.of(SHARED, TILL, GATE)) {
      commit(item, item.equals(TILL) ? Effect.WRONG_TYPE : Effect.GOOD);
    }
    run(5);
    assertPending("[till.yml] halted");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void frequentCommitsDoNotStarveTheSharedFile(int instances) {
    deploy(Style.OWN, instances);
    commit(TILL, Effect.GOOD);
    run(1);
    commit(SHARED, Effect.GOOD);
    for (int minute = 0; minute < 7; minute++) {
      Stream.of(TILL, GATE)
          .filter(item -> rollout(item) == null)
          .findFirst()
          .ifPresent(item -> commit(item, Effect.GOOD));
      run(1);
    }
    assertNull(rollout(SHARED), fleet::outcome);
    run(3);
    assertPending();
  }

  @Test
  void anApplicationThatHasNotTriedACommitDoesNotOvertake() {
    List<Pod> till = deploy(Style.READS_ONCE, 2);
    commit(SHARED, Effect.WRONG_TYPE);
    commit(TILL, Effect.GOOD);
    commit(GATE, Effect.GOOD);
    run(5);
    assertPending("[application.yml] halted", "[till.yml] rolling-out");
    assertEquals(ReasonKind.CANNOT_OVERTAKE.of(SHARED, "till"), rollout(TILL).plan().why());
    fleet.electLeader();
    run(3);
    assertNotNull(rollout(TILL));
    fleet.redeploy(till.get(0));
    run(3);
    assertPending("[application.yml] halted");
  }

  @ParameterizedTest
  @CsvSource({"OWN, 0", "OWN, 1", "READS_ONCE, 1"})
  void changesThatWaitForEachOtherBecomeOne(Style style, int instances) {
    deploy(style, instances);
    Stream.of(SHARED, TILL, SHARED).forEach(item -> commit(item, Effect.RESTART));
    run(3);
    assertPending("[application.yml, till.yml] rolling-out");
    run(2);
    assertPending();
  }

  @Test
  void aCommitNeedsEvidenceOnceItsInvalidSuccessorHasBeenOvertaken() {
    deploy(Style.OWN, 2);
    commit(TILL, Effect.RESTART);
    fleet.author.update(plan -> plan.withStatus(RolloutStatus.PAUSED, ""));
    commit(TILL, Effect.GOOD, "typo: [");
    commit(SHARED, Effect.GOOD);
    run(3);
    fleet.author.update(plan -> plan.withStatus(RolloutStatus.RUNNING, ""));
    run(3);
    assertPending("[till.yml] failed", "[till.yml] rolling-out");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientThatReadsAndNeverRegistersHasNotTriedTheChange(boolean isLeaderNew) {
    Pod only = deploy(Style.READS_ONCE, 1).get(0);
    commit(TILL, Effect.WRONG_TYPE);
    run(1);
    Pod failed = fleet.redeploy(only);
    if (isLeaderNew) {
      fleet.electLeader();
    } else {
      commit(TILL, Effect.WRONG_TYPE);
    }
    for (int i = 0; i < 4; i++) {
      run(1);
      fleet.stop(failed);
      fleet.start(failed);
    }
    assertNotNull(rollout(TILL));
  }

  @ParameterizedTest
  @EnumSource(Style.class)
  void aCorrectionReachesAnApplicationThatCannotStart(Style style) {
    Pod pod = deploy(style, 1).get(0);
    commit(TILL, Effect.GOOD, "typo: [");
    fleet.author.publish(SHARED, Effect.CRASH_AT_START);
    commit(SHARED, Effect.GOOD);
    pod = fleet.redeploy(pod);
    for (int i = 0; i < 8; i++) {
      run(1);
      pod = pod.isUp ? pod : fleet.redeploy(pod);
    }
    assertPending("[till.yml] failed");
  }

  static Stream<Arguments> outages() {
    return Stream.of(Style.values())
        .flatMap(style ->
            Stream.of(Effect.GOOD, Effect.RESTART)
                .flatMap(effect ->
                    Stream.of(Arguments.of(style, effect, 1), Arguments.of(style, effect, 3))));
  }

  @Test
  void aTeamsCanaryDoesNotKeepACorrectionFromThreeProcessesThatCannotStart() {
    aTeamsCanaryDoesNotKeepACorrectionFromProcessesThatCannotStart(Style.OWN, Effect.RESTART, 3);
  }

  @ParameterizedTest
  @MethodSource("outages")
  @Tag("extended")
  void aTeamsCanaryDoesNotKeepACorrectionFromProcessesThatCannotStart(
      Style style, Effect effect, int instances) {
    List<Pod> till = new ArrayList<>(deploy(style, instances));
    fleet.author.publish(SHARED, Effect.CRASH_AT_START);
    commit(SHARED, Effect.WRONG_TYPE);
    commit(TILL, effect);
    run(1);
    till.replaceAll(fleet::redeploy);
    for (int minute = 0; minute < 20; minute++) {
      if (minute == 5) {
        commit(SHARED, Effect.GOOD);
      }
      run(1);
      till.replaceAll(
          pod -> pod.isUp ? pod : style.kind == Kind.OWN ? fleet.redeploy(pod) : fleet.start(pod));
    }
    assertNull(rollout(SHARED), fleet::outcome);
    assertTrue(till.stream().allMatch(pod -> pod.isUp));
    assertFalse(fleet.outcome().startsWith("halted"), fleet::outcome);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaterCommitDoesNotPublishAValueThatHasFailedAsUntried(boolean isReverted) {
    List<Pod> till = deploy(Style.OWN, 3);
    Content before = Content.of(Configs.find(fleet.store.local(), Fleet.NS, SHARED));
    commit(SHARED, Effect.CRASH_AT_START);
    run(1);
    fleet.redeploy(till.get(0));
    run(1);
    if (isReverted) {
      source.commit(SHARED, before);
    }
    commit(SHARED, Effect.RESTART);
    commit(SHARED, Effect.RESTART);
    fleet.electLeader();
    run(5);
    assertEquals(
        isReverted
            ? "published"
            : "running: Restart one process of till, where an earlier version of the change has failed.",
        fleet.outcome());
    fleet.deploy("till", Style.OWN, 1);
    run(3);
    assertPending();
  }

  @Test
  void anApplicationThatHasFailedAndIsDownIsNotPassedOver() {
    List<Pod> till = deploy(Style.OWN, 3);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        Fleet.plan("50:2m,100").withChecks(new RolloutChecks(false, null, 0)));
    commit(SHARED, Effect.CRASH_AT_START);
    run(1);
    fleet.redeploy(till.get(0));
    run(1);
    till.subList(1, 3).forEach(fleet::stop);
    run(20);
    commit(SHARED, Effect.RESTART);
    run(1);
    fleet.deploy("gate", Style.OWN, 1);
    run(10);
    assertEquals(
        "running: Restart one process of till, where an earlier version of the change has failed.",
        fleet.outcome());
  }

  @Test
  void aSharedChangeThatWaitsForOneTeamJoinsNoOther() {
    deploy(Style.OWN, 2);
    fleet.deploy("mail", Style.OWN, 0);
    commit("mail.yml", Effect.GOOD, "typo: [");
    commit(SHARED, Effect.GOOD);
    commit(TILL, Effect.RESTART);
    commit(SHARED, Effect.GOOD);
    run(5);
    assertPending("[application.yml] rolling-out", "[mail.yml] failed", "[till.yml] rolling-out");
  }

  @Test
  void aQueuedCommitJoinsTheChangeThatCannotOvertakeIt() {
    deploy(Style.OWN, 0);
    commit(SHARED, Effect.GOOD, "host: db");
    commit(TILL, Effect.GOOD, "url: ${host}");
    commit(SHARED, Effect.GOOD, "host: db2");
    run(5);
    assertPending();
  }

  @Test
  void waitingForAProcessNeedsNoPerson() {
    deploy(Style.OWN, 1);
    commit(SHARED, Effect.GOOD);
    commit(TILL, Effect.GOOD);
    run(1);
    assertTrue(Overtaking.awaitsItsTurn(rollout(TILL).plan()));
  }

  @Test
  void aTeamsRollbackLeavesASharedRequestAsItWasReviewed() {
    deploy(Style.OWN, 2);
    commit(TILL, Effect.GOOD);
    run(3);
    fleet.author.configure(new ChangeRule.Update(1, List.of()), null);
    commit(SHARED, Effect.GOOD);
    fleet.author.configure(new ChangeRule.Update(0, List.of()), null);
    rollBack(TILL);
    run(3);
    assertPending("[till.yml] rolled-back");
    assertEquals(1, ChangeRequest.find(fleet.store.local(), Fleet.NS, 2).version());
  }

  @Test
  void aProcessThatMovesFromOneCanaryToABadOneHaltsThat() {
    deploy(Style.OWN, 1);
    commit(SHARED, Effect.GOOD);
    run(1);
    fleet.author.abort();
    commit(TILL, Effect.WRONG_TYPE);
    run(1);
    assertPending("[application.yml] aborted", "[till.yml] halted");
  }

  @Test
  void aWorkerThatCannotStartWithItsOwnFileRollsBackNoSharedOne() {
    Pod pod = deploy(Style.JOB, 1).get(0);
    fleet.author.publish(TILL, Effect.CRASH_AT_START);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(true, null, 10 * MINUTE)));
    fleet.author.publish(SHARED, Effect.GOOD);
    for (int i = 0; i < 12; i++) {
      run(1);
      pod = fleet.redeploy(pod);
    }
    assertEquals(0, fleet.rollbacks.completed());
  }

  @Test
  void aSharedCanaryThatWaitsGivesUpAnApplicationsOnlyProcess() {
    deploy(Style.OWN, 0);
    commit(TILL, Effect.GOOD, "typo: [");
    commit(SHARED, Effect.GOOD);
    run(1);
    commit(GATE, Effect.GOOD);
    run(3);
    assertPending("[application.yml] rolling-out", "[till.yml] failed");
  }

  @Test
  void aPublicationMakesOnlyTheCommonApplicationsRepeatTheStep() {
    deploy(Style.OWN, 3);
    commit(TILL, Effect.GOOD);
    run(1);
    commit(SHARED, Effect.GOOD);
    long revision = rollout(SHARED).first().revision();
    run(2);
    fleet.run(30_000);
    assertPending("[application.yml] rolling-out");
    assertEquals(revision, rollout(SHARED).first().revision());
    run(1);
    assertPending();
  }

  @Test
  void aCommitThatNeedsAnEarlierOneWaitsForIt() {
    deploy(Style.OWN, 2);
    commit(SHARED, Effect.GOOD, "host: db");
    commit(TILL, Effect.GOOD, "url: ${host}");
    assertPending("[application.yml] rolling-out", "[till.yml] queued");
    run(5);
    assertPending();
  }

  @Test
  void changesThatAreValidOnlyTogetherBecomeOne() {
    deploy(Style.OWN, 2);
    commit(SHARED, Effect.GOOD, "a: ${b}");
    commit(TILL, Effect.GOOD, "c: ${d}");
    run(5);
    commit(SHARED, Effect.GOOD, "d: ${c}");
    assertPending("[application.yml] failed");
    commit(GATE, Effect.GOOD);
    commit(TILL, Effect.GOOD, "b: ${a}");
    assertPending("[application.yml, till.yml] rolling-out", "[gate.yml] rolling-out");
  }

  @Test
  void changesThatAreInvalidTogetherAreNotBothPublished() {
    deploy(Style.OWN, 2);
    commit(TILL, Effect.GOOD, "b: ${a}");
    run(3);
    commit(TILL, Effect.GOOD);
    run(3);
    commit(SHARED, Effect.GOOD, "a: ${b}");
    commit(GATE, Effect.GOOD, "b: ${a}");
    assertPending("[application.yml] rolling-out", "[gate.yml] failed");
    // The rollback would close a cycle for the shared file's canaries.
    assertInstanceOf(WriteResult.Rejected.class, rollBack(TILL, Set.of()));
    assertInstanceOf(WriteResult.Written.class, rollBack(TILL, Set.of(Harm.BREAK)));
    run(1);
    assertTrue(rollout(SHARED).first().isHalted());
  }

  @Test
  void aRevertTakesNoCanaryAlthoughTheSharedFileHasChanged() {
    deploy(Style.OWN, 2);
    Content before = Content.of(Configs.find(fleet.store.local(), Fleet.NS, TILL));
    commit(TILL, Effect.GOOD);
    commit(SHARED, Effect.GOOD);
    run(5);
    source.commit(TILL, before);
    assertPending();
    commit(TILL, Effect.GOOD);
    run(3);
    fleet.tick(25 * 60 * MINUTE);
    fleet.author.publish("clock.txt", Effect.GOOD);
    source.commit(TILL, before);
    assertPending("[till.yml] rolling-out");
  }

  @Test
  void aDeletionTakesNoCanaryOnlyIfTheApplicationRanWithoutTheFile() {
    deploy(Style.OWN, 2);
    commit("till-prod.yml", Effect.GOOD);
    run(3);
    source.commit("till-prod.yml", null);
    assertPending();
    source.commit(TILL, null);
    source.commit(SHARED, null);
    assertPending("[application.yml] rolling-out", "[till.yml] rolling-out");
  }

  @Test
  void aTeamsRollbackLetsTheSharedCanaryGoOnAndStays() {
    deploy(Style.OWN, 2);
    commit(TILL, Effect.GOOD);
    run(3);
    commit(SHARED, Effect.GOOD);
    run(1);
    rollBack(TILL);
    fleet.run(90_000);
    assertEquals(
        Map.of("till", TILL),
        new Overtaking(fleet.store.local(), rollout(SHARED)).overtaken(fleet.store.local()));
    run(1);
    assertPending("[till.yml] rolled-back");
  }

  @Test
  void aSharedFilesRollbackHaltsWhatIsPendingOnTopOfIt() {
    deploy(Style.OWN, 2);
    commit(SHARED, Effect.GOOD);
    run(3);
    commit(TILL, Effect.GOOD);
    fleet.author.configure(new ChangeRule.Update(1, List.of()), null);
    commit(GATE, Effect.GOOD);
    fleet.author.configure(new ChangeRule.Update(0, List.of()), null);
    rollBack(SHARED);
    run(3);
    assertPending("[application.yml] rolled-back", "[gate.yml] blocked", "[till.yml] aborted");
    commit(GATE, Effect.GOOD);
    run(3);
    assertPending("[application.yml] rolled-back", "[till.yml] aborted");
  }
}
