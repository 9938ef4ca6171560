package dev.muster.discovery.simulation;

import static dev.muster.discovery.simulation.SimulatedCluster.NAMESPACE;
import static dev.muster.discovery.simulation.SimulatedCluster.STEP_MILLIS;

import dev.muster.compat.nacos.NacosInstances;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettings.WeightRule;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.InstanceEdits;
import dev.muster.discovery.registration.Requester;
import dev.muster.discovery.simulation.SimulatedProcess.Kind;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.pcollections.TreePMap;

/**
 * A fleet that is deployed, rolled back, drained, reweighted, crashed and cut off at random for ten
 * minutes, and then left in peace. The checkers look at it after every step.
 */
final class World {
  static final List<String> SERVICES = List.of("cart", "payment", "stock");

  private static final String PROXY = "10.9.0.1";
  private static final Requester OPERATOR = Requester.at("10.9.0.2");
  private static final long FAULTS_MILLIS = 600_000;
  private static final int IDS_PER_SERVICE = 4;

  /**
   * What a run consists of. The last three are faults for the controls.
   *
   * @param hasProxy whether all processes send from one address
   * @param displacedGiveUp whether a displaced process stops its heartbeats
   * @param hasNaiveReader whether one more reader decides by the health alone
   * @param peers what a node gets that asks another one to confirm a failed probe
   */
  record Options(
      List<Kind> kinds,
      boolean hasProxy,
      boolean displacedGiveUp,
      boolean hasNaiveReader,
      ProbedFleet.Peers peers) {
    static Options of(boolean hasProxy, Kind... kinds) {
      return new Options(List.of(kinds), hasProxy, false, false, ProbedFleet.Peers.PROBE);
    }

    Options with(ProbedFleet.Peers others) {
      return new Options(kinds, hasProxy, displacedGiveUp, hasNaiveReader, others);
    }
  }

  final Options options;
  final SimulatedCluster cluster;
  final List<SimulatedProcess> processes = new ArrayList<>();

  /** The first violation of each checker, by its name. */
  final Map<String, String> violations = new TreeMap<>();

  /** How often each interesting thing has happened. */
  final Map<String, Integer> counts = new TreeMap<>();

  private final Random random;
  private final LeaseChecker leases = new LeaseChecker(this);
  private final ReaderChecker readers;
  private final ProbedFleet probed;
  private final Map<InstanceKey, Long> drainedByOperator = new HashMap<>();
  private final long startMillis;
  private boolean hasFaults = true;

  World(long seed, Options options) {
    this.options = options;
    random = new Random(seed);
    cluster = new SimulatedCluster(random);
    readers = new ReaderChecker(this);
    probed = new ProbedFleet(this, random, !options.hasProxy() && seed % 6 == 0);
    startMillis = now();
    for (String service : SERVICES) {
      for (int i = 0; i < IDS_PER_SERVICE; i++) {
        start(new InstanceKey(NAMESPACE, service, service + "-" + i));
      }
    }
  }

  World run() {
    while (now() < startMillis + FAULTS_MILLIS) {
      if (random.nextInt(16) == 0) {
        act();
      }
      if (random.nextInt(24) == 0) {
        probed.act();
      }
      step();
    }
    endFaults();
    leases.awaitRecovery();
    readers.checkWebhook();
    return this;
  }

  long now() {
    return cluster.now();
  }

  Node find(InstanceKey key) {
    return cluster.store.local().tree().find(key.path());
  }

  void step() {
    cluster.step();
    for (SimulatedProcess process : List.copyOf(processes)) {
      if (process.endedMillis == null) {
        process.step();
      }
    }
    probed.step();
    readers.check();
    leases.check();
  }

  void advance(long millis) {
    for (long passed = 0; passed < millis; passed += STEP_MILLIS) {
      step();
    }
  }

  void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  void violate(String checker, String detail) {
    violations.putIfAbsent(checker, "after %d ms: %s".formatted(now() - startMillis, detail));
  }

  boolean losesResponse() {
    return hasFaults && random.nextInt(40) == 0;
  }

  <T> T serves(SimulatedProcess sender, Supplier<T> request) {
    return leases.observe(sender, request);
  }

