package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A canary's failure halts a change only if the change is its cause. */
@Tag("gate")
class CanaryRetestTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60_000;
  private static final RolloutPlan WAITING = Fleet.plan("10:2m,100");
  private static final RolloutPlan PLAN = WAITING.withChecks(new RolloutChecks(true, null, 0));
  private static final RolloutPlan MEASURED =
      WAITING.withChecks(new RolloutChecks(true, HostileWorld.metric(), 0));

  private final Fleet fleet = new Fleet(2 * SECOND);
  private long request;

  @AfterEach
  void close() {
    fleet.close();
  }

  private void commit(RolloutPlan plan, Effect effect) {
    fleet.run(4 * SECOND);
    request = fleet.author.commit(plan, effect, "application.yml");
    fleet.run(4 * SECOND);
  }

  private void assertOutcome(String start) {
    assertTrue(fleet.outcome().startsWith(start), fleet.outcome());
  }

  private void assertPublished(String... untried) {
    fleet.run(5 * MINUTE);
    assertOutcome("published");
    State state = fleet.store.local();
    assertEquals(
        List.of(untried),
        RolloutNotes.untried(
            state, Fleet.NS, ChangeRequest.find(state, Fleet.NS, request).publishedRevision()));
  }

  private void setMetric(OptionalDouble value) {
    fleet.prometheus = (namespace, url, query) -> CompletableFuture.completedFuture(value);
  }

  @ParameterizedTest
  @CsvSource({"1, 18", "3, 18", "3, 900"})
  void anOutageOfAllProcessesOnlyDelays(int instances, int seconds) {
    fleet.deploy("cart", Style.OWN, instances);
    commit(PLAN, Effect.GOOD);
    fleet.pods.forEach(pod -> fleet.setUnready(pod, true));
    fleet.run(seconds * SECOND);
    assertOutcome("running");
    fleet.pods.forEach(pod -> fleet.setUnready(pod, false));
    assertPublished();
  }

  @Test
  void aBurstOfErrorsOnlyDelaysAndStaysInTheTimeline() {
    fleet.deploy("cart", Style.OWN, 3);
    commit(MEASURED, Effect.GOOD);
    fleet.run(MINUTE);
    setMetric(OptionalDouble.of(1));
    fleet.run(15 * SECOND);
    assertEquals(List.of(), fleet.canaries());
    setMetric(OptionalDouble.of(0));
    assertPublished();
    var record =
        ChangeRecord.read(
            ChangeRecord.newestFirst(fleet.store.local(), Fleet.NS).findFirst().orElseThrow());
    assertTrue(
        record.canary().reason().endsWith("The failure did not come back."), record::toString);
  }

  @Test
  void withoutARetestTheFirstFailureHalts() {
    fleet.deploy("cart", Style.OWN, 3);
    commit(
        PLAN.withChecks(new RolloutChecks(true, null, 0, false, true, false)),
        Effect.WRONG_PASSWORD);
    fleet.run(12 * SECOND);
    assertOutcome("halted");
  }

  @Test
  void aWorkerWithoutMetricsIsUntried() {
    fleet.deploy("mail", Style.JOB, 2);
    setMetric(OptionalDouble.empty());
    commit(MEASURED, Effect.GOOD);
    assertPublished("mail");
  }

  @Test
  void anApplicationThatAlreadyRejectsItsFileIsUntried() {
    fleet.deploy("till", Style.OWN, 3);
    fleet.author.publish("till.yml", Effect.WRONG_TYPE);
    commit(PLAN, Effect.GOOD);
    assertPublished("till");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aScriptIsNotWaitedFor(boolean isReader) {
    fleet.deploy("till", Style.OWN, 2);
    Pod script = fleet.create("till", Style.READS_ONCE);
    fleet.stop(fleet.start(isReader ? script.asReader() : script));
    commit(WAITING, Effect.GOOD);
    fleet.run(130 * SECOND);
    assertOutcome("published");
  }

  @Test
  void jobsThatComeAndGoHaltNothing() {
    Pod job = fleet.deploy("report", Style.JOB, 1).get(0);
    commit(PLAN, Effect.GOOD);
    for (int i = 0; i < 15; i++) {
      fleet.run(40 * SECOND);
      job = fleet.redeploy(job);
    }
    assertOutcome("published");
  }

  @Test
  void aProcessThatEndsJustAfterItsRegistrationHasFailedToStart() {
    fleet.deploy("cart", Style.READS_ONCE, 3);
    commit(WAITING, Effect.GOOD);
    Pod canary = fleet.redeploy(fleet.pods.get(0));
    fleet.run(4 * SECOND);
    fleet.stop(canary);
    fleet.run(3 * MINUTE);
    assertTrue(fleet.outcome().contains("could not start"), fleet.outcome());
  }

  @Test
  void aShorterStepDoesNotFailAStartThatHasJustSucceeded() {
    Pod old = fleet.deploy("cart", Style.READS_ONCE, 1).get(0);
    commit(WAITING.withHealthGate("cart"), Effect.GOOD);
    fleet.stop(old);
    Pod canary = fleet.create("cart", Style.READS_ONCE);
    canary.startupMillis = 10 * SECOND;
    fleet.start(canary);
    fleet.run(10 * SECOND);
    fleet.author.update(plan ->
        plan.withSettings(
            plan.audience(), RolloutSteps.parse("10:1s,100"), 0, "cart", plan.checks()));
    fleet.run(20 * SECOND);
    assertOutcome("published");
  }

  @Test
  void aLaptopTakesNoSeat() {
    fleet.deploy("till", Style.OWN, 2);
    commit(WAITING, Effect.CRASH_AT_START);
    assertFalse(fleet.start(fleet.create("till", Style.OWN).asReader()).hasCanary);
    assertTrue(fleet.start(fleet.create("till", Style.OWN)).hasCanary);
  }

  @Test
  void readersHaltACanaryIfTheApplicationHasNoOtherProcess() {
    fleet.start(fleet.create("till", Style.OWN).asReader());
    commit(PLAN, Effect.WRONG_TYPE);
    assertOutcome("halted");
  }

  @ParameterizedTest
  @CsvSource({"3, 65", "1, 6"})
  void aCrashLoopHalts(int instances, int seconds) {
    fleet.deploy("cart", Style.OWN, instances);
    commit(PLAN, Effect.EXITS);
    for (int i = 0; i < 200; i++) {
      fleet.run(2 * SECOND);
      fleet.canaries().stream()
          .filter(pod -> fleet.now() - pod.affectedMillis >= seconds * SECOND)
          .forEach(fleet::redeploy);
    }
    assertOutcome("halted");
    assertTrue(
        fleet.events().get(0).contains("exited. That is the second failure"),
        fleet.events()::toString);
  }

  @Test
  void aProcessThatAwaitsARestartDoesNotClearTheFailureOfOneThatHasStarted() {
    fleet.deploy("cart", Style.OWN, 3);
    commit(PLAN, Effect.RESTART);
    Pod started = fleet.deploy("cart", Style.OWN, 1).get(0);
    fleet.run(20 * SECOND);
    fleet.kill(started);
    // The outage explains its death, so the change is tried again.
    fleet.run(MINUTE, pod -> fleet.setUnready(pod, true));
    fleet.run(10 * MINUTE, pod -> fleet.setUnready(pod, false));
    assertOutcome("running: Restart one process of cart (prod) to try the change again.");
    Pod brief = fleet.deploy("cart", Style.OWN, 1).get(0);
    fleet.run(20 * SECOND);
    fleet.stop(brief);
    fleet.run(10 * MINUTE);
    assertOutcome("running: Restart one process of cart (prod) to try the change again.");
    fleet.deploy("cart", Style.OWN, 1);
    assertPublished();
  }

  @ParameterizedTest
  @CsvSource({"GOOD, published", "WRONG_TYPE, running: Start or restart one process of cart"})
  void theRestartOfOneOfManyCanariesCountsAlthoughItCannotReport(Effect effect, String outcome) {
    fleet.deploy("cart", Style.WATCHER, 40);
    commit(PLAN, effect);
    Pod canary = fleet.canaries().get(0);
    fleet.kill(canary);
    fleet.run(20 * SECOND);
    fleet.stop(canary);
    fleet.start(canary);
    fleet.run(5 * MINUTE);
    assertOutcome(outcome);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aFailedStartIsRememberedAfterAnAbort(int instances) {
    Pod pod = fleet.deploy("cart", Style.OWN, instances).get(0);
    commit(
        PLAN.withChecks(new RolloutChecks(true, null, 0, false, true, false)),
        Effect.CRASH_AT_START);
    fleet.redeploy(pod);
    fleet.run(2 * MINUTE);
    assertOutcome("halted");
    fleet.author.abort();
    commit(PLAN, Effect.CRASH_AT_START);
    fleet.run(10 * MINUTE);
    assertOutcome("running: Restart one process of cart, where an earlier version");
  }

  @Test
  void aHaltIsNotHeldAgainstAnApplicationThatHasNotFailed() {
    Pod pod = fleet.deploy("cart", Style.READS_ONCE, 3).get(0);
    commit(PLAN, Effect.GOOD);
    assertTrue(fleet.redeploy(pod).hasCanary);
    fleet.author.update(plan -> plan.withStatus(RolloutStatus.HALTED, ""));
    fleet.author.abort();
    commit(PLAN, Effect.GOOD);
    assertPublished("cart");
  }

  @Test
  void aValueThatKillsAllWorkersHalts() {
    fleet.deploy("mail", Style.JOB, 2);
    commit(PLAN, Effect.KILLS);
    fleet.run(12 * MINUTE);
    assertOutcome("halted");
  }

  @Test
  void noToleranceCoversAWholeApplication() {
    fleet.deploy("cart", Style.OWN, 2);
    commit(
        RolloutPlan.of(PLAN.steps(), Selector.all(), 2).withChecks(PLAN.checks()),
        Effect.WRONG_TYPE);
    fleet.run(3 * MINUTE);
    assertOutcome("halted");
  }

  /**
   * A Nacos client sends its label {@code muster.client} with its reads, but not as it registers.
   */
  private List<Pod> deployOnOneHost() {
    fleet.deploy("cart", Style.WATCHER, 0);
    List<Pod> pods =
        Stream.of("cart-a", "cart-b")
            .map(name -> fleet.start(fleet.create("cart", Style.WATCHER).behind("10.9.9.9", name)))
            .toList();
    fleet.run(10 * SECOND);
    return pods;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void namedWatchersOnOneHostPassAGoodChange(boolean scalesDown) {
    List<Pod> pods = deployOnOneHost();
    if (scalesDown) {
      fleet.stop(pods.get(0));
      fleet.run(10 * SECOND);
    }
    fleet.author.commit(Fleet.plan("10:2m,100"), Effect.GOOD, "cart.yml");
    fleet.run(MINUTE);
    assertEquals(1, fleet.canaries().size());
    fleet.run(2 * MINUTE);
    assertOutcome("published");
  }

  @ParameterizedTest
  @CsvSource({"WRONG_PASSWORD, running: No canary of cart", "EXITS, halted"})
  void namedWatchersOnOneHostDoNotPassForEachOther(Effect harm, String outcome) {
    deployOnOneHost();
    fleet.author.commit(Fleet.plan("10:2m,100"), harm, "cart.yml");
    for (int i = 0; i < 20; i++) {
      fleet.run(30 * SECOND);
      List<Pod> ended = fleet.stopExiting();
      fleet.run(20 * SECOND);
      ended.forEach(fleet::start);
    }
    assertOutcome(outcome);
    assertEquals(1, fleet.exposed.size());
  }

  @Test
  void aClientBehindAProxyDoesNotGetTheHealthOfOthers() {
    for (int i = 0; i < 3; i++) {
      fleet.start(fleet.create("cart", Style.READS_ONCE).behind("10.9.9.9", "cart-" + i));
    }
    commit(WAITING, Effect.CRASH_AT_START);
    assertTrue(
        fleet.start(fleet.create("cart", Style.READS_ONCE).behind("10.9.9.9", "cart-new"))
            .hasCanary);
    fleet.run(10 * MINUTE);
    assertOutcome("running: No canary of cart (prod) is known to be healthy");
  }

  @Test
  void aNewRosterDoesNotMakeAnAbortOrARollbackRetry() {
    fleet.deploy("cart", Style.READS_ONCE, 3);
    commit(WAITING, Effect.GOOD);
    var write =
        new Command.Transact(
            List.of(
                fleet.rollout().unchanged(), Rollouts.noneStarted(fleet.store.local(), Fleet.NS)),
            List.of());
    assertTrue(fleet.redeploy(fleet.pods.get(0)).hasCanary);
    assertInstanceOf(Reply.Done.class, fleet.store.submit(write).join());

    fleet.author.commit(WAITING, Effect.GOOD, "pay.yml");
    assertInstanceOf(Reply.Rejected.class, fleet.store.submit(write).join());
  }
}
