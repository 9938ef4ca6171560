package dev.muster.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Event;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.RejectionReason;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that replicas agree despite lag and restarts. Run more seeds with {@code ./mvnw test
 * -Dtest=SimulationTest -Dmuster.simulation.seeds=1000}, and choose the first one with {@code
 * -Dmuster.simulation.from=4711}.
 */
class SimulationTest {

  /** These rejections need more data than a short run creates. The core's unit tests cover them. */
  private static final Set<String> NOT_COVERED =
      Stream.of(
              RejectionReason.SUBTREE_TOO_LARGE,
              RejectionReason.TOO_MANY_EPHEMERALS,
              RejectionReason.TOO_MANY_SESSIONS,
              RejectionReason.PATH_TOO_LONG)
          .map(RejectionReason::toString)
          .collect(Collectors.toSet());

  static LongStream seeds() {
    long from = Long.getLong("muster.simulation.from", 1);
    return LongStream.range(from, from + Long.getLong("muster.simulation.seeds", 6));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void replicasAgreeDespiteLagAndRestarts(long seed) {
    new Simulation(seed).run(1_500);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void replayFromAnySnapshotReachesSameState(long seed) {
    new Simulation(seed).run(250).replayFromEverySnapshot();
  }

  /** A run that never produces a repeated entry, for example, proves nothing about them. */
  @Test
  void coversEveryVerdictEventAndRejection() {
    Set<String> covered = new TreeSet<>();
    seeds().forEach(seed -> covered.addAll(new Simulation(seed).run(1_500).covered()));
    Set<String> missing = new TreeSet<>();
    Stream.of(Proposer.Verdict.values()).forEach(verdict -> missing.add(verdict.toString()));
    Stream.of(Event.Type.values()).forEach(type -> missing.add(type.toString()));
    Stream.of(RejectionReason.values()).forEach(reason -> missing.add(reason.toString()));
    missing.removeAll(NOT_COVERED);
    missing.removeAll(covered);
    assertEquals(Set.of(), missing, "not covered");
  }

  @Test
  void isDeterministic() {
    assertArrayEquals(
        new Simulation(1).run(300).finalState(), new Simulation(1).run(300).finalState());
  }
}
