package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.memory.SocketBudget;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.session.Sessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs several nodes' runners against one store, with a simulated clock and fake probes. */
abstract class CheckRunnerFixture {
  static final long INTERVAL = 10_000;

  long nowMillis = 1_000_000;
  final LocalStore sharedStore;
  final Set<String> reachable = new TreeSet<>(Set.of("n1"));
  final List<String> members = new ArrayList<>(List.of("n1"));
  final List<NodeUnderTest> nodes = new ArrayList<>();

  /** Makes a probe last until its timeout. */
  static final ProbeResult HANG = new ProbeResult.Unanswered("timed out");

  static final ProbeResult NO_ROUTE = new ProbeResult.Unanswered("no route");

  /** The probe result by address. The default is passing. */
  final Map<String, ProbeResult> results = new HashMap<>();

  /** Whether probes stay in flight until the test completes them. */
  boolean holdProbes;

  /** The limit of open files of the nodes that start from now on. At 0, they borrow none. */
  int openFilesMax;

  private record Timeout(long atMillis, CompletableFuture<ProbeResult> probe, ProbeResult result) {}

  private final Queue<Timeout> timeouts =
      new PriorityQueue<>(Comparator.comparingLong(Timeout::atMillis));

  CheckRunnerFixture() {
    sharedStore = new LocalStore(() -> nowMillis, Runnable::run);
  }

  /** A node with its own view of the cluster, its runner and a record of its probes. */
  final class NodeUnderTest extends ForwardingStore implements Prober, PeerProbes, CheckListener {
    final String name;
    final List<String> probed = new ArrayList<>();
    final List<CompletableFuture<ProbeResult>> inFlight = new ArrayList<>();

    /** The nodes that this one has asked to probe. */
    final List<String> peerRequests = new ArrayList<>();

    final CheckRunner runner;
    Set<String> reachableNodes;
    int disputed;
    boolean unavailable;

    /** If set, every probe of this node has this result, whatever the target's health. */
    @Nullable ProbeResult fault;

    /** A frozen node does not tick, while its timeouts still expire. */
    boolean isFrozen;

    /** If set, writes are queued here until the test runs them. */
    @Nullable Queue<Runnable> delayedWrites;

    NodeUnderTest(String name) {
      super(sharedStore);
      this.name = name;
      this.reachableNodes = reachable;
      InstanceStatusWriter statusWriter = new InstanceStatusWriter(this, () -> nowMillis);
      var sockets = new SocketBudget(openFilesMax);
      this.runner =
          new CheckRunner(
              this, this, statusWriter, this, this, sockets, () -> nowMillis, () -> 0.5);
      nodes.add(this);
    }

    @Override
    public CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec) {
      probed.add(target.address() + ":" + target.port());
      CompletableFuture<ProbeResult> probe = new CompletableFuture<>();
      ProbeResult result =
          fault != null
              ? fault
              : results.getOrDefault(target.address(), ProbeResult.passing("fine"));
      if (holdProbes) {
        inFlight.add(probe);
      } else if (result.equals(HANG)) {
        timeouts.add(new Timeout(nowMillis + spec.settings().timeoutMillis(), probe, result));
      } else {
        probe.complete(result);
      }
      return probe;
    }

    void completeProbe(ProbeResult result) {
      inFlight.remove(0).complete(result);
    }

    @Override
    public CompletableFuture<ProbeResult> probeFrom(
        String node, ProbeRequest request, Duration timeout) {
      peerRequests.add(node);
      CompletableFuture<ProbeResult> response = node(node).runner.probeForPeer(request).copy();
      var silence = new ProbeResult.Skipped(node + " did not respond");
      timeouts.add(new Timeout(nowMillis + timeout.toMillis() + 1_000, response, silence));
      return response;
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

  /** Returns a check with the id {@code port}. */
  static CheckSpec tcp(long intervalMillis, long timeoutMillis, int unhealthyThreshold) {
    var settings = TestChecks.withTiming(CheckSettings.of("port"), intervalMillis, timeoutMillis);
    return new CheckSpec.Tcp(TestChecks.withThresholds(settings, 1, unhealthyThreshold));
  }

  /** Registers as a client does, with the rules for the status of a changed registration. */
  void register(String id, Registration registration) {
    var namespace =
        Stream.of(NamespaceNodes.path("shop"), NamespaceNodes.services("shop"))
            .<Change>map(path -> new Change.Ensure(path, NodeLifetime.persistent()));
    sharedStore.submit(new Command.Transact(List.of(), namespace.toList())).join();
    var heartbeats = new MemoryHeartbeats();
    var sessions = new Sessions(sharedStore, heartbeats);
    var policy = AddressPolicy.of(List.of("10.0.0.0/8"));
    new InstanceRegistry(sharedStore, sessions, heartbeats, policy, () -> nowMillis)
        .register(key(id), registration)
        .join();
  }

  static Registration persistent(String address, @Nullable AgentOptions agent, CheckSpec check) {
    return new Registration(
        Instance.of(address, 80), List.of(check), new Presence.Persistent(), agent);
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
      while (!timeouts.isEmpty() && timeouts.element().atMillis <= nowMillis) {
        Timeout expired = timeouts.remove();
        expired.probe.complete(expired.result);
      }
      nodes.stream().filter(node -> !node.isFrozen).forEach(node -> node.runner.tick(nowMillis));
    }
  }

  /** Advances the clock until an instance has this health, and returns how long that took. */
  long millisUntil(Health health, String id) {
    long startMillis = nowMillis;
    while (status(id).health() != health) {
      assertTrue(nowMillis - startMillis < 600_000, id + " never becomes " + health);
      advance(100);
    }
    return nowMillis - startMillis;
  }

  void startNodes(int count) {
    members.clear();
    IntStream.rangeClosed(1, count).forEach(number -> members.add("n" + number));
    reachable.addAll(members);
    members.forEach(NodeUnderTest::new);
  }

  NodeUnderTest node(String name) {
    return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
  }

  NodeUnderTest owner(String id, String check) {
    return node(CheckPlacement.owner(reachable, CheckPlacement.hash(key(id), check)));
  }

  /** Returns a check's other nodes, in the order in which its owner asks them. */
  List<NodeUnderTest> backups(String id, String check) {
    long hash = CheckPlacement.hash(key(id), check);
    return CheckPlacement.backups(reachable, hash).stream().map(this::node).toList();
  }

  Health health(String id, String check) {
    return status(id).health(InstanceStatus.CHECK + check);
  }

  InstanceStatus status(String id) {
    Node node = sharedStore.local().tree().find(key(id).path());
    return InstanceStatus.of(node);
  }

  String output(String id) {
    return status(id).components().get("check:port").output();
  }

  long revision() {
    return sharedStore.local().revision();
  }
}
