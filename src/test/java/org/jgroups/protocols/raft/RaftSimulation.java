package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.RecordingStateMachine;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.Message;

/** Simulates a cluster on faulty disks and links, and checks Raft's safety properties. */
final class RaftSimulation implements AutoCloseable {
  final SimulatedNetwork network;
  final List<SimulatedHost> hosts;

  private final Random random;

  private final List<String> ids;
  private final int[] partition; // Each node's partition, or -1 if it is down.
  private final List<Address> joinOrder = new ArrayList<>();
  private final Configuration founders;
  private long now;
  private long viewId;
  private int proposals;

  /** The history that the invariants are checked against. */
  private final Map<Long, Address> leaderOfTerm = new HashMap<>();

  private final Map<Address, Integer> checkedEntries = new HashMap<>();
  private final TreeMap<Long, String> committed = new TreeMap<>();

  private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

  RaftSimulation(long seed, Path directory, int members) throws Exception {
    this(seed, directory, members, members);
  }

  /** Starts nodes of which only the first ones found the cluster. The others wait to be added. */
  RaftSimulation(long seed, Path directory, int members, int founding) throws Exception {
    this.random = new Random(seed);
    this.network = new SimulatedNetwork(random);
    this.ids = IntStream.range(0, members).mapToObj(i -> "m" + i).toList();
    this.hosts =
        ids.stream()
            .map(id -> new SimulatedHost(id, directory.resolve(id), () -> now, network))
            .toList();
    this.founders = Configuration.initial(ids.subList(0, founding), name -> name + ":1");
    configurations.put(0L, founders);
    this.partition = new int[members];
    Arrays.fill(partition, -1);
    for (int i = 0; i < members; i++) {
      start(i);
    }
    installViews(100);
  }

  private void start(int i) throws Exception {
    String id = ids.get(i);
    // A member with a replaced disk keeps the founding settings. A removed one rejoins.
    boolean founds =
        configurations.values().stream().allMatch(each -> each.contains(id))
            && (founders.voters().size() > 1 || host(i).node == null);
    host(i).start(viewId, founds ? founders : Configuration.NONE);
    Address address = host(i).node.getAddress();
    host(i).raft().joining(!founds);
    host(i).node.discovered =
        () -> joinOrder.stream().collect(Collectors.toMap(a -> a, a -> "host"));
    partition[i] = 0;
    joinOrder.add(address);
    viewId++;
    host(i).node.view(viewId, address);
  }

  /** Kills a process, and half of the time also cuts its power. */
  private void crash(int i) throws IOException {
    host(i).kill();
    if (random.nextBoolean()) {
      host(i).cutPower(random);
    }
    joinOrder.remove(host(i).node.getAddress());
    partition[i] = -1;
  }

  private void installViews() {
    installViews(70);
  }

  /**
   * Installs a view in each partition. Only the given percentage of members receives it, so that
   * two can believe that they coordinate the same members.
   */
  private void installViews(int percent) {
    viewId++;
    for (int i : random.ints(0, hosts.size()).distinct().limit(hosts.size()).toArray()) {
      if (partition[i] >= 0 && random.nextInt(100) < percent) {
        int ownPartition = partition[i];
        Address[] members =
            joinOrder.stream().filter(a -> ownPartition == partitionOf(a)).toArray(Address[]::new);
        host(i).node.view(viewId, members);
      }
    }
  }

  private int partitionOf(Address address) {
    for (int i = 0; i < hosts.size(); i++) {
      if (partition[i] >= 0 && host(i).node.getAddress().equals(address)) {
        return partition[i];
      }
    }
    return -1;
  }

  /** Performs one random action, usually a message delivery. */
  void step() throws Exception {
    int roll = random.nextInt(2_000);
    if (roll < 200) {
      propose("p" + proposals++);
    } else if (roll < 204) {
      for (int i = 0; i < hosts.size(); i++) {
        partition[i] = partition[i] < 0 ? -1 : random.nextInt(2);
      }
      installViews();
    } else if (roll < 214) {
      network.links().forEach(link -> link.cut = false);
      for (int i = 0; i < hosts.size(); i++) {
        partition[i] = Math.min(partition[i], 0);
      }
      if (random.nextBoolean()) {
        installViews(); // Otherwise the members keep their conflicting views.
      }
    } else if (roll < 219) {
      int i = random.nextInt(hosts.size());
      if (partition[i] >= 0) {
        crash(i);
      } else {
        start(i);
      }
      installViews();
    } else if (roll < 226) {
      restartStoppedNodes();
    } else if (roll < 228) {
      eraseRandomDisk();
    } else if (roll < 234) {
      int i = random.nextInt(hosts.size());
      if (partition[i] >= 0) {
        host(i).raft().requestSnapshot();
      }
    } else if (roll < 244) {
      isolateLeader();
    } else if (roll < 254) {
      startCompetingElections();
    } else if (roll < 258) {
      randomHost().crashAtFsync(1 + random.nextInt(6));
    } else if (roll < 262) {
      network.link(randomHost().name, randomHost().name).cut = true;
    } else if (roll < 266) {
      randomHost().fsyncMillis = random.nextInt(3) == 0 ? random.nextInt(30) : 0;
    } else if (roll < 267) {
      cutAllPower();
    } else {
      deliver();
    }
  }

