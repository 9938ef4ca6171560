package org.jgroups.protocols.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.RecordingStateMachine;
import dev.muster.store.raft.membership.Configuration;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs three or five members on one thread with message loss, partitions, competing elections,
 * crashes, power cuts, snapshots, and slow and lost disks. Every step checks that each term has one
 * leader, that all members apply the same entries and that no committed entry is lost.
 */
class SimulationTest {
  private static final int SEEDS = Integer.getInteger("muster.raft.seeds", 10);

  /** How many seeds run in the first tier. Four seeds cover each size of a cluster. */
  private static final int FIRST_SEEDS = 4;

  private static final int STEPS = 2_000;
  @TempDir Path directory;

  private static LongStream seeds() {
    return LongStream.rangeClosed(Long.getLong("muster.raft.first-seed", 1), SEEDS);
  }

  static LongStream firstSeeds() {
    return seeds().limit(FIRST_SEEDS);
  }

  static LongStream otherSeeds() {
    return seeds().skip(FIRST_SEEDS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("otherSeeds")
  @Tag("extended")
  void membersAgreeUnderRandomFaultsForTheOtherSeeds(long seed) throws Exception {
    membersAgreeUnderRandomFaults(seed);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("otherSeeds")
  @Tag("extended")
  void membersAgreeWhileTheMembershipChangesForTheOtherSeeds(long seed) throws Exception {
    membersAgreeWhileTheMembershipChanges(seed);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("otherSeeds")
  @Tag("extended")
  void aMajorityThatCanTalkCommitsForTheOtherSeeds(long seed) throws Exception {
    aMajorityThatCanTalkCommitsHoweverSlowItIs(seed);
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  void membersAgreeUnderRandomFaults(long seed) throws Exception {
    int members = seed % 4 == 0 ? 5 : 3;
    try (RaftSimulation simulation = new RaftSimulation(seed, directory, members)) {
      simulation.bootstrap();
      for (int i = 0; i < STEPS; i++) {
        simulation.step();
        simulation.check();
      }
      simulation.heal();
      String last = "last of " + seed;
      boolean done = false;
      for (int i = 0; i < 40_000 && !done; i++) {
        if (i % 100 == 0) {
          simulation.propose(last);
        }
        simulation.deliver();
        done = simulation.allApplied(last);
      }
      simulation.check();
      assertTrue(done, "a healed cluster must commit: " + simulation);
      RecordingStateMachine first = simulation.machine(0);
      for (int i = 1; i < members; i++) {
        int shared = Math.min(first.size(), simulation.machine(i).size());
        assertEquals(
            first.lines().subList(0, shared), simulation.machine(i).lines().subList(0, shared));
      }
      assertTrue(
          simulation.applied() > 5,
          "too few entries were committed for a useful run: " + simulation);
    }
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  void membersAgreeWhileTheMembershipChanges(long seed) throws Exception {
    try (RaftSimulation simulation =
        new RaftSimulation(seed, directory, 5, seed % 2 == 0 ? 1 : 3)) {
      simulation.bootstrap();
      for (int i = 0; simulation.configuration().version() < 12; i++) {
        assertTrue(i < 100 * STEPS, () -> "too few changes succeeded: " + simulation);
        if (i % 15 == 0) {
          simulation.reconfigure();
        }
        simulation.step();
        simulation.check();
      }
      simulation.heal();
      for (int i = 0; !simulation.allApplied("last"); i++) {
        assertTrue(i < 40_000, () -> "a healed cluster must commit: " + simulation);
        if (i % 100 == 0) {
          simulation.propose("last");
        }
        simulation.deliver();
        simulation.check();
      }
      int shared = simulation.members().mapToInt(node -> node.machine.size()).min().orElseThrow();
      assertEquals(
          1,
          simulation
              .members()
              .map(node -> node.machine.lines().subList(0, shared))
              .distinct()
              .count());
    }
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  @ValueSource(longs = 24) // Two slow coordinators split the vote.
  void aMajorityThatCanTalkCommitsHoweverSlowItIs(long seed) throws Exception {
    try (RaftSimulation simulation = new RaftSimulation(seed, directory, seed % 2 == 0 ? 5 : 3)) {
      simulation.bootstrap();
      for (int round = 0; round < 10; round++) {
        String text = "round " + round;
        List<SimulatedHost> majority = simulation.degrade();
        if (round % 2 == 0) {
          simulation.hosts.stream()
              .filter(host -> host.raft().isLeader())
              .forEach(host -> host.pause(3_000));
        }
        simulation.commit(
            text,
            30_000,
            () -> majority.stream().anyMatch(host -> host.node.machine.texts().contains(text)));
      }
    }
  }

  /** The control: removing two voters in one step allows two disjoint majorities. */
  @Test
  void theCheckerDetectsAnUnsafeChange() throws Exception {
    try (RaftSimulation simulation = new RaftSimulation(1, directory, 3)) {
      simulation.bootstrap();
      GuardedRaft leader = simulation.leaders().get(0).guarded();
      Configuration alone = Configuration.decode("version=1 VOTER:" + leader.raftId() + "@h:1");
      ((GuardedLeader) leader.impl())
          .appendConfiguration(
              ConfigurationCommand.entry(
                  leader.currentTerm(), "m0", simulation.configuration(), alone));
      simulation.isolateLeader();
      AssertionError violation =
          assertThrows(
              AssertionError.class,
              () -> {
                for (int i = 0; i < STEPS; i++) {
                  simulation.propose("split " + i);
                  simulation.deliver();
                  simulation.check();
                }
              });
      assertTrue(
          violation.getMessage().contains("a leader lacks committed entries"), violation::toString);
    }
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
