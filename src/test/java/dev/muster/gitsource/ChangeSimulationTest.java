package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.gitsource.ChangeRulesChecker.Rule;
import dev.muster.gitsource.ChangeSimulation.Fault;
import java.util.EnumSet;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeSimulationTest {
  private static final int STEPS = 40;
  private static final Logger FAILURES = Logger.getLogger(FailureReport.class.getName());

  /** The seeds have thousands of failing syncs. */
  @BeforeAll
  static void silenceLog() {
    FAILURES.setLevel(Level.SEVERE);
  }

  @AfterAll
  static void restoreLog() {
    FAILURES.setLevel(null);
  }

  @Test
  void noSeedBreaksARule() {
    runSeeds(5);
  }

  @Test
  @Tag("extended")
  void noneOfTwentySeedsBreaksARule() {
    runSeeds(20);
  }

  @Test
  @Tag("release")
  void noneOfAThousandSeedsBreaksARule() {
    runSeeds(Integer.getInteger("muster.changes.seeds", 1_000));
  }

  private static void runSeeds(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      try (var simulation = new ChangeSimulation(seed, Fault.NONE, EnumSet.allOf(Rule.class))) {
        simulation.run(STEPS);
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError(
            "Seed " + seed + ": " + failure + "\n" + failure.getSuppressed()[0].getMessage(),
            failure);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "COMMIT_IS_NEVER_SPLIT, PUBLISHES_ONE_FILE_AT_A_TIME",
    "TEAMS_ARE_INDEPENDENT, RUNS_ONE_CANARY_AT_A_TIME",
    "ROLLBACK_RESTORES_A_PAST_STATE, ROLLS_BACK_ONE_FILE_ONLY",
    "STOPPED_STAYS_STOPPED, MIRRORS_THE_WHOLE_COMMIT",
    "ONLY_OPERATORS_MIX_COMMITS, PUBLISHES_ONE_FILE_AT_A_TIME",
    "NOTHING_IS_STUCK_SILENTLY, FORGETS_WHY_CHANGES_STOPPED"
  })
  void theCheckerFindsAServerThatBreaksARule(Rule rule, Fault fault) {
    var violation =
        assertThrows(
            ChangeRulesChecker.Violation.class,
            () -> {
              for (int seed = 0; seed < 50; seed++) {
                try (var simulation = new ChangeSimulation(seed, fault, Set.of(rule))) {
                  simulation.run(STEPS);
                }
              }
            });
    assertEquals(rule, violation.rule);
  }
}