  private void cutAllPower() throws Exception {
    for (int i = 0; i < hosts.size(); i++) {
      if (partition[i] >= 0) {
        crash(i);
      }
      host(i).cutPower(random);
    }
    restartStoppedNodes();
  }

  /**
   * Gives every disk and link a random speed, and returns a majority that can talk. Each other link
   * may be cut.
   */
  List<SimulatedHost> degrade() {
    List<SimulatedHost> shuffled = new ArrayList<>(hosts);
    Collections.shuffle(shuffled, random);
    List<SimulatedHost> majority = shuffled.subList(0, hosts.size() / 2 + 1);
    for (SimulatedHost from : hosts) {
      from.fsyncMillis = List.of(0, 20, 70, 200, 500, 500).get(random.nextInt(6));
      for (SimulatedHost to : hosts) {
        SimulatedNetwork.Link link = network.link(from.name, to.name);
        link.delayMillis = random.nextBoolean() ? 0 : random.nextInt(300);
        link.cut = !majority.containsAll(List.of(from, to)) && random.nextBoolean();
      }
    }
    return majority;
  }

  SimulatedHost host(int i) {
    return hosts.get(i);
  }

  private SimulatedHost randomHost() {
    return host(random.nextInt(hosts.size()));
  }

  /** Isolates the leader and gives it entries that no other member has. */
  void isolateLeader() {
    for (int i = 0; i < hosts.size(); i++) {
      if (partition[i] >= 0 && host(i).node.raft.isLeader()) {
        Arrays.setAll(partition, g -> partition[g] < 0 ? -1 : 0);
        partition[i] = 1;
        for (int n = random.nextInt(12); n >= 0; n--) {
          propose("p" + proposals++);
        }
        if (random.nextBoolean()) {
          installViews();
        }
        return;
      }
    }
  }

  /**
   * Restarts a member into two views whose coordinators start an election in the same term.
   * Sometimes restarts it again between the two vote requests.
   */
  private void startCompetingElections() throws Exception {
    int[] at = random.ints(0, hosts.size()).distinct().limit(hosts.size()).toArray();
    if (hosts.size() != 3 || Arrays.stream(partition).anyMatch(g -> g < 0)) {
      return;
    }
    Arrays.fill(partition, 0);
    network.dropAll();
    restart(at[0]);
    viewId++;
    installView(at[0], at[1], at[0]);
    installView(at[1], at[1], at[0]);
    if (random.nextBoolean()) {
      for (int i = 0; i < 3; i++) {
        deliver();
      }
      restart(at[0]);
    }
    installView(at[0], at[2], at[0]);
    installView(at[2], at[2], at[0]);
  }

  private void restart(int i) throws Exception {
    crash(i);
    start(i);
  }

  private void installView(int i, int first, int second) {
    host(i).node.view(viewId, host(first).node.getAddress(), host(second).node.getAddress());
  }

  private void restartStoppedNodes() throws Exception {
    for (int i = 0; i < hosts.size(); i++) {
      if (partition[i] < 0) {
        start(i);
      }
    }
    installViews();
  }

  /** Runs the first election, which needs all members ({@link Abstention}). */
  void bootstrap() throws IOException {
    commit("cluster-1", 30_000, () -> allApplied("cluster-1"));
  }

  /** Proposes an entry twice a second until the condition holds. */
  void commit(String text, long millisMax, BooleanSupplier isApplied) throws IOException {
    for (long elapsed = 0; !isApplied.getAsBoolean(); elapsed += 500) {
      assertTrue(elapsed < millisMax, () -> text + " was not applied in time: " + this);
      propose(text);
      run(500);
    }
  }

  void run(long millis) throws IOException {
    long end = now + TimeUnit.MILLISECONDS.toNanos(millis);
    await("the time has passed", millis, () -> now >= end);
  }

  /** Runs without new faults until the condition holds. */
  void await(String description, long millisMax, BooleanSupplier condition) throws IOException {
    long end = now + TimeUnit.MILLISECONDS.toNanos(millisMax);
    while (!condition.getAsBoolean()) {
      assertTrue(now < end, () -> "not within " + millisMax + " ms: " + description + "; " + this);
      deliver();
      check();
    }
  }

  /** Erases a random member's disk, but only if no other member is still catching up. */
  private void eraseRandomDisk() throws Exception {
    int i = random.nextInt(hosts.size());
    boolean healthy =
        Arrays.stream(partition).allMatch(g -> g >= 0)
            && members()
                .allMatch(node ->
                    !node.guarded().status().abstaining() && node.raft.members().size() >= 3);
    if (healthy) {
      erase(i);
    }
  }

  void erase(int i) throws Exception {
    crash(i);
    host(i).erase();
    start(i);
    installViews();
  }