  private void act() {
    String service = pick(SERVICES);
    var key = new InstanceKey(NAMESPACE, service, service + "-" + random.nextInt(IDS_PER_SERVICE));
    List<SimulatedProcess> running = staying(key);
    if (running.isEmpty()) {
      start(key);
      return;
    }
    SimulatedProcess oldest = running.get(0);
    SimulatedProcess newest = running.get(running.size() - 1);
    switch (random.nextInt(16)) {
      case 0, 1, 2, 3 -> start(key); // A deployment, whose old process ends later or never.
      case 4, 5, 6 -> oldest.shutDown();
      case 7 -> newest.shutDown(); // A rollback, if an older process still runs.
      case 8 -> pick(running).crash();
      case 9 -> {
        newest.crash();
        processes.add(
            new SimulatedProcess(this, key, newest.instance, newest.source, pick(options.kinds())));
      }
      case 10 -> pick(running).isHealthy = random.nextBoolean();
      case 11 -> operate(key);
      case 12 -> pick(running).cutOffUntilMillis = now() + random.nextInt(45_000);
      case 13 -> {
        long until = now() + random.nextInt(45_000);
        processes.stream()
            .filter(each -> each.key.service().equals(service))
            .forEach(each -> each.cutOffUntilMillis = until);
      }
      case 14 -> pick(cluster.nodes).cutOffUntilMillis = now() + random.nextInt(20_000);
      default -> cluster.loseLeader(random.nextInt(4_000));
    }
  }

  /** Drains or returns an instance, takes it offline in Nacos, or changes its service's rules. */
  private void operate(InstanceKey key) {
    SimulatedNode node = cluster.anyNode();
    if (!node.hasLeader() || find(key) == null) {
      return;
    }
    switch (random.nextInt(4)) {
      case 0 ->
          drainedByOperator.put(key, node.drains.begin(key, OPERATOR).join().createdRevision());
      case 1 -> node.drains.end(key, OPERATOR).join();
      case 2 -> {
        var flag =
            Map.of(
                NacosInstances.ENABLED,
                Boolean.toString(random.nextBoolean()),
                NacosInstances.WEIGHT,
                pick(List.of("1", "0.5")));
        InstanceEdits.edit(
                node, key, stored -> NacosInstances.replaceOverride(stored, Map.of(), flag))
            .join();
      }
      default -> {
        var rule =
            new WeightRule(
                Selector.parse("colour=" + pick(List.of("blue", "green"))), random.nextInt(3));
        var settings = ServiceSettings.DEFAULT.withWeights(List.of(rule));
        cluster.fixture.commit(
            List.of(
                new Change.Put(
                    key.servicePath().child(ServiceSettings.NODE),
                    settings.encode(),
                    TreePMap.empty())));
      }
    }
  }

  private void start(InstanceKey key) {
    int number = processes.size();
    String address = "10.1.%d.%d".formatted(number / 250, number % 250 + 1);
    Instance instance =
        Instance.of(address, 80)
            .withWeight(random.nextInt(8) == 0 ? 0 : 1)
            .withMetadata("colour", pick(List.of("blue", "green")));
    processes.add(
        new SimulatedProcess(
            this, key, instance, options.hasProxy() ? PROXY : address, pick(options.kinds())));
  }

  /** Returns the processes with an id that are meant to keep running, the oldest first. */
  List<SimulatedProcess> staying(InstanceKey key) {
    return processes.stream().filter(each -> each.key.equals(key) && each.stays()).toList();
  }

  /** Ends every fault, and cancels only those drains that the operator has begun. */
  private void endFaults() {
    hasFaults = false;
    cluster.nodes.forEach(node -> node.cutOffUntilMillis = 0);
    for (SimulatedProcess process : processes) {
      process.cutOffUntilMillis = 0;
      process.isHealthy = true;
    }
    while (!cluster.hasLeader()) {
      step();
    }
    for (SimulatedProcess process : processes) {
      Node node = find(process.key);
      Long drained = drainedByOperator.remove(process.key);
      if (node != null && drained != null && drained == node.stat().createdRevision()) {
        cluster.anyNode().drains.end(process.key, OPERATOR).join();
      }
    }
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
