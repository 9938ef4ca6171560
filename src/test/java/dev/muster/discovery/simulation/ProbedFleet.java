package dev.muster.discovery.simulation;

import static dev.muster.discovery.simulation.SimulatedCluster.NAMESPACE;

import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.health.runner.CheckListener;
import dev.muster.discovery.health.runner.CheckRunner;
import dev.muster.discovery.health.runner.PeerProbes;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.store.core.Command;
import dev.muster.store.memory.SocketBudget;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.WhenFull;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Databases that the three nodes' real check runners probe. Targets fail and recover, many other
 * checks may hang, and one node at a time has a fault of its own.
 */
final class ProbedFleet {
  static final String HEALTHY_STAYS = "one node's fault takes no healthy instance out";
  static final String FAILURE_COUNTS = "a real failure takes an instance out";

  private static final int TARGETS = 12;
  private static final long INTERVAL_MILLIS = 5_000;
  private static final long TIMEOUT_MILLIS = 2_000;
  private static final int THRESHOLD = 2;

  /** More than each node can have in flight. */
  private static final int HANGING_CHECKS = 1_650;

  /** The failed probes, a timeout for the last one and one for its confirmation, and some ticks. */
  private static final long DETECTION_MILLIS =
      THRESHOLD * INTERVAL_MILLIS + 2 * TIMEOUT_MILLIS + 2_000;

  private static final ProbeResult HANG = new ProbeResult.Unanswered("timed out");
  private static final ProbeResult UP = ProbeResult.passing("connected");

  private static final List<ProbeResult> TARGET_FAILURES =
      List.of(
          HANG, new ProbeResult.Unanswered("connection refused"), ProbeResult.critical("HTTP 503"));

  /** A wrong route, resolver or allow list, and a frozen node. */
  private static final List<ProbeResult> NODE_FAULTS =
      List.of(
          HANG,
          new ProbeResult.Unanswered("unknown host"),
          new ProbeResult.Refused("not allowed"),
          ProbeResult.STALLED);

  /** What the other nodes answer. The last two are faults for the controls. */
  enum Peers {
    PROBE,
    NEVER_ANSWER,
    ALWAYS_PASS
  }

  private final World world;
  private final Random random;
  private final List<ProbingNode> nodes = new ArrayList<>();
  private final Map<String, Database> databases = new LinkedHashMap<>();
  private final Queue<Timeout> timeouts =
      new PriorityQueue<>(Comparator.comparingLong(Timeout::atMillis));

  /** When checks last moved or paused, because a node was cut off or frozen, or nobody led. */
  private long disturbedMillis;

  /**
   * When a node last reported that its checks are late. These nodes have no descriptors to spare,
   * so a target that hangs waits for its turn among the others that do.
   */
  private long lateMillis;

  /** When the next node may become faulty. */
  private long calmFromMillis;

  private record Timeout(long atMillis, CompletableFuture<ProbeResult> probe, ProbeResult result) {}

  private static final class Database {
    InstanceKey key;
    ProbeResult response = UP;
    long sinceMillis;

    /** Whether it has served for so long since its last failure that no old probe is left. */
    boolean isSettled;
  }

  ProbedFleet(World world, Random random, boolean hasHangingChecks) {
    this.world = world;
    this.random = random;
    world.cluster.nodes.forEach(node -> nodes.add(new ProbingNode(node, "n" + nodes.size())));
    for (int i = 0; i < TARGETS; i++) {
      var database = new Database();
      database.key = new InstanceKey(NAMESPACE, "db", "db-" + i);
      database.sinceMillis = world.now();
      databases.put("10.2.0." + (i + 1), database);
    }
    databases.forEach(this::register);
    for (int i = 0; hasHangingChecks && i < HANGING_CHECKS; i++) {
      var key = new InstanceKey(NAMESPACE, "hanging-" + i / 50, "host-" + i);
      register(
          key,
          new Registration(
              Instance.of("10.3.0.1", 80),
              List.of(check(10_000, 30_000)),
              new Presence.Persistent()));
    }
  }

  /** Every second one is a Consul service, which is deleted after a minute of failures. */
  private void register(String address, Database database) {
    var check = check(INTERVAL_MILLIS, TIMEOUT_MILLIS);
    var agent =
        address.hashCode() % 2 == 0
            ? new AgentOptions(
                address, Health.PASSING, Map.of(InstanceStatus.CHECK + check.id(), 60_000L))
            : null;
    register(
        database.key,
        new Registration(
                Instance.of(address, 5432), List.of(check), new Presence.Persistent(), agent)
            .with(new Safeguards(false, false)));
  }

  private void register(InstanceKey key, Registration registration) {
    world.cluster.nodes.stream()
        .filter(SimulatedNode::hasLeader)
        .limit(1)
        .forEach(node -> node.registry.register(key, registration).join());
  }

  private static CheckSpec check(long intervalMillis, long timeoutMillis) {
    var timed = TestChecks.withTiming(CheckSettings.of("port"), intervalMillis, timeoutMillis);
    return new CheckSpec.Tcp(TestChecks.withThresholds(timed, 1, THRESHOLD));
  }

