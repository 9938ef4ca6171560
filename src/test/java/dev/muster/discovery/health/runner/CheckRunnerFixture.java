package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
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
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs several nodes' runners against one store, with a simulated clock and fake probes. */
abstract class CheckRunnerFixture {
  static final long INTERVAL = 10_000;

  final LocalStore sharedStore = new LocalStore();
  final Set<String> reachable = new TreeSet<>(Set.of("n1"));
  final List<String> members = new ArrayList<>(List.of("n1"));
  final List<NodeUnderTest> nodes = new ArrayList<>();
  private long nowMillis = 1_000_000;

  /** The probe result by address. The default is passing. */
  final Map<String, ProbeResult> results = new HashMap<>();

  /** Whether probes stay in flight until the test completes them. */
  boolean holdProbes;

  /** A node with its own view of the cluster, its runner and a record of its probes. */
  final class NodeUnderTest extends ForwardingStore implements Prober, PeerProbes, CheckListener {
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
    public CompletableFuture<Reply> submit(Command command, WhenFull whenFull) {
      if (delayedWrites != null) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        delayedWrites.add(() -> super.submit(command, whenFull).thenAccept(reply::complete));
        return reply;
      }
      return unavailable
          ? CompletableFuture.failedFuture(
              new UnavailableException(UnavailableException.Outcome.NOT_DONE, "no quorum"))
          : super.submit(command, whenFull);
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

  static InstanceKey key(String id) {
    return new InstanceKey("shop", "orders", id);
  }

  static CheckSpec tcp(String id) {
    return new CheckSpec.Tcp(CheckSettings.of(id));
  }

  void register(String id, String address, CheckSpec... checks) {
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

  void advance(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      nowMillis += 100;
      nodes.forEach(node -> node.runner.tick(nowMillis));
    }
  }

  Health health(String id, String check) {
    return status(id).health(InstanceStatus.CHECK + check);
  }

  InstanceStatus status(String id) {
    Node node = sharedStore.local().tree().find(key(id).path());
    return InstanceStatus.of(node);
  }

  long revision() {
    return sharedStore.local().revision();
  }
}
