package dev.muster.supervision.controller;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.format.selector.Selector;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import dev.muster.supervision.traffic.Regression;
import dev.muster.supervision.traffic.Traffic;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes are judged by the requests that their processes serve, while health stays green. */
@Tag("gate")
class RequestSignalTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60_000;
  private static final RolloutPlan PLAN = Fleet.plan("10:2m,100");

  private Fleet fleet = new Fleet(SECOND);
  private double requestsPerSecond = 5;
  private double usualErrorShare;
  private Regression.Kind harm = Regression.Kind.SERVER_ERRORS;
  private Predicate<Pod> isHarmed = pod -> pod.effects.contains(Effect.ERRORS);

  /** The processes at which 15% of the requests take two seconds. */
  private Predicate<Pod> hasSlowTail = pod -> false;

  private int exposedSeconds;

  @AfterEach
  void close() {
    fleet.close();
  }

  private void run(long millis) {
    fleet.run(
        millis,
        pod -> {
          Regression.Kind own = isHarmed.test(pod) ? harm : null;
          exposedSeconds += pod.hasCanary ? 1 : 0;
          pod.requestsPerSecond = requestsPerSecond;
          pod.serverErrorShare = own == Regression.Kind.SERVER_ERRORS ? 1 : usualErrorShare;
          pod.clientErrorShare = own == Regression.Kind.CLIENT_ERRORS ? 1 : 0;
          boolean isSlow = own == Regression.Kind.SLOW;
          pod.latencyMillis = isSlow ? 3_000 : hasSlowTail.test(pod) ? 2_000 : 5;
          pod.latencyShare = isSlow ? 1 : 0.15;
        });
  }

  private void deploy(int processes) {
    fleet.deploy("cart", Style.OWN, processes);
    run(30 * SECOND);
  }

  private void commit(Effect effect) {
    fleet.author.commit(PLAN, effect, "cart.yml");
  }

  private void assertOutcome(long afterMillis, String start) {
    run(afterMillis);
    assertTrue(fleet.outcome().startsWith(start), fleet.outcome());
  }

  private String basis() {
    return ChangeRecord.read(
            ChangeRecord.newestFirst(fleet.store.local(), Fleet.NS).findFirst().orElseThrow())
        .canary()
        .reason();
  }

  @ParameterizedTest
  @CsvSource({
    "SERVER_ERRORS, 3, 40, failed",
    "SERVER_ERRORS, 1, 150, failed",
    "CLIENT_ERRORS, 3, 40, returned a 4xx status for",
    "SLOW, 3, 50, took over 250 ms for"
  })
  void aBadValueHaltsWithItsNumbersAndItsOverride(
      Regression.Kind kind, int processes, int seconds, String verb) {
    harm = kind;
    deploy(processes);
    commit(Effect.ERRORS);
    run(seconds * SECOND);
    String sentence = " (\\d+) of \\1 requests with the change, and 0 of \\d+ without it.";
    assertTrue(
        fleet
            .outcome()
            .matches(
                "halted: cart .prod.: pod-\\S+ "
                    + verb
                    + sentence
                    + ".*resume --requests ignore cart.yml'."),
        fleet.outcome());

    assertTrue(exposedSeconds <= 30, exposedSeconds + " s");
    RolloutPlan halted = Rollouts.find(fleet.store.local(), Fleet.NS, "cart.yml").plan();
    assertTrue(halted.has(RolloutCondition.MAY_BE_INTENDED));

    fleet.author.update(plan ->
        plan.withChecks(plan.checks().ignoringRequests()).withStatus(RolloutStatus.RUNNING, ""));
    assertOutcome(130 * SECOND, "published");
    assertTrue(basis().endsWith("rests only on their status in the registry."), basis());
  }

  @Test
  void theOverrideKeepsTheApprovals() {
    RolloutPlan approved = PLAN.withApprovals(2);
    assertEquals(
        2,
        approved
            .withChecks(PLAN.checks().ignoringRequests())
            .inheritApprovals(approved)
            .approvals());
  }

  @Test
  void aValueThatHarmsTheOtherProcessesTooHalts() {
    isHarmed = any -> !fleet.canaries().isEmpty();
    deploy(3);
    commit(Effect.GOOD);
    assertOutcome(150 * SECOND, "halted");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 6, 20, 28, 45})
  void aCorrectionThatIsJustAsBadHaltsToo(int afterSeconds) {
    deploy(1);
    commit(Effect.ERRORS);
    run(afterSeconds * SECOND);
    fleet.author.abort();
    commit(Effect.ERRORS);
    assertOutcome(3 * MINUTE, "halted");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 10, 24})
  void aLeaderWithoutAnyCountsStillHalts(int afterSeconds) {
    deploy(3);
    commit(Effect.ERRORS);
    run(afterSeconds * SECOND);
    fleet.traffic = new Traffic(fleet::now);
    fleet.electLeader();
    assertOutcome(3 * MINUTE, "halted");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lostCountsAreNoEvidence(boolean losesHistory) {
    deploy(3);
    commit(Effect.GOOD);
    run(MINUTE);
    fleet.dropsCounts = true;
    fleet.traffic = losesHistory ? new Traffic(fleet::now) : fleet.traffic;
    fleet.electLeader();
    assertOutcome(4 * MINUTE, "running: Processes of cart (prod) have stopped sending");
    fleet.dropsCounts = false;
    assertOutcome(10 * SECOND, "published");
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.2, 1})
  void failuresThatAreOlderThanTheChangeDoNotDelayIt(double share) {
    deploy(3);
    usualErrorShare = share;
    run(20 * SECOND);
    commit(Effect.GOOD);
    assertOutcome(130 * SECOND, "published");
    assertTrue(
        basis()
            .matches(
                "1 of 3 processes .* their status in the registry and their requests. It covers \\d+ requests."),
        basis());
  }

  @Test
  void anOutageThatHasEndedDoesNotExcuseACanary() {
    usualErrorShare = 1;
    deploy(3);
    commit(Effect.ERRORS);
    run(20 * SECOND);
    usualErrorShare = 0;
    assertOutcome(3 * MINUTE, "halted");
  }

  @ParameterizedTest
  @CsvSource({
    "SLOW, 5, ERRORS, halted",
    "SLOW, 10, ERRORS, halted",
    "SLOW, 13, ERRORS, halted",
    "SLOW, 20, ERRORS, halted",
    "SLOW, 10, GOOD, published",
    "SERVER_ERRORS, 10, ERRORS, halted",
    "SERVER_ERRORS, 10, GOOD, published"
  })
  void aShortIncidentJustBeforeAChangeDoesNotExcuseACanary(
      Regression.Kind kind, int seconds, Effect effect, String outcome) {
    harm = kind;
    deploy(3);
    Predicate<Pod> byChange = isHarmed;
    isHarmed = pod -> true;
    run(seconds * SECOND);
    commit(effect);
    isHarmed = byChange;
    assertOutcome(3 * MINUTE, outcome);
  }

  /** The tail is too small to be a failure, but it raises the bound for a slow request to 10 s. */
  @ParameterizedTest
  @CsvSource({
    "012, '', ERRORS, halted",
    "012, '', GOOD, published",
    "012, 0, GOOD, published",
    "012, 012, GOOD, published",
    "0, 0, GOOD, published"
  })
  void aSlowTailThatIsOverDoesNotExcuseACanary(
      String before, String after, Effect effect, String outcome) {
    harm = Regression.Kind.SLOW;
    requestsPerSecond = 20;
    hasSlowTail = pod -> before.contains(indexOf(pod));
    deploy(3);
    commit(effect);
    hasSlowTail = pod -> after.contains(indexOf(pod));
    assertOutcome(135 * SECOND, outcome);
  }

  @ParameterizedTest
  @CsvSource({"SLOW, 3, 10, 0", "SLOW, 4, 50, 03", "SERVER_ERRORS, 4, 50, 03"})
  void processesThatWereAlwaysWorseThanTheirPeersAreNotSuspected(
      Regression.Kind kind, int processes, int percent, String canaries) {
    harm = kind;
    isHarmed = pod -> canaries.contains(indexOf(pod));
    deploy(processes);
    fleet.author.commit(Fleet.plan(percent + ":2m,100"), Effect.GOOD, "cart.yml");
    run(5 * SECOND);
    assertEquals(canaries, fleet.canaries().stream().map(this::indexOf).collect(joining()));
    assertOutcome(130 * SECOND, "published");
  }

  private String indexOf(Pod pod) {
    return Integer.toString(fleet.pods.indexOf(pod));
  }

  @Test
  void aCanaryThatRecoversFromASlowMomentLaterThanItsPeersPasses() {
    harm = Regression.Kind.SLOW;
    deploy(3);
    isHarmed = pod -> true;
    run(10 * SECOND);
    commit(Effect.GOOD);
    run(2 * SECOND);
    Pod canary = fleet.canaries().get(0);
    isHarmed = pod -> pod == canary;
    run(MINUTE);
    isHarmed = pod -> false;
    assertOutcome(6 * MINUTE, "published");
  }

  @ParameterizedTest
  @CsvSource({
    "GOOD, SERVER_ERRORS, 0.0001, published",
    "ERRORS, SERVER_ERRORS, 5, halted",
    "ERRORS, CLIENT_ERRORS, 5, halted"
  })
  void anApplicationMayHaveBeenIdle(
      Effect effect, Regression.Kind kind, double laterRate, String outcome) {
    harm = kind;
    requestsPerSecond = 0.0001;
    deploy(1);
    commit(effect);
    run(10 * SECOND);
    requestsPerSecond = laterRate;
    assertOutcome(3 * MINUTE, outcome);
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 20", "1, 2, 90", "1, 2, 999", "1, 0.1, 999", "3, 2, 999"})
  void aScannerThatFindsAnIdleApplicationOnlyDelaysACanary(
      int processes, double rate, int seconds) {
    harm = Regression.Kind.CLIENT_ERRORS;
    isHarmed = any -> true;
    requestsPerSecond = 0.0001;
    deploy(processes);
    commit(Effect.GOOD);
    run(10 * SECOND);
    requestsPerSecond = rate;
    run(seconds * SECOND);
    isHarmed = any -> false;
    assertOutcome((1_000 - seconds) * SECOND, "published");
  }

  @ParameterizedTest
  @CsvSource({"50, published", "999, running: cart (prod)"})
  void aNewProcessMayBeSlowForAMinuteEvenIfTheStepIsShorter(int slowSeconds, String outcome) {
    harm = Regression.Kind.SLOW;
    deploy(3);
    fleet.author.commit(Fleet.plan("10:10s,100"), Effect.RESTART, "cart.yml");
    run(5 * SECOND);
    Pod started = fleet.redeploy(fleet.pods.get(0));
    isHarmed = pod -> pod == started && fleet.now() - pod.readyMillis < slowSeconds * SECOND;
    assertOutcome(90 * SECOND, outcome);
  }

  @ParameterizedTest
  @CsvSource({"999, halted", "1, published"})
  void aCanaryThatFailsItsFewRequestsDoesNotPass(int failures, String outcome) {
    requestsPerSecond = 0.00001;
    deploy(3);
    commit(Effect.GOOD);
    for (int i = 0; i < 30 && fleet.outcome().startsWith("running"); i++) {
      run(50 * SECOND);
      if (i < failures) {
        fleet.canaries().forEach(pod -> pod.meter.failOne());
      }
    }
    assertOutcome(0, outcome);
  }

  @Test
  void aDoubtThatNoFurtherRequestSettlesHaltsWithTheOverride() {
    requestsPerSecond = 0.00001;
    deploy(1);
    commit(Effect.GOOD);
    for (int i = 0; i < 3; i++) {
      run(30 * SECOND);
      fleet.pods.get(0).meter.failOne();
    }
    assertOutcome(4 * MINUTE, "running: cart (prod): Most requests");
    assertOutcome(2 * MINUTE, "halted");
    assertEquals(
        List.of(
            ReasonKind.ABOUT,
            ReasonKind.FEW_AND_FAILING,
            ReasonKind.INCONCLUSIVE,
            ReasonKind.SEE_LOG,
            ReasonKind.CHANGED_KEYS,
            ReasonKind.IGNORE_REQUESTS),
        fleet.rollout().plan().why().kinds());
  }

  @ParameterizedTest
  @CsvSource({
    "GOOD, 0.00001, 5, halted",
    "RESTART, 0.00001, 5, halted",
    "RESTART, 0.5, 5, published",
    "GOOD, 0.00001, 0.00001, published"
  })
  void aCanaryMustKeepTheTrafficThatItsPeersKeep(
      Effect effect, double ownRate, double peerRate, String outcome) {
    deploy(2);
    commit(effect);
    run(3 * SECOND);
    if (effect == Effect.RESTART) {
      fleet.redeploy(fleet.canaries().get(0));
    }
    fleet.run(8 * MINUTE, pod -> pod.requestsPerSecond = pod.hasCanary ? ownRate : peerRate);
    assertOutcome(0, outcome);
  }

  @ParameterizedTest
  @CsvSource({"GOOD, 0", "GOOD, 1", "RESTART, 0", "RESTART, 1"})
  void aStandbyNeedsNoTraffic(Effect effect, int activeIndex) {
    Pod active = fleet.deploy("cart", Style.OWN, 2).get(activeIndex);
    Consumer<Pod> load = pod -> pod.requestsPerSecond = pod == active ? 5 : 0.00001;
    fleet.run(MINUTE, load);
    commit(effect);
    fleet.run(5 * SECOND, load);
    if (effect == Effect.RESTART) {
      fleet.redeploy(fleet.pods.get(1 - activeIndex));
    }
    fleet.run(140 * SECOND, load);
    assertOutcome(0, "published");
  }

  @Test
  void aSlowMomentAfterEachRefreshIsNoFailure() {
    harm = Regression.Kind.SLOW;
    requestsPerSecond = 20;
    deploy(3);
    isHarmed = pod -> fleet.now() - pod.affectedMillis < 2 * SECOND;
    commit(Effect.ERRORS);
    assertOutcome(130 * SECOND, "published");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aKillSwitchInAnotherFileOnlyDelaysACanary(int processes) {
    deploy(processes);
    commit(Effect.GOOD);
    run(20 * SECOND);
    fleet.author.publish("cart-prod.yml", Effect.ERRORS);
    assertOutcome(6 * MINUTE, "published");
  }

  @Test
  void ignoredRequestsStayIgnoredInTheNamespacesBakeTime() {
    deploy(3);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(false, null, MINUTE)));
    fleet.author.commit(
        PLAN.withChecks(PLAN.checks().ignoringRequests()), Effect.ERRORS, "cart.yml");
    run(4 * MINUTE);
    assertEquals(Bake.Outcome.PASSED, fleet.bake("cart.yml").outcome());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void peersAreAControlWheneverTheirCountsArrive(int offsetSeconds) {
    for (int i = 0; i < 3; i++) {
      deploy(1);
      run(2 * SECOND);
    }
    run(offsetSeconds * SECOND);
    commit(Effect.ERRORS);
    assertOutcome(40 * SECOND, "halted");
  }

  @Test
  void aToleranceDoesNotCoverTheOnlyCanary() {
    deploy(3);
    fleet.author.commit(RolloutPlan.of(PLAN.steps(), Selector.all(), 1), Effect.ERRORS, "cart.yml");
    assertOutcome(MINUTE, "halted");
  }

  @ParameterizedTest
  @CsvSource({"false, published", "true, halted"})
  void noBakeTimeDeclinesTheSignalOnlyForASingleChange(boolean isDefault, String outcome) {
    RolloutPlan plan = PLAN.withChecks(new RolloutChecks(false, null, 0, true, false, false));
    deploy(3);
    fleet.author.configure(ChangeRule.Update.NONE, isDefault ? plan : null);
    fleet.author.commit(plan, Effect.ERRORS, "cart.yml");
    assertOutcome(130 * SECOND, outcome);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aKillSwitchStaysOnEveryProcessAndDoesNotPass(boolean isReader) {
    deploy(0);
    Stream.generate(() -> fleet.create("cart", Style.OWN))
        .limit(2)
        .forEach(pod -> fleet.start(isReader ? pod.asReader() : pod));
    run(30 * SECOND);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(true, null, MINUTE, false, true, false)));
    fleet.author.publish("cart.yml", Effect.ERRORS);
    run(3 * MINUTE);
    assertEquals(Bake.Outcome.FAILED, fleet.bake("cart.yml").outcome());
    assertEquals(0, exposedSeconds);
    assertTrue(fleet.pods.stream().allMatch(isHarmed));
  }

  @Test
  void aBakeTimeUsesTheBaselineFromBeforeItsCanary() {
    deploy(1);
    fleet.author.commit(
        PLAN.withChecks(new RolloutChecks(false, null, MINUTE)), Effect.GOOD, "cart.yml");
    run(MINUTE);
    var before = fleet.rollout().first().roster().baselines();
    assertOutcome(80 * SECOND, "published");
    assertEquals(
        before.get(before.firstKey()),
        fleet.bake("cart.yml").roster().baselines().get(before.firstKey()));
  }
}