  /** Fails or repairs a target, or moves the one faulty node's fault. */
  void act() {
    if (random.nextInt(3) == 0) {
      boolean wasFaulty = nodes.stream().anyMatch(node -> node.fault != null);
      nodes.forEach(node -> node.fault = null);
      // A pause between two faults, so that no probe sees both.
      if (!wasFaulty && world.now() >= calmFromMillis) {
        nodes.get(random.nextInt(nodes.size())).fault =
            NODE_FAULTS.get(random.nextInt(NODE_FAULTS.size()));
        world.count("faults of a prober");
      } else if (wasFaulty) {
        calmFromMillis = world.now() + DETECTION_MILLIS;
      }
      return;
    }
    var entry = List.copyOf(databases.entrySet()).get(random.nextInt(TARGETS));
    Database database = entry.getValue();
    database.response =
        database.response.equals(UP)
            ? TARGET_FAILURES.get(random.nextInt(TARGET_FAILURES.size()))
            : UP;
    database.sinceMillis = world.now();
    database.isSettled = false;
    if (world.find(database.key) == null) {
      register(entry.getKey(), database);
    }
  }

  void step() {
    while (!timeouts.isEmpty() && timeouts.element().atMillis <= world.now()) {
      Timeout expired = timeouts.remove();
      expired.probe.complete(expired.result);
    }
    for (ProbingNode node : nodes) {
      if (node.isFrozen() || !node.node.hasLeader()) {
        disturbedMillis = world.now();
      }
      // The real runner ticks several times in a step, and a confirmation takes a few ticks.
      for (int i = 0; i < 3 && !node.isFrozen(); i++) {
        node.runner.tick(world.now());
      }
      if (node.runner.lateMillis() > 0) {
        lateMillis = world.now();
      }
    }
    databases.values().forEach(this::check);
  }

  private void check(Database database) {
    TrafficStatus traffic = TrafficStatus.find(world.cluster.store.local(), database.key);
    boolean isServing = traffic != null && traffic.isServing();
    if (!database.response.equals(UP)) {
      long sinceMillis = Math.max(database.sinceMillis, disturbedMillis);
      if (database.response.equals(HANG)) {
        sinceMillis = Math.max(sinceMillis, lateMillis);
      }
      long failedMillis = world.now() - sinceMillis;
      if (failedMillis > DETECTION_MILLIS) {
        world.count("steps with a failed target");
        if (isServing) {
          world.violate(FAILURE_COUNTS, database.key.id() + " still serves: " + database.response);
        }
      }
    } else if (database.isSettled && !isServing) {
      var node = world.find(database.key);
      world.violate(
          HEALTHY_STAYS,
          database.key.id()
              + (node == null ? " is deleted" : " is out: " + InstanceStatus.reason(node)));
    } else {
      database.isSettled |= isServing && world.now() - database.sinceMillis > DETECTION_MILLIS;
    }
  }

  private CompletableFuture<ProbeResult> respond(ProbeResult result, long timeoutMillis) {
    var probe = new CompletableFuture<ProbeResult>();
    if (result.equals(HANG) || result.equals(ProbeResult.STALLED)) {
      timeouts.add(new Timeout(world.now() + timeoutMillis, probe, HANG));
    } else {
      probe.complete(result);
    }
    return probe;
  }

  /** A node's check runner, with the node's view of the members and of the network. */
  private final class ProbingNode extends ForwardingStore
      implements Prober, PeerProbes, CheckListener {
    final SimulatedNode node;
    final String name;
    final CheckRunner runner;

    /** The result of each of this node's probes whatever the target does, or null if it is well. */
    ProbeResult fault;

    ProbingNode(SimulatedNode node, String name) {
      super(world.cluster.store);
      this.node = node;
      this.name = name;
      var statusWriter = new InstanceStatusWriter(this, world::now);
      runner =
          new CheckRunner(
              this,
              this,
              statusWriter,
              this,
              this,
              new SocketBudget(0),
              world::now,
              random::nextDouble);
    }

    boolean isFrozen() {
      return ProbeResult.STALLED.equals(fault);
    }

    @Override
    public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
      return node.propose(command, whenFull);
    }

    @Override
    public CompletableFuture<ProbeResult> probe(Target target, CheckSpec spec) {
      Database database = databases.get(target.address());
      ProbeResult response = fault != null ? fault : database == null ? HANG : database.response;
      return respond(response, spec.settings().timeoutMillis());
    }

    @Override
    public CompletableFuture<ProbeResult> probeFrom(
        String peer, ProbeRequest request, Duration timeout) {
      var silence = new ProbeResult.Skipped(peer + " did not respond");
      if (world.options.peers() != Peers.PROBE) {
        return CompletableFuture.completedFuture(
            world.options.peers() == Peers.ALWAYS_PASS ? UP : silence);
      }
      var response =
          nodes.get(Integer.parseInt(peer.substring(1))).runner.probeForPeer(request).copy();
      timeouts.add(new Timeout(world.now() + timeout.toMillis() + 1_000, response, silence));
      return response;
    }

    @Override
    public ClusterStatus status() {
      var members =
          nodes.stream()
              .map(each ->
                  new ClusterStatus.Member(
                      each.name,
                      each.equals(this) || (node.hasLeader() && each.node.hasLeader()),
                      null))
              .toList();
      return new ClusterStatus(name, node.hasLeader() ? name : null, 1, 0, 0, 0, 0, true, members);
    }
  }
}
