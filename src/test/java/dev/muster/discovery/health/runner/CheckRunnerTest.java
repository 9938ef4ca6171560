package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs several nodes' runners against one store, with a simulated clock and fake probes. */
class CheckRunnerTest {
  private static final long INTERVAL = 10_000;

  private final LocalStore sharedStore = new LocalStore();
  private final Set<String> reachable = new TreeSet<>(Set.of("n1"));
  private final List<String> members = new ArrayList<>(List.of("n1"));
  private final List<NodeUnderTest> nodes = new ArrayList<>();
  private long nowMillis = 1_000_000;

  /** The probe result by address. The default is passing. */
  private final Map<String, ProbeResult> results = new HashMap<>();

  /** Whether probes stay in flight until the test completes them. */
  private boolean holdProbes;

  /** A node with its own view of the cluster, its runner and a record of its probes. */
  private final class NodeUnderTest extends ForwardingStore
      implements Prober, PeerProbes, CheckListener {
    final String name;
    final List<String> probed = new ArrayList<>();
    final List<CompletableFuture<ProbeResult>> inFlight = new ArrayList<>();
    final List<String> peerRequests = new ArrayList<>();
    final CheckRunner runner;
    ProbeResult peerResult = new ProbeResult.Skipped("no peer");
    Set<String> reachableNodes;
    int disputed;
    boolean unavailable;

    /** If set, writes are queued here until the test runs them. */
    @Nullable Queue<Runnable> delayedWrites;

    NodeUnderTest(String name) {
      super(sharedStore);
      this.name = name;
      this.reachableNodes = reachable;
      InstanceStatusWriter statusWriter = new InstanceStatusWriter(this, () -> nowMillis);
      this.runner =
          new CheckRunner(this, this, statusWriter, this, this, () -> nowMillis, () -> 0.5);
      nodes.add(this);
    }

    @Override
    public CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec) {
      probed.add(target.address() + ":" + target.port());
      CompletableFuture<ProbeResult> result = new CompletableFuture<>();
      inFlight.add(result);
      if (!holdProbes) {
        completeProbe(results.getOrDefault(target.address(), ProbeResult.passing("fine")));
      }
      return result;
    }

    void completeProbe(ProbeResult result) {
      inFlight.remove(0).complete(result);
    }

    @Override
    public CompletableFuture<ProbeResult> probeFrom(
        String node, ProbeRequest request, java.time.Duration timeout) {
      peerRequests.add(node + " " + request.key().id() + " " + request.check());
      return CompletableFuture.completedFuture(peerResult);
    }

