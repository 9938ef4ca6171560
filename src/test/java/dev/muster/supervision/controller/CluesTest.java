package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A halt names its cause, a late step its reason, and a pass what it has not judged. */
class CluesTest extends SupervisedFleet {
  private static final long MINUTE = 60_000;
  private static final String KEYS = "The change edits `effect`, `version` in cart.yml.";

  /** Returns what the timeline keeps of the latest rollout. */
  private Reason recorded() {
    return ChangeRecord.read(
            ChangeRecord.newestFirst(fleet.store.local(), Fleet.NS).findFirst().orElseThrow())
        .canary()
        .why();
  }

  private static void assertSays(Reason reason, String... parts) {
    String text = reason.text(any -> true);
    assertTrue(Stream.of(parts).allMatch(text::contains), text);
  }

  /** Checks a halt, and that it points to the log of the first canary around its start. */
  private void assertHalt(String cause) {
    await(10, () -> fleet.rollout().first().isHalted());
    assertFalse(fleet.events().toString().contains("`version`"), "an event names no key");
    run(MINUTE);
    fleet.author.abort();
    assertSays(recorded(), cause, KEYS);
    Pod canary = fleet.exposed.iterator().next();
    List<String> log =
        recorded().filter(each -> each.kind() == ReasonKind.SEE_LOG).statements().get(0).values();
    assertTrue(
        Set.of(canary.client(), "pod-" + canary.address).contains(log.get(0)), log::toString);
    assertEquals(
        (double) canary.readyMillis, (double) Instant.parse(log.get(1)).toEpochMilli(), 30_000);
  }

  @ParameterizedTest
  @CsvSource({
    "REPORTED_CRASH, the bean dataSource failed with SQLException",
    "UNREADY, Its check said: \"DOWN: db\"",
    "ERRORS, errors from `Checkout`"
  })
  void aHaltKeepsItsCause(Symptom symptom, String cause) {
    template =
        pod ->
            pod.sources =
                (counter, tick) ->
                    counter.log("com.acme.Checkout", failsRequests.test(pod) ? 2 : 0);
    deploy(3, "cart");
    afflict(symptom, commit("cart.yml"));
    assertHalt(cause);
  }

  @Test
  void aDoubtHasCluesToo() {
    deploy(2, "cart");
    getsNoTraffic = commit("cart.yml");
    assertHalt("Almost no requests");
  }

  @Test
  void aLateStepSaysWhatItWaitsForAndAlertsNobody() {
    deploy(3, "cart");
    startupMillis = 3 * MINUTE;
    commit("cart.yml");
    run(3 * MINUTE);
    assertEquals(Set.of(RolloutCondition.OVERDUE), fleet.rollout().plan().conditions());
    assertSays(fleet.rollout().plan().why(), "is still starting");
    await(10, () -> fleet.outcome().equals("running: 50%"));
    assertEquals(List.of(), fleet.events());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 20})
  void aPassListsTheErrorsOfAWorkerThatHasStopped(int minutes) {
    Set<Pod> stopped = new HashSet<>();
    template =
        pod ->
            pod.sources =
                (counter, tick) ->
                    counter.log("com.acme.Job", pod.hasCanary && stopped.add(pod) ? 3 : 0);
    deploy(Style.JOB, 2, "cart");
    fleet.author.commit(Fleet.plan("10:" + minutes + "m,100"), Effect.GOOD, "cart.yml");
    await(minutes + 1, () -> fleet.rollout() == null);
    assertSays(
        recorded(),
        "rests only on the absence of rejections",
        "too few",
        "3 errors from `Job`",
        "No work was seen in cart");
  }

  @Test
  void aPassDoesNotListUsualErrors() {
    template = pod -> pod.sources = (counter, tick) -> counter.log("noisy", 2);
    deploy(2, "cart");
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    await(5, () -> fleet.rollout() == null);
    assertEquals(
        List.of(ReasonKind.USED_BY, ReasonKind.RESTS_ON, ReasonKind.REQUEST_TOTAL),
        recorded().kinds());
  }
}
