package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.RecordingStateMachine;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.Message;

/** Simulates a cluster on a lossy, partitioning network, and checks Raft's safety properties. */
final class RaftSimulation implements AutoCloseable {
  /** More entries than one step can apply, so that every applied entry is compared. */
  private static final int ENTRIES_CHECKED = 50;

  private final Random random;
  private final Path directory;
  private final List<String> ids;
  private final RaftHarness[] nodes;
  private final int[] partition; // Each node's partition, or -1 if it is down.
  private final List<Message> inFlight = new ArrayList<>();
  private final List<Address> joinOrder = new ArrayList<>();
  private final Map<String, Configuration> stored = new HashMap<>();
  private final Configuration founders;
  private long now;
  private long viewId;
  private int proposals;

  /** The history that the invariants are checked against. */
  private final Map<Long, Address> leaderOfTerm = new HashMap<>();

  private final TreeMap<Long, String> committed = new TreeMap<>();

  private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

  RaftSimulation(long seed, Path directory, int members) throws Exception {
    this(seed, directory, members, members);
  }

  /** Starts nodes of which only the first ones found the cluster. The others wait to be added. */
  RaftSimulation(long seed, Path directory, int members, int founding) throws Exception {
    this.random = new Random(seed);
    this.directory = directory;
    this.ids = IntStream.range(0, members).mapToObj(i -> "m" + i).toList();
    this.founders = Configuration.initial(ids.subList(0, founding), name -> name + ":1");
    configurations.put(0L, founders);
    this.nodes = new RaftHarness[members];
    this.partition = new int[members];
    Arrays.fill(partition, -1);
    for (int i = 0; i < members; i++) {
      start(i);
    }
    installViews(100);
  }

  private void start(int i) throws Exception {
    Path home = directory.resolve(ids.get(i));
    Abstention abstention = Abstention.load(home, home.resolve("log"));
    DurableLog log = RaftHarness.log(home.resolve("log"));
    Address address = RaftHarness.address(ids.get(i), viewId);
    String id = ids.get(i);
    // A member with a replaced disk keeps the founding settings. A removed one rejoins.
    boolean founds =
        configurations.values().stream().allMatch(each -> each.contains(id))
            && (founders.voters().size() > 1 || nodes[i] == null);
    Configuration members =
        stored.computeIfAbsent(id, empty -> founds ? founders : Configuration.NONE);
    nodes[i] =
        RaftHarness.guarded(
            log,
            abstention,
            address,
            id,
            members,
            next -> stored.put(id, next),
            () -> now,
            (l, t) -> {});
    nodes[i].guarded().joining(!founds);
    nodes[i].discovered = () -> joinOrder.stream().collect(Collectors.toMap(a -> a, a -> "host"));
    partition[i] = 0;
    joinOrder.add(address);
    viewId++;
    nodes[i].view(viewId, address);
    collectSent();
  }

  private void crash(int i) {
    nodes[i].close();
    joinOrder.remove(nodes[i].getAddress());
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
    for (int i : random.ints(0, nodes.length).distinct().limit(nodes.length).toArray()) {
      if (partition[i] >= 0 && random.nextInt(100) < percent) {
        int ownPartition = partition[i];
        Address[] members =
            joinOrder.stream().filter(a -> ownPartition == partitionOf(a)).toArray(Address[]::new);
        nodes[i].view(viewId, members);
        collectSent();
      }
    }
  }

  private int partitionOf(Address address) {
    for (int i = 0; i < nodes.length; i++) {
      if (partition[i] >= 0 && nodes[i].getAddress().equals(address)) {
        return partition[i];
      }
    }
    return -1;
  }

  private void collectSent() {
    for (RaftHarness node : nodes) {
      if (node != null) {
        inFlight.addAll(node.sent);
        node.sent.clear();
      }
    }
  }

  /** Performs one random action, usually a message delivery. */
  void step() throws Exception {
    int roll = random.nextInt(2_000);
    if (roll < 200) {
      propose("p" + proposals++);
    } else if (roll < 204) {
      for (int i = 0; i < nodes.length; i++) {
        partition[i] = partition[i] < 0 ? -1 : random.nextInt(2);
      }
      installViews();
    } else if (roll < 214) {
      for (int i = 0; i < nodes.length; i++) {
        partition[i] = Math.min(partition[i], 0);
      }
      if (random.nextBoolean()) {
        installViews(); // Otherwise the members keep their conflicting views.
      }
    } else if (roll < 219) {
      int i = random.nextInt(nodes.length);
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
      int i = random.nextInt(nodes.length);
      if (partition[i] >= 0) {
        nodes[i].guarded().requestSnapshot();
      }
    } else if (roll < 244) {
      isolateLeader();
    } else if (roll < 254) {
      startCompetingElections();
    } else {
      deliver();
    }
    collectSent();
  }

