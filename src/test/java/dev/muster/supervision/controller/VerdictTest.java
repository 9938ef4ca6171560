package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/**
 * Harm that is late, partial or general, and evidence that is missing, never lets a change pass.
 */
@Tag("gate")
class VerdictTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60_000;
  private static final RolloutPlan PLAN = Fleet.plan("10:2m,100");

  private final Fleet fleet = new Fleet(5 * SECOND);

  @AfterEach
  void close() {
    fleet.close();
  }

  private List<Pod> deploy(Style style, int count) {
    List<Pod> pods = fleet.deploy("cart", style, count);
    fleet.run(MINUTE);
    return pods;
  }

  private void bake(MetricCheck metric) {
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(true, metric, 10 * MINUTE)));
    fleet.author.publish("cart.yml", Effect.GOOD);
  }

  private void assertBake(Bake.Outcome outcome) {
    Bake bake = fleet.bake("cart.yml");
    assertEquals(outcome, bake.outcome(), bake.why().text() + bake.roster());
  }

  private void assertOutcome(String start) {
    assertTrue(fleet.outcome().startsWith(start), fleet.outcome());
  }

  @Test
  void aCanaryThatTakesAllProcessesDownLosesTheChangeAndHalts() {
    deploy(Style.OWN, 6);
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    Consumer<Pod> exhaustsDatabase = pod -> fleet.setUnready(pod, !fleet.canaries().isEmpty());
    fleet.run(20 * SECOND, exhaustsDatabase);
    assertEquals(List.of(), fleet.canaries());
    fleet.run(3 * MINUTE, exhaustsDatabase);

    String proof =
        "cart (prod): pod-%s was unhealthy both times that it had this change, and healthy without it."
            .formatted(fleet.exposed.iterator().next().address);
    assertOutcome("halted: " + proof + " Its check said: \"db is down\". See the log");
    assertTrue(fleet.events().get(0).endsWith(proof), "an event quotes no check");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void anOutageThatComesBackHaltsNothing(int processes) {
    deploy(Style.OWN, processes);
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    for (int i = 0; i < 3; i++) {
      fleet.run(MINUTE, pod -> fleet.setUnready(pod, false));
      fleet.run(30 * SECOND, pod -> fleet.setUnready(pod, true));
    }
    fleet.run(6 * MINUTE, pod -> fleet.setUnready(pod, false));
    assertOutcome("published");
  }

  @Test
  void aLateFailureIsRetestedForAsLongAsItTookToShow() {
    deploy(Style.OWN, 10);
    bake(null);
    Map<Pod, Long> usedMillis = new HashMap<>();
    fleet.run(
        16 * MINUTE,
        pod -> {
          boolean isWithdrawn = pod.hasCanary;
          long used =
              usedMillis.merge(pod, 0L, (before, none) -> isWithdrawn ? 0 : before + 5 * SECOND);
          fleet.setUnready(pod, used >= 7 * MINUTE);
        });
    assertBake(Bake.Outcome.ROLLED_BACK);
  }

  @ParameterizedTest
  @CsvSource({
    "unhealthy, UNVERIFIED",
    "flapping, UNVERIFIED",
    "dead, UNVERIFIED",
    "crashing, UNVERIFIED",
    "scaled down, PASSED"
  })
  void oneOfTwoProcessesThatIsWorsePreventsAPass(String fate, Bake.Outcome outcome) {
    Pod victim = deploy(Style.OWN, 2).get(0);
    bake(null);
    fleet.run(10 * SECOND);
    if (fate.equals("dead")) {
      fleet.kill(victim);
    }
    for (int minute = 0; minute < 15; minute++) {
      fleet.run(MINUTE);
      switch (fate) {
        case "unhealthy" -> fleet.setUnready(victim, true);
        case "flapping" -> fleet.setUnready(victim, minute % 2 == 0);
        case "crashing" -> fleet.crashAndRestart(victim);
        default -> fleet.stop(victim);
      }
    }
    assertBake(outcome);
    assertEquals(outcome == Bake.Outcome.PASSED ? 0 : 1, fleet.events().size());
  }

  @Test
  void anApplicationWhoseProcessesAllExitIsUnverifiedEvenUnderANewLeader() {
    List<Pod> pods = deploy(Style.OWN, 3);
    bake(null);
    fleet.run(MINUTE);
    pods.forEach(fleet::stop);
    fleet.run(7 * MINUTE);
    fleet.electLeader();
    fleet.run(5 * MINUTE);
    assertBake(Bake.Outcome.UNVERIFIED);
  }

  @ParameterizedTest
  @CsvSource({"OWN, 1", "OWN, 3", "JOB, 3"})
  void aCanaryThatKeepsCrashingAndIsBackBeforeItsLeaseEndsHalts(Style style, int processes) {
    deploy(style, processes).forEach(pod -> pod.requestsPerSecond = style == Style.JOB ? 1 : 0);
    fleet.author.commit(PLAN, Effect.EXITS, "cart.yml");
    fleet.run(
        10 * MINUTE,
        pod -> {
          if (pod.hasCanary && fleet.now() - pod.affectedMillis >= 65 * SECOND) {
            fleet.crashAndRestart(pod);
          }
        });
    assertOutcome("halted");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7})
  void aValueThatEndsEveryProcessLateIsNotTakenForADeployment(int electionMinute) {
    deploy(Style.OWN, 3);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(false, null, 5 * MINUTE)));
    fleet.author.publish("cart.yml", Effect.EXITS);
    long electionMillis = fleet.now() + electionMinute * MINUTE;
    fleet.run(
        20 * MINUTE,
        pod -> {
          if (fleet.now() == electionMillis) {
            fleet.electLeader();
          }
          if (pod.effects.contains(Effect.EXITS)
              && fleet.now() - pod.affectedMillis >= 3 * MINUTE) {
            fleet.redeploy(pod);
          }
        });
    assertBake(Bake.Outcome.ROLLED_BACK);
  }

  @Test
  void aCrashLoopDoesNotPassDuringItsBackoff() {
    deploy(Style.OWN, 2);
    bake(null);
    for (int backoffSeconds : List.of(200, 500)) {
      fleet.run(10 * SECOND);
      fleet.stop(deploy(Style.OWN, 1).get(0));
      fleet.run(backoffSeconds * SECOND);
    }
    assertBake(Bake.Outcome.UNVERIFIED);
  }

  @Test
  void anAutoscalerMayRemoveNewProcessesOneByOne() {
    deploy(Style.OWN, 2);
    bake(null);
    fleet.run(MINUTE);
    for (Pod added : deploy(Style.OWN, 9)) {
      fleet.stop(added);
      fleet.run(MINUTE);
    }
    assertBake(Bake.Outcome.PASSED);
  }

  @Test
  void aNewLeaderDoesNotTakeAFailedStartForAProcessThatNeverRegisters() {
    Pod pod = deploy(Style.WATCHER, 1).get(0);
    bake(null);
    fleet.run(8 * MINUTE);
    fleet.stop(pod);
    fleet.run(10 * SECOND);
    fleet.electLeader();
    Pod broken = fleet.create("cart", Style.WATCHER);
    broken.isBadBuild = true;
    fleet.start(broken);
    fleet.run(18 * MINUTE);
    assertBake(Bake.Outcome.FAILED);
  }

  @Test
  void aNewLeaderDoesNotPassAChangeBetweenTwoFailures() {
    deploy(Style.OWN, 2);
    bake(null);
    fleet.run(9 * MINUTE);
    fleet.run(40 * SECOND, pod -> fleet.setUnready(pod, true));
    fleet.run(10 * SECOND, pod -> fleet.setUnready(pod, false));
    fleet.electLeader();
    fleet.run(100 * SECOND);
    assertBake(Bake.Outcome.BAKING);
    fleet.run(MINUTE);
    assertBake(Bake.Outcome.PASSED);
  }

  @Test
  void aDeploymentOfWorkersDoesNotClearAChangeThatEndsThem() {
    deploy(Style.JOB, 2);
    fleet.author.commit(
        Fleet.plan("10:5m,100").withChecks(new RolloutChecks(true, null, 0)),
        Effect.EXITS,
        "cart.yml");
    Consumer<Pod> exits =
        pod -> {
          if (pod.hasCanary && fleet.now() - pod.affectedMillis >= 65 * SECOND) {
            fleet.redeploy(pod);
          }
        };
    fleet.run(4 * MINUTE, exits);
    assertTrue(fleet.rollout().first().roster().has(Phase.WITHDRAWN), fleet.outcome());
    List.copyOf(fleet.pods).forEach(fleet::redeploy);
    fleet.run(10 * MINUTE, exits);
    assertOutcome("halted");
  }

  @Test
  void aBakeTimeStaysUnverifiedHoweverLateTheNextLeaderComes() {
    deploy(Style.OWN, 2);
    bake(null);
    fleet.runWithoutLeader(180 * MINUTE);
    assertBake(Bake.Outcome.UNVERIFIED);
    fleet.run(MINUTE);
    assertBake(Bake.Outcome.UNVERIFIED);
    assertEquals(1, fleet.events().size());
  }

  @Test
  void aPassWhoseRecordHasExpiredIsNotReported() {
    deploy(Style.OWN, 2);
    bake(null);
    fleet.run(11 * MINUTE);
    assertEquals(
        "2 of 2 processes used the change, for up to 590 s. The verdict rests only on their status in the registry.",
        fleet.bake("cart.yml").why().text());
    fleet.store.submitFromOtherNode(
        new Command.Transact(List.of(), List.of(new Change.DeleteSubtree(Bake.path(Fleet.NS)))));
    fleet.runWithoutLeader(1_500 * MINUTE);
    fleet.run(MINUTE);
    assertEquals(List.of(), fleet.events());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void twoBurstsOfTheMetricRollNothingBack(int processes) {
    deploy(Style.OWN, processes);
    long start = fleet.now();
    fleet.prometheus =
        (namespace, check, query) -> {
          long seconds = (fleet.now() - start) / SECOND;
          boolean isHigh = (seconds >= 40 && seconds <= 65) || (seconds >= 140 && seconds <= 175);
          return CompletableFuture.completedFuture(OptionalDouble.of(isHigh ? 1 : 0));
        };
    bake(HostileWorld.metric());
    fleet.run(11 * MINUTE);
    assertBake(Bake.Outcome.PASSED);
    assertEquals(List.of(), fleet.events());
  }

  /** The bake time may end just as its only failing process gets the change back. */
  @ParameterizedTest
  @ValueSource(ints = {520, 540, 560, 580})
  void aMetricPassesNothingWithoutItsSuspects(int onsetSeconds) {
    Pod victim = deploy(Style.WATCHER, 3).get(0);
    bake(HostileWorld.metric());
    fleet.run(onsetSeconds * SECOND);
    fleet.prometheus =
        (namespace, check, query) -> {
          boolean isWithdrawn = victim.hasCanary;
          boolean isHigh = !isWithdrawn && query.replace("\\", "").contains(victim.address + ":");
          return CompletableFuture.completedFuture(OptionalDouble.of(isHigh ? 1 : 0));
        };
    fleet.run(3 * MINUTE);
    assertNotEquals(Bake.Outcome.PASSED, fleet.bake("cart.yml").outcome());
  }

  @Test
  void aMetricThatWasHighBeforeDoesNotWithdrawItsFixUnderAnyLeader() {
    deploy(Style.OWN, 3);
    fleet.author.publish("cart-prod.yml", Effect.ERRORS);
    fleet.run(MINUTE);
    fleet.author.commit(
        PLAN.withChecks(new RolloutChecks(true, HostileWorld.metric(), 0)),
        Effect.GOOD,
        "cart.yml");
    fleet.run(MINUTE);
    fleet.electLeader();
    fleet.run(5 * MINUTE);
    assertEquals(1, fleet.canaries().size());
    assertOutcome("running: The metric query for cart (prod) is above its limit, as it was before");

    fleet.canaries().get(0).effects = Set.of();
    fleet.run(MINUTE);
    assertOutcome("published");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStartRightAfterAWriteDoesNotHideAnOlderIncident(boolean isOlder) {
    deploy(Style.READS_ONCE, 3);
    long onsetMillis = isOlder ? 0 : fleet.now() + 10 * SECOND;
    fleet.prometheus =
        (namespace, check, query) ->
            CompletableFuture.completedFuture(OptionalDouble.of(fleet.now() > onsetMillis ? 1 : 0));
    bake(HostileWorld.metric());
    Pod first = fleet.create("cart", Style.READS_ONCE);
    first.startupMillis = 10 * SECOND;
    fleet.start(first);
    fleet.run(MINUTE);
    assertEquals(isOlder, fleet.bake("cart.yml").roster().retests().isEmpty());
  }

  @Test
  void aFailedQueryIsNoPassWhenAnotherCommitBorrowsTheOnlyProcess() {
    deploy(Style.OWN, 1);
    var source = new SimulatedSource(fleet, true);
    fleet.author.configure(
        ChangeRule.Update.NONE, PLAN.withChecks(new RolloutChecks(true, HostileWorld.metric(), 0)));
    fleet.prometheus =
        (namespace, check, query) -> CompletableFuture.failedFuture(new IOException("refused"));
    source.commit("application.yml", fleet.author.content(Effect.GOOD));
    fleet.run(3 * MINUTE);
    source.commit("cart.yml", fleet.author.content(Effect.GOOD));
    fleet.run(10 * MINUTE);
    assertEquals(2, ChangeRollout.list(fleet.store.local(), Fleet.NS).size());
  }

  /** The application does start without any file, so a retest would reproduce its failure. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anApplicationThatHasNeverRunCannotDeleteItsFirstFiles(boolean skipsRetest) {
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(
            new RolloutChecks(false, null, 10 * MINUTE, false, skipsRetest, false)));
    fleet.author.commit(null, Effect.GOOD, "cart.yml", "gate.yml");
    fleet.deploy("gate", Style.OWN, 1);
    for (int i = 0; i < 26; i++) {
      if (fleet.bake("cart.yml").roster().has(Phase.WITHDRAWN)) {
        fleet.start(fleet.create("cart", Style.OWN));
      } else {
        fleet.failToStart(fleet.create("cart", Style.OWN));
      }
      fleet.run(MINUTE);
    }
    assertBake(Bake.Outcome.FAILED);
    assertNotNull(Configs.find(fleet.store.local(), Fleet.NS, "gate.yml"));
  }

  @ParameterizedTest
  @CsvSource({
    "WITHDRAWN, WRONG_PASSWORD, halted",
    "REPEATED, WRONG_PASSWORD, halted",
    "WITHDRAWN, GOOD, published"
  })
  void aRetestThatTheLastReleaseHasStoredFinishes(Phase phase, Effect effect, String outcome) {
    Pod pod = deploy(Style.OWN, 3).get(0);
    fleet.author.commit(PLAN, effect, "cart.yml");
    String roster =
        """
        retest cart/prod/ {"phase":"%s","cause":"UNHEALTHY","sinceMillis":%d,"wellBefore":3,\
        "onsetMillis":0,"wasInUse":true,"clients":["%s"],"account":"1 canary instance(s) of 'cart' turned unhealthy."}
        """
            .formatted(phase, fleet.now(), pod.client());
    fleet.put(fleet.rollout().path().child("canaries"), Bytes.utf8(roster), TreePMap.empty());
    fleet.electLeader();
    fleet.run(6 * MINUTE);
    assertOutcome(outcome);
  }
}
