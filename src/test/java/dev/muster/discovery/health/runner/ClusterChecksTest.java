package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.instance.Health;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests how several nodes share checks. */
class ClusterChecksTest extends CheckRunnerFixture {

  @Test
  void runsEachCheckOnOneNodeAndFailsOver() {
    startNodes(3);
    for (int i = 0; i < 60; i++) {
      register("i" + i, "10.0.0." + i, tcp("port"));
    }
    advance(INTERVAL);
    for (int i = 0; i < 60; i++) {
      String probe = "10.0.0." + i + ":80";
      assertEquals(1, nodes.stream().filter(node -> node.probed.contains(probe)).count(), probe);
      assertTrue(owner("i" + i, "port").probed.contains(probe));
    }
    assertEquals(60, nodes.stream().mapToInt(node -> node.runner.owned()).sum());
    long revision = revision();
    reachable.remove("n2");
    NodeUnderTest removedNode = nodes.remove(1);
    assertTrue(removedNode.runner.owned() > 0);
    advance(200);
    assertEquals(60, nodes.stream().mapToInt(node -> node.runner.owned()).sum());
    advance(2 * INTERVAL);
    assertEquals(revision, revision(), "the new owner starts from the stored health");
    reachable.add("n2");
    nodes.add(removedNode);
    advance(200);
    assertEquals(60, nodes.stream().mapToInt(node -> node.runner.owned()).sum());
  }

  @Test
  void partitionedNodeStopsProbingAndDiscardsResults() {
    startNodes(3);
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    NodeUnderTest owner = owner("a", "port");
    nodes.retainAll(List.of(owner)); // Only the owner runs from now on.
    results.put("10.0.0.1", ProbeResult.critical("no route"));
    advance(2 * INTERVAL);
    owner.reachableNodes = new TreeSet<>(Set.of(owner.name));
    owner.probed.clear();
    advance(10 * INTERVAL);
    assertEquals(List.of(), owner.probed);
    assertEquals(Health.PASSING, health("a", "port"));
    owner.reachableNodes = reachable;
    advance(2 * INTERVAL);
    assertFalse(owner.probed.isEmpty());
    assertEquals(Health.PASSING, health("a", "port"), "two failures before, two after");
    advance(2 * INTERVAL);
    assertEquals(Health.CRITICAL, health("a", "port"));
  }
}
