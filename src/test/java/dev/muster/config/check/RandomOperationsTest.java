package dev.muster.config.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.check.PollingProcess.Fault;
import dev.muster.config.check.RandomOperations.Safeguard;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Renames, prunes, imports, restores and deletes at random while processes poll and the server is
 * killed. Each response must be a whole configuration that has lost no file, and ordinary work must
 * meet no refusal.
 */
class RandomOperationsTest {
  private static final long SEED = Long.getLong("muster.seed", 1);
  private static final int HISTORIES = 20;
  private static final int ROUNDS = 2;

  private static final List<String> EVERY_RUN =
      List.of(
          "import",
          "restore a deleted namespace",
          "fill a namespace again",
          "delete an unused profile",
          "retire an application");
  private static final List<String> LONG_RUN =
      List.of(
          "kill between transactions",
          "prune",
          "prune is refused",
          "rename",
          "rename is refused",
          "delete a folder is refused",
          "restore",
          "drop",
          "remove a key",
          "move values in one step",
          "move values in two steps",
          "change an extension",
          "undo a new file");

  @Test
  void aProcessGetsWholeConfigurations() {
    assertCovered(EVERY_RUN, runWithoutFaults(1));
  }

  @Test
  @Tag("extended")
  void aProcessGetsWholeConfigurationsInAllHistories() {
    Set<String> events = runWithoutFaults(HISTORIES);
    assertCovered(EVERY_RUN, events);
    assertCovered(LONG_RUN, events);
  }

  @ParameterizedTest
  @CsvSource({"RECORDS_OF_PROCESSES, PARTIAL", "FILLING, PARTIAL", "REFUSAL_OF_DROPS, DROPPED"})
  void controlWithoutASafeguardHasItsFault(Safeguard safeguard, Fault fault) {
    assertTrue(
        seeds(HISTORIES)
            .anyMatch(seed -> {
              try (var history = new RandomOperations(seed, Set.of(safeguard))) {
                history.run(ROUNDS);
                return history.faults.containsKey(fault);
              }
            }));
  }

  private static Set<String> runWithoutFaults(int histories) {
    Set<String> events = new TreeSet<>();
    seeds(histories)
        .forEach(seed -> {
          try (var history = new RandomOperations(seed, Set.of())) {
            history.run(ROUNDS);
            assertEquals(Map.of(), history.faults);
            events.addAll(history.events);
          }
        });
    return events;
  }

  private static LongStream seeds(int count) {
    return LongStream.range(0, count).map(i -> SEED * HISTORIES + i);
  }

  private static void assertCovered(List<String> expected, Set<String> events) {
    assertEquals(List.of(), expected.stream().filter(name -> !events.contains(name)).toList());
  }
}
