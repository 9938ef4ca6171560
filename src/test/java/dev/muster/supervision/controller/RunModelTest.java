package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.config.history.Releases;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.rollout.Audience;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.run.Run.Phase;
import dev.muster.supervision.run.RunHistory;
import dev.muster.supervision.run.RunHistory.Ending;
import dev.muster.supervision.run.Runs;
import dev.muster.supervision.run.Use;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares the phases and endings of runs with what the simulated processes really do. */
@Tag("extended")
class RunModelTest extends SupervisedFleet {

  /** The leader ends the record of a silent client after 30 s, and looks every 5 s. */
  private static final long END_DELAY_MILLIS = 40 * SECOND;

  private final RunHistory history = new RunHistory(run -> 0);
  private final Map<Pod, Long> endMillis = new LinkedHashMap<>();
  private final Map<String, Ending> expected = new HashMap<>();
  private final Map<String, Ending> observed = new HashMap<>();
  private final Set<Pod> known = new LinkedHashSet<>();
  private final Set<Pod> unready = new HashSet<>();
  private final Set<Pod> wereReady = new HashSet<>();
  private final Set<Phase> phases = EnumSet.noneOf(Phase.class);

  @Test
  @Tag("gate")
  void phasesAndEndingsMatchTheTruthInOneTrial() {
    phasesAndEndingsMatchTheTruth(Style.OWN, true, 2);
  }

  @ParameterizedTest
  @CsvSource({"OWN,false,1", "OWN,true,3", "JOB,false,4", "JOB,true,5"})
  void phasesAndEndingsMatchTheTruth(Style style, boolean hasTrial, long seed) {
    var random = new Random(new SplittableRandom(seed).nextLong());
    deploy(style, 6, "cart");
    isUnready = unready::contains;
    setBakeTime(hasTrial ? 10 * MINUTE : 0);
    for (int tick = 0; tick < 720; tick++) {
      if (tick % 240 == 0 && fleet.rollout() == null) {
        change(hasTrial);
      }
      injectFault(random, slots.get(random.nextInt(slots.size())));
      run(5 * SECOND);
      compare();
    }
    boolean registers = style == Style.OWN;
    assertEquals(
        registers
            ? EnumSet.complementOf(EnumSet.of(Ending.UNOBSERVED))
            : EnumSet.of(Ending.ON_REQUEST, Ending.IN_START, Ending.UNOBSERVED),
        Set.copyOf(observed.values()));
    assertEquals(registers ? 6 : 5, phases.size(), phases::toString);
  }

  private void injectFault(Random random, Pod pod) {
    int fault = random.nextInt(120);
    unready.removeIf(any -> random.nextInt(6) == 0);
    if (!fleet.pods.contains(pod) || fleet.optIns.isDrained(pod)) {
      return;
    } else if (!pod.isUp) {
      if (fault < 60) {
        fleet.pods.remove(pod);
      }
    } else if (fault < 3) {
      unready.add(pod);
    } else if (fault == 3) {
      fleet.kill(pod);
      expected.put(pod.client(), Ending.CRASH);
    } else if (fault == 4) {
      fleet.stop(pod);
      expected.put(pod.client(), Ending.IN_ORDER);
    }
  }

  private void compare() {
    var runs = new Runs(fleet.store.local(), Fleet.NS, new RegisteredInstances());
    List<Run> all = runs.processes().ofApplication("cart").stream().map(runs::of).toList();
    history
        .observe(all, Run::isReady, 5 * SECOND)
        .forEach(entry -> assertNull(observed.put(entry.run().client(), entry.ending())));
    known.addAll(fleet.pods);
    for (Pod pod : List.copyOf(known)) {
      Run run =
          all.stream().filter(each -> each.client().equals(pod.client())).findFirst().orElseThrow();
      phases.add(run.phase());
      if (fleet.pods.contains(pod)) {
        assertEquals(phase(pod), run.phase(), pod.client());
        assertNull(observed.get(pod.client()), "it runs");
      } else {
        compareEnded(pod, run);
      }
    }
  }

  /** A running process's phase shows in the next round. */
  private Phase phase(Pod pod) {
    if (pod.isUp && !pod.isUnready) {
      wereReady.add(pod);
    }
    if (!wereReady.contains(pod)) {
      return Phase.STARTING;
    } else if (fleet.optIns.isDrained(pod) && pod.style == Style.OWN) {
      return Phase.DRAINING;
    }
    return pod.isUnready ? Phase.UNREADY : Phase.READY;
  }