  /** Asks every node that believes it leads for a random change. Removed nodes run until erased. */
  void reconfigure() throws Exception {
    for (RaftHarness leader : leaders()) {
      int i = random.nextInt(hosts.size());
      String id = ids.get(i);
      Configuration current = leader.guarded().configurations.latest();
      if (current.contains(id)) {
        ChangeType kind = random.nextBoolean() ? ChangeType.TRANSFER : ChangeType.REMOVE;
        leader
            .guarded()
            .change(new MembershipChange(current.isVoter(id) ? kind : ChangeType.PROMOTE, id));
      } else if (partition[i] >= 0
          && !configuration().contains(id)
          && host(i).node.raft.lastAppended() > 0) {
        erase(i);
      } else {
        leader.guarded().change(new MembershipChange(ChangeType.ADD_LEARNER, id, id + ":1"));
      }
    }
  }

  List<RaftHarness> leaders() {
    return nodes()
        .filter(node -> partitionOf(node.getAddress()) >= 0 && node.raft.isLeader())
        .toList();
  }

  /** Returns the newest configuration that any node has committed. */
  Configuration configuration() {
    return configurations.lastEntry().getValue();
  }

  private Stream<RaftHarness> nodes() {
    return hosts.stream().map(host -> host.node);
  }

  Stream<RaftHarness> members() {
    return nodes().filter(node -> configuration().contains(node.raft.raftId()));
  }

  void propose(String text) {
    for (RaftHarness node : nodes().toList()) {
      if (partitionOf(node.getAddress()) >= 0) {
        node.guarded().propose(SimulationTest.bytes(text), node.raft.currentTerm());
      }
    }
  }

  /** Advances the clock, delivers the messages that are due, and lets each free host work. */
  void deliver() throws IOException {
    now += TimeUnit.MILLISECONDS.toNanos(random.nextInt(12));
    for (int i = 0; i < hosts.size(); i++) {
      network.deliver(now, this::receiverOf);
      if (partition[i] >= 0 && !host(i).run()) {
        crash(i);
      }
    }
  }

  /** The last messages of a crashed process can still arrive. */
  private Optional<RaftHarness> receiverOf(Message message) {
    int from = partitionOf(message.src());
    int to = partitionOf(message.dest());
    return nodes()
        .filter(
            node -> to >= 0 && (from == to || from < 0) && node.getAddress().equals(message.dest()))
        .findAny();
  }

  void heal() throws Exception {
    network.links().forEach(link -> link.cut = false);
    hosts.forEach(SimulatedHost::repair);
    for (int i = 0; i < hosts.size(); i++) {
      if (partition[i] < 0) {
        start(i);
      }
      partition[i] = 0;
    }
    installViews(random.nextBoolean() ? 100 : 0);
  }

  void check() {
    for (int i = 0; i < hosts.size(); i++) {
      RaftHarness node = host(i).node;
      if (partition[i] < 0) {
        continue;
      }
      assertEquals(List.of(), node.halts, () -> "halted: " + node.causes + this);
      if (node.raft.isLeader()) {
        Address other = leaderOfTerm.putIfAbsent(node.raft.currentTerm(), node.getAddress());
        assertTrue(
            other == null || other.equals(node.getAddress()),
            () -> "two leaders in a term: " + this);
        long last = committed.isEmpty() ? 0 : committed.lastKey();
        boolean newest =
            leaderOfTerm.keySet().stream().allMatch(term -> term <= node.raft.currentTerm());
        assertTrue(!newest || node.raft.lastAppended() >= last, "a leader lacks committed entries");
        assertTrue(
            !newest || !node.guarded().leading().getNow(false) || node.raft.commitIndex() >= last,
            "a leader would serve a stale read");
      }
      Configuration own = node.guarded().configurations.committed();
      assertEquals(
          configurations.computeIfAbsent(own.version(), version -> own),
          own,
          "members committed different configurations");
      long before = 0;
      int unchecked = node.machine.size() - checkedEntries.getOrDefault(node.getAddress(), 0);
      checkedEntries.put(node.getAddress(), node.machine.size());
      assertTrue(unchecked >= 0, "applied entries were lost");
      for (RecordingStateMachine.Line line : node.machine.last(unchecked + 1)) {
        assertTrue(line.index() > before, "applied out of order or twice");
        before = line.index();
        String other = committed.putIfAbsent(line.index(), line.text());
        assertTrue(other == null || other.equals(line.text()), "members applied different entries");
      }
    }
  }

  boolean allApplied(String text) {
    return members()
        .allMatch(
            node -> node.machine.last(50).stream().anyMatch(line -> line.text().equals(text)));
  }

  RecordingStateMachine machine(int i) {
    return host(i).node.machine;
  }

  int applied() {
    return committed.size();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("now " + now / 1_000_000 + " ms");
    for (int i = 0; i < hosts.size(); i++) {
      text.append("\n").append(partition[i]).append(" ").append(host(i).raft().status());
    }
    return text.toString();
  }

  @Override
  public void close() {
    hosts.stream().filter(SimulatedHost::isUp).forEach(SimulatedHost::kill);
  }
}