    @Override
    public void disputed() {
      disputed++;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
      if (delayedWrites != null) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        delayedWrites.add(() -> super.submit(command).thenAccept(reply::complete));
        return reply;
      }
      return unavailable
          ? CompletableFuture.failedFuture(
              new UnavailableException(UnavailableException.Outcome.NOT_DONE, "no quorum"))
          : super.submit(command);
    }

    @Override
    public ClusterStatus status() {
      String leader =
          sharedStore.status().leader() == null ? null : reachableNodes.iterator().next();
      return new ClusterStatus(
          name,
          leader,
          1,
          0,
          0,
          0,
          0,
          true,
          members.stream()
              .map(
                  member -> new ClusterStatus.Member(member, reachableNodes.contains(member), null))
              .toList());
    }
  }

  private static InstanceKey key(String id) {
    return new InstanceKey("shop", "orders", id);
  }

  private static CheckSpec tcp(String id) {
    return new CheckSpec.Tcp(CheckSettings.of(id));
  }

  private void register(String id, String address, CheckSpec... checks) {
    Bytes stored = StoredInstance.encode(Instance.of(address, 80), null, List.of(checks), null);
    InstanceKey key = key(id);
    Reply reply =
        sharedStore.submitFromOtherNode(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.Ensure(key.servicePath(), NodeLifetime.persistent()),
                    new Change.Put(key.path(), stored, Change.attributes(Map.of())))));
    assertTrue(reply instanceof Reply.Done, reply.toString());
  }

  private void deregister(String id) {
    sharedStore.submitFromOtherNode(
        new Command.Transact(List.of(), List.of(new Change.Delete(key(id).path()))));
  }

  private void advance(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      nowMillis += 100;
      nodes.forEach(node -> node.runner.tick(nowMillis));
    }
  }

  private Health health(String id, String check) {
    return status(id).health(InstanceStatus.CHECK + check);
  }

  private InstanceStatus status(String id) {
    Node node = sharedStore.local().tree().find(key(id).path());
    return InstanceStatus.of(node);
  }

  private long revision() {
    return sharedStore.local().revision();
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
    assertEquals("refused", status("a").components().get("check:port").output());
    results.clear();
    advance(INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"));
    assertEquals(1, node.runner.owned());
  }

  @Test
  void delaysRecoveryOfFlappingCheck() {
    new NodeUnderTest("n1");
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
  void probesDoNotOverlapOrExceedLimit() {
    NodeUnderTest node = new NodeUnderTest("n1");
    holdProbes = true;
    for (int i = 0; i < CheckLimits.PROBES_IN_FLIGHT_MAX + 10; i++) {
      register("i" + i, "10.0.0.1", tcp("port"));
    }
    advance(5 * INTERVAL);
    assertEquals(CheckLimits.PROBES_IN_FLIGHT_MAX, node.runner.inFlight());
    assertEquals(CheckLimits.PROBES_IN_FLIGHT_MAX, node.probed.size());
    for (int i = 0; i < 10; i++) {
      node.completeProbe(ProbeResult.passing("fine"));
    }
    advance(100);
    assertEquals(CheckLimits.PROBES_IN_FLIGHT_MAX + 10, node.probed.size());
  }

  // Several nodes

  private void startThreeNodes() {
    members.clear();
    members.addAll(List.of("n1", "n2", "n3"));
    reachable.addAll(members);
    members.forEach(NodeUnderTest::new);
  }

  private NodeUnderTest owner(String id, String check) {
    String name = CheckPlacement.owner(reachable, CheckPlacement.hash(key(id), check));
    return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
  }

  @Test
  void runsEachCheckOnOneNodeAndFailsOver() {
    startThreeNodes();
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
    startThreeNodes();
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
    assertEquals("refused", status("a").components().get("check:port").output());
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

  // Confirmation by another node

  @Test
  void confirmsFailureWithAnotherNode() {
    startThreeNodes();
    CheckSettings settings =
        new CheckSettings(
            "port",
            new TargetPort.Main(),
            CheckLimits.INTERVAL_MILLIS_DEFAULT,
            CheckLimits.TIMEOUT_MILLIS_DEFAULT,
            CheckLimits.HEALTHY_THRESHOLD_DEFAULT,
            CheckLimits.UNHEALTHY_THRESHOLD_DEFAULT,
            Health.CRITICAL,
            /* secondOpinion= */ true);
    CheckSpec spec = new CheckSpec.Tcp(settings);
    register("a", "10.0.0.1", spec);
    advance(INTERVAL);
    assertEquals(Health.PASSING, health("a", "port"));
    NodeUnderTest owner = owner("a", "port");
    String second = CheckPlacement.backup(reachable, CheckPlacement.hash(key("a"), "port"));
    assertEquals(List.of(), owner.peerRequests, "the initial health needs no confirmation");

    results.put("10.0.0.1", ProbeResult.critical("no route"));
    owner.peerResult = ProbeResult.passing("fine here");
    advance(3 * INTERVAL);
    assertEquals(List.of(second + " a port"), owner.peerRequests);
    assertEquals(Health.PASSING, health("a", "port"));
    assertEquals(1, owner.disputed);

    owner.peerResult = ProbeResult.critical("not here either");
    advance(3 * INTERVAL);
    assertEquals(2, owner.peerRequests.size());
    assertEquals(Health.CRITICAL, health("a", "port"));

    results.clear();
    advance(INTERVAL);
    results.put("10.0.0.1", ProbeResult.critical("no route"));
    owner.peerResult = new ProbeResult.Skipped("busy");
    advance(3 * INTERVAL);
    assertEquals(Health.CRITICAL, health("a", "port"), "a skipped probe does not dispute");
  }
}