  /** Isolates the leader and gives it entries that no other member has. */
  void isolateLeader() {
    for (int i = 0; i < nodes.length; i++) {
      if (partition[i] >= 0 && nodes[i].raft.isLeader()) {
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
    int[] at = random.ints(0, nodes.length).distinct().limit(nodes.length).toArray();
    if (nodes.length != 3 || Arrays.stream(partition).anyMatch(g -> g < 0)) {
      return;
    }
    Arrays.fill(partition, 0);
    inFlight.clear();
    restart(at[0]);
    viewId++;
    installView(at[0], at[1], at[0]);
    installView(at[1], at[1], at[0]);
    if (random.nextBoolean()) {
      for (int i = 0; i < 3; i++) {
        deliverAll();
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
    nodes[i].view(viewId, nodes[first].getAddress(), nodes[second].getAddress());
    collectSent();
  }

  private void deliverAll() {
    List<Message> now = List.copyOf(inFlight);
    inFlight.clear();
    now.forEach(this::receive);
  }

  private void restartStoppedNodes() throws Exception {
    for (int i = 0; i < nodes.length; i++) {
      if (partition[i] < 0) {
        start(i);
      }
    }
    installViews();
  }

  /** Runs the first election, which needs all members ({@link Abstention}). */
  void bootstrap() {
    for (int i = 0; i < 5_000 && !allApplied("first"); i++) {
      propose("first");
      deliver();
    }
    assertTrue(allApplied("first"), this::toString);
  }

  /** Erases a random member's disk, but only if no other member is still catching up. */
  private void eraseRandomDisk() throws Exception {
    int i = random.nextInt(nodes.length);
    boolean healthy =
        Arrays.stream(partition).allMatch(g -> g >= 0)
            && members()
                .allMatch(
                    node ->
                        !node.guarded().status().abstaining() && node.raft.members().size() >= 3);
    if (healthy) {
      erase(i);
    }
  }

  private void erase(int i) throws Exception {
    crash(i);
    try (Stream<Path> files = Files.walk(directory.resolve(ids.get(i)))) {
      files.map(Path::toFile).sorted((a, b) -> b.compareTo(a)).forEach(File::delete);
    }
    stored.remove(ids.get(i));
    start(i);
    installViews();
  }

  /** Asks every node that believes it leads for a random change. Removed nodes run until erased. */
  void reconfigure() throws Exception {
    for (RaftHarness leader : leaders()) {
      int i = random.nextInt(nodes.length);
      String id = ids.get(i);
      Configuration current = leader.guarded().configurations.latest();
      if (current.contains(id)) {
        ChangeType kind = random.nextBoolean() ? ChangeType.TRANSFER : ChangeType.REMOVE;
        leader
            .guarded()
            .change(new MembershipChange(current.isVoter(id) ? kind : ChangeType.PROMOTE, id));
      } else if (partition[i] >= 0
          && !configuration().contains(id)
          && nodes[i].raft.lastAppended() > 0) {
        erase(i);
      } else {
        leader.guarded().change(new MembershipChange(ChangeType.ADD_LEARNER, id, id + ":1"));
      }
    }
    collectSent();
  }

  List<RaftHarness> leaders() {
    return Arrays.stream(nodes)
        .filter(node -> partitionOf(node.getAddress()) >= 0 && node.raft.isLeader())
        .toList();
  }

  /** Returns the newest configuration that any node has committed. */
  Configuration configuration() {
    return configurations.lastEntry().getValue();
  }

  Stream<RaftHarness> members() {
    return Arrays.stream(nodes).filter(node -> configuration().contains(node.raft.raftId()));
  }

  void propose(String text) {
    for (RaftHarness node : nodes) {
      if (partitionOf(node.getAddress()) >= 0) {
        node.guarded().propose(SimulationTest.bytes(text), node.raft.currentTerm());
      }
    }
    collectSent();
  }

  /** Advances the clock, then delivers, reorders or drops a few messages. */
  void deliver() {
    now += TimeUnit.MILLISECONDS.toNanos(random.nextInt(12));
    int ticking = random.nextInt(nodes.length);
    if (partition[ticking] >= 0) {
      nodes[ticking].guarded().post(() -> {});
    }
    collectSent();
    for (int i = 0; i < 8 && !inFlight.isEmpty(); i++) {
      Message message = inFlight.remove(random.nextInt(Math.min(4, inFlight.size())));
      if (random.nextInt(100) >= 2) {
        receive(message);
      }
    }
  }

  private void receive(Message message) {
    int from = partitionOf(message.src());
    for (int to = 0; to < nodes.length; to++) {
      if (partition[to] >= 0
          && partition[to] == from
          && nodes[to].getAddress().equals(message.dest())) {
        nodes[to].receive(message.src(), message);
      }
    }
    collectSent();
  }

  void heal() throws Exception {
    for (int i = 0; i < nodes.length; i++) {
      if (partition[i] < 0) {
        start(i);
      }
      partition[i] = 0;
    }
    installViews(random.nextBoolean() ? 100 : 0);
  }

  void check() {
    for (int i = 0; i < nodes.length; i++) {
      RaftHarness node = nodes[i];
      assertEquals(List.of(), node.halts, () -> "halted: " + node.causes + this);
      if (partition[i] < 0) {
        continue;
      }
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
      for (RecordingStateMachine.Line line : node.machine.last(ENTRIES_CHECKED)) {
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
            node ->
                node.machine.last(ENTRIES_CHECKED).stream()
                    .anyMatch(line -> line.text().equals(text)));
  }

  RecordingStateMachine machine(int i) {
    return nodes[i].machine;
  }

  int applied() {
    return committed.size();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("now " + now / 1_000_000 + " ms");
    for (int i = 0; i < nodes.length; i++) {
      text.append("\n").append(partition[i]).append(" ").append(nodes[i].guarded().status());
    }
    return text.toString();
  }

  @Override
  public void close() {
    for (int i = 0; i < nodes.length; i++) {
      if (partition[i] >= 0) {
        crash(i);
      }
    }
  }
}
