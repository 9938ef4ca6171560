package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.registration.Presence;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests how one node schedules checks and stores their results. */
class CheckRunnerTest extends CheckRunnerFixture {

  private void deregister(String id) {
    sharedStore.submitFromOtherNode(
        new Command.Transact(List.of(), List.of(new Change.Delete(key(id).path()))));
  }

  @Test
  void aNewInstanceIsCriticalUntilItsFirstPass() {
    NodeUnderTest node = new NodeUnderTest("n1");
    register("a", "10.0.0.1", tcp("port"));
    advance(200);
    assertEquals(Health.CRITICAL, health("a", "port"));
    assertEquals("has not been checked yet", status("a").components().get("check:port").output());
    assertEquals(List.of(), node.probed);
    advance(INTERVAL / 2);
    assertEquals(List.of("10.0.0.1:80"), node.probed);
    assertEquals(Health.PASSING, health("a", "port"));
    long revision = revision();
    advance(10 * INTERVAL);
    assertEquals(11, node.probed.size());
    assertEquals(revision, revision(), "unchanged health is not rewritten");
  }

  @Test
  void healthChangesAfterThreshold() {
    NodeUnderTest node = new NodeUnderTest("n1");
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    results.put("10.0.0.1", ProbeResult.critical("refused"));
    advance(2 * INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"));
    advance(INTERVAL);
    assertEquals(Health.CRITICAL, health("a", "port"));
    assertEquals("n1: refused", output("a"));
    results.clear();
    advance(INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"));
    assertEquals(1, node.runner.owned());
  }

  @Test
  void doesNotDelayRecoveryOfTheOnlyInstance() {
    new NodeUnderTest("n1");
    register("a", "10.0.0.1", tcp("port"));
    for (int i = 0; i < 5; i++) {
      results.put("10.0.0.1", ProbeResult.critical("refused"));
      advance(4 * INTERVAL);
      assertEquals(Health.CRITICAL, health("a", "port"));
      results.clear();
      advance(2 * INTERVAL);
      assertEquals(Health.PASSING, health("a", "port"), "round " + i);
    }
  }

  @Test
  void delaysRecoveryOfFlappingCheck() {
    new NodeUnderTest("n1");
    register("b", "10.0.0.2");
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    for (int i = 0; i < 3; i++) {
      assertEquals(Health.PASSING, health("a", "port"), "round " + i);
      results.put("10.0.0.1", ProbeResult.critical("refused"));
      advance(4 * INTERVAL);
      assertEquals(Health.CRITICAL, health("a", "port"), "a failure is not delayed");
      results.clear();
      advance(2 * INTERVAL);
    }
    assertEquals(Health.CRITICAL, health("a", "port"));
    advance(12 * INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"), "the hold time has passed");
  }

  @Test
  void skippedProbeDoesNotChangeHealth() {
    new NodeUnderTest("n1");
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    results.put("10.0.0.1", new ProbeResult.Skipped("busy"));
    advance(10 * INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"));
  }

  @Test
  void checksFollowRegistrationChanges() {
    NodeUnderTest node = new NodeUnderTest("n1");
    register("a", "10.0.0.1", tcp("port"), tcp("again"));
    register("b", "10.0.0.2");
    advance(INTERVAL);
    assertEquals(2, node.runner.owned());
    register("a", "10.0.0.9", tcp("port"));
    register("b", "10.0.0.2", tcp("port"));
    advance(INTERVAL);
    assertEquals(2, node.runner.owned());
    assertEquals(Set.of("10.0.0.1:80", "10.0.0.9:80", "10.0.0.2:80"), new TreeSet<>(node.probed));
    deregister("a");
    register("b", "10.0.0.2");
    advance(200);
    int probed = node.probed.size();
    advance(3 * INTERVAL);
    assertEquals(0, node.runner.owned());
    assertEquals(probed, node.probed.size());
  }

  @Test
  void findsExistingChecksAtStartAndAfterSnapshot() {
    register("a", "10.0.0.1", tcp("port"));
    NodeUnderTest node = new NodeUnderTest("n1");
    advance(INTERVAL);
    assertEquals(List.of("10.0.0.1:80"), node.probed);
    // A snapshot replaces the changes that this node has not seen.
    sharedStore.holdBack();
    deregister("a");
    register("c", "10.0.0.3", tcp("port"));
    sharedStore.restoreFromSnapshot();
    advance(2_000);
    node.probed.clear();
    advance(2 * INTERVAL);
    assertEquals(Set.of("10.0.0.3:80"), new TreeSet<>(node.probed));
    assertEquals(1, node.runner.owned());
  }

  @Test
  void ignoresProbeOfReplacedRegistration() {
    NodeUnderTest node = new NodeUnderTest("n1");
    holdProbes = true;
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    assertEquals(1, node.runner.inFlight());
    deregister("a");
    register("a", "10.0.0.2", tcp("port"));
    advance(200);
    node.completeProbe(ProbeResult.passing("the old one"));
    advance(200);
    assertEquals(Health.CRITICAL, health("a", "port"));
    advance(INTERVAL);
    node.completeProbe(ProbeResult.passing("the new one"));
    advance(200);
    assertEquals(Health.PASSING, health("a", "port"));
  }

  @Test
  void aMovedInstanceIsProbedAtOnceAndGetsNoTrafficBeforeItPasses() {
    NodeUnderTest node = new NodeUnderTest("n1");
    register("a", persistent("10.0.0.1", null, tcp("port")));
    millisUntil(Health.PASSING, "a");
    results.put("10.0.0.2", ProbeResult.critical("HTTP 503"));
    register("a", persistent("10.0.0.2", null, tcp("port")));
    assertEquals(Health.CRITICAL, status("a").health());
    advance(300);
    assertEquals(List.of("10.0.0.1:80", "10.0.0.2:80"), node.probed);
    assertEquals("n1: HTTP 503", output("a"));

    // A new lease replaces the instance's node.
    register("a", persistent("10.0.0.3", null, tcp("port")).with(Presence.Lease.DEFAULT));
    assertTrue(millisUntil(Health.PASSING, "a") <= 300);
  }

  @Test
  void aCheckKeepsItsHealthIfItsTargetStaysOrAConsulAgentRegistersIt() {
    new NodeUnderTest("n1");
    var agent = new AgentOptions("10.0.0.9", Health.PASSING, Map.of());
    register("a", persistent("10.0.0.1", agent, tcp("port")));
    register("b", persistent("10.0.0.1", null, tcp("port")));
    advance(INTERVAL);
    register("a", persistent("10.0.0.2", agent, tcp("port")));
    register("b", persistent("10.0.0.1", null, tcp(5_000, 1_000, 2)));
    assertEquals(Health.PASSING, status("a").health());
    assertEquals(Health.PASSING, status("b").health());
  }

  @Test
  void aLateWriteForTheOldTargetDoesNotCountForTheNewOne() {
    NodeUnderTest node = new NodeUnderTest("n1");
    register("a", persistent("10.0.0.1", null, tcp("port")));
    Queue<Runnable> delayedWrites = new ArrayDeque<>();
    node.delayedWrites = delayedWrites;
    advance(INTERVAL);
    node.delayedWrites = null;
    register("a", persistent("10.0.0.2", null, tcp("port")));
    delayedWrites.remove().run();
    assertEquals(Health.CRITICAL, status("a").health());
  }

  @Test
  void probesOfOneCheckDoNotOverlap() {
    NodeUnderTest node = new NodeUnderTest("n1");
    holdProbes = true;
    register("a", "10.0.0.1", tcp("port"));
    advance(5 * INTERVAL);
    assertEquals(1, node.probed.size());
  }

  @Test
  void retriesFailedWrite() {
    NodeUnderTest node = new NodeUnderTest("n1");
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    results.put("10.0.0.1", ProbeResult.critical("refused"));
    advance(2 * INTERVAL);
    node.unavailable = true;
    advance(INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"));
    node.unavailable = false;
    int probed = node.probed.size();
    advance(CheckStatusWriter.RETRY_MILLIS + 200);
    assertEquals(Health.CRITICAL, health("a", "port"));
    assertEquals(probed, node.probed.size(), "no further probe was needed");
  }

  @Test
  void writesResultThatArrivedDuringWrite() {
    NodeUnderTest node = new NodeUnderTest("n1");
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"));
    Queue<Runnable> delayedWrites = new ArrayDeque<>();
    node.delayedWrites = delayedWrites;
    results.put("10.0.0.1", ProbeResult.critical("refused"));
    advance(4 * INTERVAL);
    results.clear();
    advance(4 * INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"), "the write is still in flight");
    node.delayedWrites = null;
    int probed = node.probed.size();
    delayedWrites.remove().run();
    assertEquals(Health.CRITICAL, health("a", "port"));
    advance(100);
    assertEquals(Health.PASSING, health("a", "port"));
    assertEquals(probed, node.probed.size(), "no further probe was needed");
  }

  @Test
  void storesOutputOfCheckThatNeverPassed() {
    NodeUnderTest node = new NodeUnderTest("n1");
    results.put("10.0.0.1", ProbeResult.critical("refused"));
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    assertEquals("n1: refused", output("a"));
    assertEquals(Health.CRITICAL, health("a", "port"));
    long revision = sharedStore.local().revision();
    advance(4 * INTERVAL);
    assertEquals(revision, sharedStore.local().revision(), "the output is written once");
    assertEquals(List.of(), node.peerRequests);
  }

  @Test
  void doesNotRewriteEmptyOutput() {
    new NodeUnderTest("n1");
    results.put("10.0.0.1", ProbeResult.critical(""));
    register("a", "10.0.0.1", tcp("port"));
    advance(INTERVAL);
    long revision = sharedStore.local().revision();
    advance(4 * INTERVAL);
    assertEquals(revision, sharedStore.local().revision());
    assertEquals(Health.CRITICAL, health("a", "port"));
  }
}
