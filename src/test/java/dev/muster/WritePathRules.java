package dev.muster;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static dev.muster.ImportedClasses.MAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.Plan;
import dev.muster.config.history.Origin;
import dev.muster.config.write.PlannedWrite;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes sure that no change to an item goes around the check for harm. These tests run as a part of
 * {@link ArchitectureTest}, so that only one JVM imports the server's classes.
 */
abstract class WritePathRules {
  /** Every write of an item or of its canary stores a release or a part of a rollout. */
  @ParameterizedTest
  @CsvSource({
    // The migration only declares the charset that an item was read in.
    "Releases.create, DeclareItemCharsets PlanTransaction",
    "Rollouts.add, PlanTransaction",
    "Rollouts.addItem, PlanTransaction",
    // A plan only measures its transaction.
    "PlanTransaction.write, CheckedPlan Plan",
    "CheckedPlan.<init>, ''",
  })
  void onlyACheckedPlanWritesItems(String method, String callers) {
    assertEquals(callers, callersOf(MAIN, method));
  }

  @Test
  void aPlanHandsOutNoTransaction() {
    noMethods()
        .that()
        .areDeclaredIn(Plan.class)
        .should()
        .haveRawReturnType(PlannedWrite.class)
        .check(MAIN);
  }

  /** These are Muster's own changes, and the writes of Consul and Nacos clients. */
  @Test
  void onlyTheDocumentedWritersAreExempt() {
    assertEquals(
        "AutomaticRollback KeyWrites PublishService RolloutWriter SecretCopies",
        callersOf(MAIN, "ChangeSet.unchecked"));
    assertEquals("ChangeSet", callersOf(MAIN, "CheckTerms.<init>"));
  }

  /** A change with one of these origins is exempt too. */
  @ParameterizedTest
  @ValueSource(strings = {"BRIDGE", "REGION"})
  void noOtherWayInClaimsToBeABridge(String kind) {
    noClasses()
        .that()
        .resideInAnyPackage(
            "dev.muster.service..", "dev.muster.protocol..", "dev.muster.gitsource..")
        .should()
        .accessField(Origin.Kind.class, kind)
        .check(MAIN);
  }

  @Test
  void controlGoesAroundTheCheck() {
    JavaClasses control = ImportedClasses.of(Bypass.class);
    assertEquals("WritePathRules", callersOf(control, "ChangeSet.unchecked"));
  }

  private record Bypass(ChangeSet changeSet) implements Supplier<ChangeSet> {
    @Override
    public ChangeSet get() {
      return changeSet.unchecked();
    }
  }

  /** Returns the top-level classes that use a method, besides its own. */
  private static String callersOf(JavaClasses classes, String method) {
    String[] name = method.split("\\.", -1);
    return classes.stream()
        .flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(access -> access.getTargetOwner().getSimpleName().equals(name[0]))
        .filter(access -> access.getName().equals(name[1]))
        .map(WritePathRules::topLevelOrigin)
        .filter(caller -> !caller.equals(name[0]))
        .distinct()
        .sorted()
        .collect(Collectors.joining(" "));
  }

  private static String topLevelOrigin(JavaAccess<?> access) {
    return access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", "");
  }
}
