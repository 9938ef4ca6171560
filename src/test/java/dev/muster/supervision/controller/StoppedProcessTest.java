package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.service.config.rollout.RegisteredInstances;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Roster;

/** A process whose last poll outlasts its instance counts as running for another 30 seconds. */
class StoppedProcessTest {

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aProcessThatHasStoppedCleanlyIsNotSelected(int survivor) {
    try (var fleet = new Fleet(1_000)) {
      List<Pod> pods = fleet.deploy("cart", Pod.Style.OWN, 3);
      fleet.run(60_000);
      for (Pod pod : pods) {
        if (!pod.equals(pods.get(survivor))) {
          fleet.stop(pod);
          fleet.openPolls.add(pod.client());
        }
      }
      fleet.run(3_000);
      fleet.openPolls.clear();
      fleet.run(10_000);
      var processes = Processes.of(fleet.store.local(), Fleet.NS, new RegisteredInstances());
      assertFalse(processes.all().stream().anyMatch(ClientProcess::isEnded));

      fleet.author.commit(Fleet.plan("10:2m,100"), Pod.Effect.GOOD, "cart.yml");
      fleet.run(3_000);
      assertEquals(Set.of(pods.get(survivor)), fleet.exposed);
    }
  }

  @ParameterizedTest
  @CsvSource({"JOB, 0", "JOB, 1", "JOB, 2", "OWN, 0"})
  void noStoppedProcessFillsAStepThatWantsMoreThanAreRunning(Pod.Style style, int survivor) {
    try (var fleet = new Fleet(1_000)) {
      List<Pod> pods = fleet.deploy("cart", style, 4);
      fleet.run(60_000);
      pods.stream().filter(pod -> !pod.equals(pods.get(survivor))).forEach(pod -> { fleet.stop(pod); fleet.openPolls.add(pod.client()); });
      fleet.run(3_000);
      fleet.openPolls.clear();
      fleet.run(4_000);

      fleet.author.commit(Fleet.plan("75:2m,100"), Pod.Effect.GOOD, "cart.yml");
      fleet.run(3_000);

      Roster roster = Rollouts.find(fleet.store.local(), Fleet.NS, "cart.yml").roster();
      assertEquals(Set.of(pods.get(survivor).client()), roster.canaries().keySet());
    }
  }
}
