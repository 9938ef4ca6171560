package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import dev.muster.supervision.traffic.HiddenHarm;
import dev.muster.supervision.traffic.Traffic;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes are judged by what fails inside their processes, while all requests succeed. */
@Tag("gate")
class SourceSignalTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60_000;
  private static final RolloutPlan PLAN = Fleet.plan("10:2m,100");

  private Fleet fleet = new Fleet(5 * SECOND);
  private double requestsPerSecond = 5;
  private HiddenHarm harm = HiddenHarm.WRONG_DATABASE;
  private Predicate<Pod> isHarmed = pod -> pod.effects.contains(Effect.ERRORS);
  private Predicate<Pod> isLoggerOff = pod -> false;

  @AfterEach
  void close() {
    fleet.close();
  }

  private void run(long millis) {
    fleet.run(
        millis,
        pod -> {
          pod.requestsPerSecond = requestsPerSecond;
          pod.sources =
              (counter, tick) -> {
                counter.setOff("com.acme", isLoggerOff.test(pod));
                counter.setOff("unused", pod.hasCanary);
                counter.log("noisy", tick.events(20));
                harm.addTo(counter, tick, isHarmed.test(pod));
              };
        });
  }

  private void deployAndCommit(int processes, Effect effect) {
    fleet.deploy("cart", requestsPerSecond == 0 ? Style.JOB : Style.OWN, processes);
    run(10 * MINUTE);
    fleet.author.commit(PLAN, effect, "cart.yml");
  }

  private void assertOutcome(long afterMillis, String pattern) {
    run(afterMillis);
    assertTrue(fleet.outcome().matches(pattern + ".*"), fleet.outcome());
  }

  @ParameterizedTest
  @EnumSource
  void eachHiddenHarmHalts(HiddenHarm each) {
    harm = each;
    deployAndCommit(2, Effect.ERRORS);
    assertOutcome(8 * MINUTE, "halted: .* (errors from|calls through) `\\w+`");
  }

  @ParameterizedTest
  @CsvSource({"1, 240", "3, 110"})
  void theHaltNamesTheSourceAndTheOverride(int processes, int seconds) {
    deployAndCommit(processes, Effect.ERRORS);
    assertOutcome(
        seconds * SECOND,
        "halted: cart .prod.: pod-\\S+ logged \\d+ errors from `PaymentAdvice` with the change,"
            + " and none in the 10 minutes before.*resume --requests ignore cart.yml'.");
    fleet.author.update(plan ->
        plan.withChecks(plan.checks().ignoringRequests()).withStatus(RolloutStatus.RUNNING, ""));
    assertOutcome(150 * SECOND, "published");
  }

  @Test
  void aWorkerIsJudged() {
    requestsPerSecond = 0;
    harm = HiddenHarm.FREQUENT_JOB;
    deployAndCommit(2, Effect.ERRORS);
    assertOutcome(2 * MINUTE, "halted");
  }

  @ParameterizedTest
  @CsvSource({"60, published", "999, halted: .*without the change stayed healthy"})
  void aNewProcessIsComparedWithItsPeersAfterItsWarmUp(int seconds, String outcome) {
    deployAndCommit(2, Effect.RESTART);
    run(20 * SECOND);
    Pod started = fleet.redeploy(fleet.pods.get(0));
    isHarmed = pod -> pod == started && fleet.now() - pod.readyMillis < seconds * SECOND;
    assertOutcome(150 * SECOND, outcome);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 20, 45, 75})
  void aLeaderWithoutAnyCountsStillHalts(int afterSeconds) {
    deployAndCommit(3, Effect.ERRORS);
    run(afterSeconds * SECOND);
    fleet.traffic = new Traffic(fleet::now);
    fleet.electLeader();
    assertOutcome(4 * MINUTE, "halted");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30, 70})
  void aCorrectionThatIsJustAsBadHaltsToo(int afterSeconds) {
    deployAndCommit(2, Effect.ERRORS);
    assertOutcome(110 * SECOND, "halted");
    fleet.author.abort();
    run(afterSeconds * SECOND);
    fleet.author.commit(PLAN, Effect.ERRORS, "cart.yml");
    assertOutcome(4 * MINUTE, "halted");
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "3, 1", "3, 99"})
  void anOutageOfADependencyOnlyDelaysAChange(int processes, int minutes) {
    deployAndCommit(processes, Effect.GOOD);
    run(20 * SECOND);
    long endMillis = fleet.now() + minutes * MINUTE;
    isHarmed = any -> fleet.now() < endMillis;
    assertOutcome(MINUTE, "running: .*withdrew the change");
    assertOutcome(12 * MINUTE, "published");
  }

  @Test
  void aLoggerThatTheChangeTurnsOnIsSkippedAndNamed() {
    isLoggerOff = isHarmed.negate();
    deployAndCommit(2, Effect.ERRORS);
    assertOutcome(150 * SECOND, "published");
    String basis =
        ChangeRecord.read(
                ChangeRecord.newestFirst(fleet.store.local(), Fleet.NS).findFirst().orElseThrow())
            .canary()
            .reason();
    assertTrue(
        basis.matches(".*their error counts.*from `com.acme.PaymentAdvice` were not compared.*"),
        basis);
  }

  @Test
  void aPublishedChangeStaysAndDoesNotPass() {
    fleet.deploy("cart", Style.OWN, 2);
    run(5 * MINUTE);
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(false, null, 2 * MINUTE)));
    fleet.author.publish("cart.yml", Effect.ERRORS);
    run(5 * MINUTE);
    assertEquals(Bake.Outcome.FAILED, fleet.bake("cart.yml").outcome());
    assertTrue(fleet.pods.stream().allMatch(isHarmed));
  }
}
