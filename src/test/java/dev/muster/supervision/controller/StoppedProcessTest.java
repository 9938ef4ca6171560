package dev.muster.supervision.controller;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.config.rollout.RegisteredInstances;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A process whose last poll outlasts its instance keeps its record for another 30 seconds. */
class StoppedProcessTest {

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aProcessThatHasDeregisteredIsPassedOverWhileItsPollIsOpen(int survivor) {
    try (var fleet = new Fleet(1_000)) {
      List<Pod> pods = fleet.deploy("cart", Pod.Style.OWN, 3);
      fleet.run(60_000);
      stop(fleet, pods.stream().filter(pod -> !pod.equals(pods.get(survivor))).toList());

      assertEquals(Set.of(pods.get(survivor).client()), startRollout(fleet, "10:2m,100"));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"OWN", "JOB"})
  void stoppedProcessesAreNotSelectedAndDoNotEnlargeAStep(Pod.Style style) {
    try (var fleet = new Fleet(1_000)) {
      List<Pod> pods = fleet.deploy("cart", style, 12);
      fleet.run(60_000);
      stop(fleet, pods.subList(4, 12));
      fleet.openPolls.clear();
      fleet.run(4_000);

      Set<String> canaries = startRollout(fleet, "50:2m,100");

      assertEquals(2, canaries.size(), canaries::toString);
      assertTrue(clients(fleet.pods).containsAll(canaries), canaries::toString);
    }
  }

  @Test
  void canariesStayWhileTheOtherProcessesReconnect() {
    try (var fleet = new Fleet(1_000)) {
      List<Pod> pods = fleet.deploy("cart", Pod.Style.JOB, 8);
      fleet.run(60_000);
      Set<String> canaries = startRollout(fleet, "50:2m,100");
      assertEquals(4, canaries.size());

      fleet.pods.retainAll(fleet.canaries());
      fleet.run(16_000);
      assertEquals(canaries, canaries(fleet));

      fleet.pods.clear();
      fleet.pods.addAll(pods);
      fleet.run(6_000);
      assertEquals(canaries, canaries(fleet));
    }
  }

  /** Stops processes, whose polls stay open. */
  private static void stop(Fleet fleet, List<Pod> pods) {
    pods.forEach(fleet::stop);
    fleet.openPolls.addAll(clients(pods));
    fleet.run(3_000);
  }

  /** Returns the first canaries of a rollout, which starts before any record has ended. */
  private static Set<String> startRollout(Fleet fleet, String steps) {
    fleet.author.commit(Fleet.plan(steps), Pod.Effect.GOOD, "cart.yml");
    fleet.run(3_000);
    var processes = Processes.of(fleet.store.local(), Fleet.NS, new RegisteredInstances());
    assertFalse(processes.all().stream().anyMatch(ClientProcess::isEnded));
    return canaries(fleet);
  }

  private static Set<String> canaries(Fleet fleet) {
    var rollout = Rollouts.find(fleet.store.local(), Fleet.NS, "cart.yml");
    return Objects.requireNonNull(rollout).roster().canaries().keySet();
  }

  private static Set<String> clients(List<Pod> pods) {
    return pods.stream().map(Pod::client).collect(toSet());
  }
}
