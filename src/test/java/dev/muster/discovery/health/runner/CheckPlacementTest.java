package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.instance.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CheckPlacementTest {
  private static final int CHECKS = 30_000;
  private static final List<String> NODES = List.of("n1", "n2", "n3");

  private static List<Long> checks() {
    List<Long> checks = new ArrayList<>();
    for (int i = 0; i < CHECKS; i++) {
      checks.add(
          CheckPlacement.hash(
              new InstanceKey("shop", "orders", "i" + i / 2), i % 2 == 0 ? "a" : "b"));
    }
    return checks;
  }

  @Test
  void spreadsChecksEvenly() {
    for (String node : NODES) {
      double count =
          (double)
              checks().stream()
                  .filter(check -> node.equals(CheckPlacement.owner(NODES, check)))
                  .count();
      // Allows five standard deviations.
      assertEquals(CHECKS / 3.0, count, 5 * Math.sqrt(CHECKS * 2 / 9.0), node);
    }
  }

  @Test
  void movesOnlyChecksOfRemovedNodeToTheirBackup() {
    for (long check : checks()) {
      String first = CheckPlacement.owner(NODES, check);
      String without3 = CheckPlacement.owner(List.of("n2", "n1"), check);
      if ("n3".equals(first)) {
        assertEquals(CheckPlacement.backups(NODES, check).get(0), without3);
      } else {
        assertEquals(first, without3);
      }
    }
  }

  @Test
  void ignoresOrderOfNodes() {
    for (long check : checks()) {
      assertEquals(
          CheckPlacement.owner(NODES, check),
          CheckPlacement.owner(List.of("n3", "n1", "n2"), check));
      assertFalse(
          CheckPlacement.backups(NODES, check).contains(CheckPlacement.owner(NODES, check)));
    }
  }

  @Test
  void returnsNullWithoutEnoughNodes() {
    assertNull(CheckPlacement.owner(Set.of(), 7));
    assertEquals("n1", CheckPlacement.owner(Set.of("n1"), 7));
    assertEquals(List.of(), CheckPlacement.backups(Set.of("n1"), 7));
  }

  @Test
  void hashesAreDistinctAndStable() {
    assertEquals(CHECKS, checks().stream().distinct().count());
    assertNotEquals(
        CheckPlacement.hash(new InstanceKey("a", "bc", "d"), "e"),
        CheckPlacement.hash(new InstanceKey("ab", "c", "d"), "e"));
    // Nodes of all releases must agree, so this value must never change.
    assertEquals(
        3622423649542362867L, CheckPlacement.hash(new InstanceKey("shop", "orders", "i1"), "web"));
    assertTrue(NODES.contains(CheckPlacement.owner(NODES, 0)));
  }
}
