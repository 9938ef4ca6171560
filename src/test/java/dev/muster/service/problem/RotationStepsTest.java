package dev.muster.service.problem;

import static dev.muster.store.replicated.peer.MasterKeyUse.NEVER_USED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.replicated.peer.ClusterNodes.ClusterReport;
import dev.muster.store.replicated.peer.MasterKeyUse;
import dev.muster.store.replicated.peer.NodeReport;
import dev.muster.store.replicated.peer.TestReports;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A rotation from the key {@code old} to {@code new}, whose id sorts before it. */
class RotationStepsTest {
  private static final List<String> RINGS = List.of("old", "old new", "new old", "new");

  /** Returns the report of a node that sees two data keys, of which some have been rewrapped. */
  private static NodeReport node(String ring, int rewrapped) {
    List<MasterKeyUse> keys = new ArrayList<>();
    for (String id : ring.split(" ", -1)) {
      keys.add(
          id.equals("old")
              ? new MasterKeyUse(id, id, keys.isEmpty(), 2 - rewrapped, 0)
              : new MasterKeyUse(
                  id, id, keys.isEmpty(), rewrapped, rewrapped == 0 ? NEVER_USED : 1));
    }
    if (keys.stream().mapToInt(MasterKeyUse::dataKeys).sum() < 2) {
      keys.add(new MasterKeyUse("other", "", false, 1, NEVER_USED));
    }
    return TestReports.withKeys(keys);
  }

  private static List<String> next(NodeReport first, NodeReport second, String... silent) {
    var byNode = new TreeMap<String, NodeReport>();
    byNode.put("n1", first);
    byNode.put("n2", second);
    return RotationSteps.next(new ClusterReport(byNode, "n1", new TreeSet<>(List.of(silent))))
        .stream()
        .map(at ->
            at.kind().name().replace("MASTER_KEY_", "") + " " + at.detail() + " " + at.subject())
        .map(String::strip)
        .toList();
  }

  @Test
  void namesEachStepInTurn() {
    assertEquals(List.of(), next(node("old", 0), node("old", 0)));
    assertEquals(List.of("UNSHARED new n2"), next(node("old new", 0), node("old", 0)));
    assertEquals(List.of("UNUSED new"), next(node("old new", 0), node("old new", 0)));
    assertEquals(List.of("NOT_FIRST new n1"), next(node("old new", 0), node("new old", 0)));
    assertEquals(List.of("NOT_FIRST new n2"), next(node("new old", 2), node("old new", 2)));
    assertEquals(List.of("REWRAPPING new"), next(node("new old", 2), node("new old", 1)));
    assertEquals(
        List.of("RETIRED old n1", "RETIRED old n2"), next(node("new old", 2), node("new old", 2)));
    assertEquals(List.of("RETIRED old n2"), next(node("new", 2), node("new old", 2)));
    assertEquals(List.of(), next(node("new", 2), node("new", 2)));
  }

  @Test
  void retiresAKeyOnlyIfNoMemberNeedsItOrWrapsWithIt() {
    for (String first : RINGS) {
      for (String second : RINGS) {
        for (int seen = 0; seen < 9; seen++) {
          boolean mayGo =
              seen == 8
                  && first.startsWith("new")
                  && second.startsWith("new")
                  && (first + second).contains("old");
          List<String> steps = next(node(first, seen / 3), node(second, seen % 3));
          assertEquals(
              mayGo,
              steps.stream().anyMatch(step -> step.startsWith("RETIRED")),
              first + ", " + second + ", " + seen + ": " + steps);
        }
      }
    }
  }

  @Test
  void namesNoStepWithoutEvidenceFromEveryMember() {
    NodeReport done = node("new old", 2);
    assertEquals(List.of(), next(done, done, "n3"));
    assertEquals(List.of(), next(done, TestReports.withKeys(null)));
    var managed = new MasterKeyUse("kms", "command:kms", false, 0, NEVER_USED);
    var keys = List.of(new MasterKeyUse("old", "old", true, 2, 0), managed);
    assertEquals(
        List.of("UNUSED kms"), next(TestReports.withKeys(keys), TestReports.withKeys(keys)));
    assertEquals(List.of(), next(TestReports.withKeys(keys), TestReports.withKeys(keys, "kms")));
  }

  @Test
  void asksAboutTheSecondKeyIfThereIsNoDataKeyAndTellsNamesakesApart() {
    NodeReport node =
        TestReports.withKeys(
            List.of(
                new MasterKeyUse("key1", "bb", true, 0, NEVER_USED),
                new MasterKeyUse("key1", "aa", false, 0, NEVER_USED)));
    assertEquals(List.of("UNUSED key1 (fingerprint aa)"), next(node, node));
  }
}