  private void compareEnded(Pod pod, Run run) {
    long millis = fleet.now() - endMillis.computeIfAbsent(pod, first -> fleet.now());
    Ending ending = pod.style == Style.OWN ? expected.get(pod.client()) : Ending.UNOBSERVED;
    if (fleet.optIns.exited.contains(pod)) {
      ending = Ending.ON_REQUEST;
    } else if (!wereReady.contains(pod)) {
      ending = Ending.IN_START;
    }
    if (ending == Ending.ON_REQUEST || ending == Ending.CRASH) {
      assertFalse(run.isAlive(), "an exit and an expired lease show at once");
    }
    if (ending == Ending.CRASH && millis == 20 * SECOND) {
      fleet.stop(pod); // Its expired instance is removed.
    }
    if (millis >= END_DELAY_MILLIS) {
      assertEquals(Phase.ENDED, run.phase(), pod.client());
      assertEquals(ending, observed.get(pod.client()), pod.client());
      known.remove(pod);
    }
  }

  private CanaryProgress.ApplicationProgress progress() {
    return CanaryProgress.of(
            fleet.store.local(), fleet.rollout(), new RegisteredInstances(), fleet::now)
        .applications()
        .get(0);
  }

  @ParameterizedTest
  @EnumSource(names = {"CRASH", "REPORTED_CRASH"})
  void aRolloutCountsOnlyWhatRuns(Symptom symptom) {
    deploy(2, "cart");
    afflict(symptom, commit("cart.yml"));
    await(3, () -> restarted().size() == 1);
    for (int tick = 0; tick < 12; tick++) {
      assertEquals(1, progress().processes());
      assertEquals(0, progress().count(Use.NEEDS_RESTART::equals));
      run(5 * SECOND);
      if (slots.stream().allMatch(this::serves)) {
        break;
      }
    }
  }

  @Test
  void aHaltedRolloutNamesItsCanaryOnlyUntilThatHasRestarted() {
    deploy(2, "cart");
    Predicate<Pod> bad = commit("cart.yml");
    failsRequests = bad;
    await(8, () -> fleet.rollout().first().isHalted());
    Pod canary = slots.stream().filter(bad).findFirst().orElseThrow();
    assertEquals(List.of("pod-" + canary.address), progress().restarting());
    awaitAll(3, bad.negate());
    assertEquals(List.of(), progress().restarting());
    assertFalse(fleet.outcome().contains("stays in use"), fleet.outcome());
  }

  @Test
  void aRolloutCountsTheInstancesThatAnApplicationRegistersUnderAnotherName() {
    template = pod -> pod.service = "prices-api";
    deploy(2, "cart");
    commit("cart.yml");
    assertEquals(2, progress().instances());
  }

  /** Muster stores no client's words on an item that is or was secret. */
  @ParameterizedTest
  @CsvSource({"GOOD,false", "GOOD,true", "WRONG_TYPE,false", "WRONG_TYPE,true"})
  void aSecretAndAPlainItemGetTheSameVerdicts(Effect effect, boolean isSecret) {
    template = pod -> pod.optsIn = false;
    deploy(2, "cart");
    Path first = Releases.path(Fleet.NS, "cart.yml");
    fleet.author.publish("cart.yml", Effect.GOOD);
    var release = fleet.store.local().tree().children(first).entrySet().iterator().next();
    if (isSecret) {
      Node node = release.getValue();
      fleet.put(
          first.child(release.getKey()),
          node.data(),
          node.attributes().plus(ItemMetadata.SECRET, "true"));
    }
    fleet.author.commit(Fleet.plan("10:2m,100"), effect, "cart.yml");
    run(10 * SECOND);
    if (effect == Effect.GOOD) {
      // A bad build that gets the canary fails to start for its own reasons.
      Pod build = fleet.create("cart", Style.OWN);
      fleet.author.update(plan ->
          plan.withAudience(
              new Audience(10, Selector.all(), new TreeSet<>(Set.of(build.client())), List.of())));
      fleet.failToStart(build);
      run(10 * SECOND);
    }
    var failures = CanaryProgress.failures(fleet.store.local(), fleet.rollout());
    assertEquals(isSecret, failures.get(0).detail().contains("not stored"));
    assertEquals(effect != Effect.GOOD, fleet.rollout().first().isHalted(), fleet::outcome);
  }
}
