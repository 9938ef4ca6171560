package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.Journal;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.membership.MembershipChange.Kind;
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
final class Simulation implements AutoCloseable {
  /** More entries than one step can apply, so that every applied entry is compared. */
  private static final int CHECKED = 50;

  private final Random random;
  private final Path directory;
  private final List<String> ids;
  private final Lab[] labs;
  private final int[] group; // Each node's partition, or -1 if it is down.
  private final List<Message> inFlight = new ArrayList<>();
  private final List<Address> order = new ArrayList<>();
  private final Map<String, Configuration> stored = new HashMap<>();
  private final Configuration founders;
  private long now;
  private long viewId;
  private int proposals;

  /** The history that the invariants are checked against. */
  private final Map<Long, Address> leaderOfTerm = new HashMap<>();

  private final TreeMap<Long, String> committed = new TreeMap<>();

  private final TreeMap<Long, Configuration> configurations = new TreeMap<>();

  Simulation(long seed, Path directory, int members) throws Exception {
    this(seed, directory, members, members);
  }

  /** Starts nodes of which only the first ones found the cluster. The others wait to be added. */
  Simulation(long seed, Path directory, int members, int founding) throws Exception {
    this.random = new Random(seed);
    this.directory = directory;
    this.ids = IntStream.range(0, members).mapToObj(i -> "m" + i).toList();
    this.founders = Configuration.initial(ids.subList(0, founding), name -> name + ":1");
    configurations.put(0L, founders);
    this.labs = new Lab[members];
    this.group = new int[members];
    Arrays.fill(group, -1);
    for (int i = 0; i < members; i++) {
      start(i);
    }
    views(100);
  }

  private void start(int i) throws Exception {
    Path home = directory.resolve(ids.get(i));
    Abstention abstention = Abstention.in(home, home.resolve("log"));
    DurableLog log = Lab.log(home.resolve("log"));
    Address address = Lab.address(ids.get(i), viewId);
    String id = ids.get(i);
    // A member with a replaced disk keeps the founding settings. A removed one rejoins.
    boolean founds =
        configurations.values().stream().allMatch(each -> each.contains(id))
            && (founders.voters().size() > 1 || labs[i] == null);
    Configuration members =
        stored.computeIfAbsent(id, empty -> founds ? founders : Configuration.NONE);
    labs[i] =
        Lab.guarded(
            log,
            abstention,
            address,
            id,
            members,
            next -> stored.put(id, next),
            () -> now,
            (l, t) -> {});
    labs[i].guarded().joining(!founds);
    labs[i].discovered = () -> order.stream().collect(Collectors.toMap(a -> a, a -> "host"));
    group[i] = 0;
    order.add(address);
    viewId++;
    labs[i].view(viewId, address);
    collect();
  }

  private void crash(int i) {
    labs[i].close();
    order.remove(labs[i].getAddress());
    group[i] = -1;
  }

  private void views() {
    views(70);
  }

  /**
   * Installs a view in each partition. Only the given percentage of members receives it, so that
   * two can believe that they coordinate the same members.
   */
  private void views(int percent) {
    viewId++;
    for (int i : random.ints(0, labs.length).distinct().limit(labs.length).toArray()) {
      if (group[i] >= 0 && random.nextInt(100) < percent) {
        int of = group[i];
        Address[] members = order.stream().filter(a -> of == groupOf(a)).toArray(Address[]::new);
        labs[i].view(viewId, members);
        collect();
      }
    }
  }

  private int groupOf(Address address) {
    for (int i = 0; i < labs.length; i++) {
      if (group[i] >= 0 && labs[i].getAddress().equals(address)) {
        return group[i];
      }
    }
    return -1;
  }

  private void collect() {
    for (Lab lab : labs) {
      if (lab != null) {
        inFlight.addAll(lab.sent);
        lab.sent.clear();
      }
    }
  }

  /** Performs one random action, usually a message delivery. */
  void step() throws Exception {
    int dice = random.nextInt(2_000);
    if (dice < 200) {
      propose("p" + proposals++);
    } else if (dice < 204) {
      for (int i = 0; i < labs.length; i++) {
        group[i] = group[i] < 0 ? -1 : random.nextInt(2);
      }
      views();
    } else if (dice < 214) {
      for (int i = 0; i < labs.length; i++) {
        group[i] = Math.min(group[i], 0);
      }
      if (random.nextBoolean()) {
        views(); // Otherwise the members keep their conflicting views.
      }
    } else if (dice < 219) {
      int i = random.nextInt(labs.length);
      if (group[i] >= 0) {
        crash(i);
      } else {
        start(i);
      }
      views();
    } else if (dice < 226) {
      restartWhoIsDown();
    } else if (dice < 228) {
      wipe();
    } else if (dice < 234) {
      int i = random.nextInt(labs.length);
      if (group[i] >= 0) {
        labs[i].guarded().requestSnapshot();
      }
    } else if (dice < 244) {
      cutOffTheLeader();
    } else if (dice < 254) {
      crossingCoordinators();
    } else {
      deliver();
    }
    collect();
  }

  /** Isolates the leader and gives it entries that no other member has. */
  void cutOffTheLeader() {
    for (int i = 0; i < labs.length; i++) {
      if (group[i] >= 0 && labs[i].raft.isLeader()) {
        Arrays.setAll(group, g -> group[g] < 0 ? -1 : 0);
        group[i] = 1;
        for (int n = random.nextInt(12); n >= 0; n--) {
          propose("p" + proposals++);
        }
        if (random.nextBoolean()) {
          views();
        }
        return;
      }
    }
  }

  /**
   * Restarts a member into two views whose coordinators start an election in the same term.
   * Sometimes restarts it again between the two vote requests.
   */
  private void crossingCoordinators() throws Exception {
    int[] at = random.ints(0, labs.length).distinct().limit(labs.length).toArray();
    if (labs.length != 3 || Arrays.stream(group).anyMatch(g -> g < 0)) {
      return;
    }
    Arrays.fill(group, 0);
    inFlight.clear();
    restart(at[0]);
    viewId++;
    see(at[0], at[1], at[0]);
    see(at[1], at[1], at[0]);
    if (random.nextBoolean()) {
      for (int i = 0; i < 3; i++) {
        deliverAll();
      }
      restart(at[0]);
    }
    see(at[0], at[2], at[0]);
    see(at[2], at[2], at[0]);
  }

  private void restart(int i) throws Exception {
    crash(i);
    start(i);
  }

  private void see(int i, int first, int second) {
    labs[i].view(viewId, labs[first].getAddress(), labs[second].getAddress());
    collect();
  }

  private void deliverAll() {
    List<Message> now = List.copyOf(inFlight);
    inFlight.clear();
    now.forEach(this::arrive);
  }

  private void restartWhoIsDown() throws Exception {
    for (int i = 0; i < labs.length; i++) {
      if (group[i] < 0) {
        start(i);
      }
    }
    views();
  }

  /** Runs the first election, which needs all members ({@link Abstention}). */
  void bootstrap() {
    for (int i = 0; i < 5_000 && !everybodyApplied("first"); i++) {
      propose("first");
      deliver();
    }
    assertTrue(everybodyApplied("first"), this::toString);
  }

  /** Erases a random member's disk, but only if no other member is still catching up. */
  private void wipe() throws Exception {
    int i = random.nextInt(labs.length);
    boolean healthy =
        Arrays.stream(group).allMatch(g -> g >= 0)
            && members()
                .allMatch(
                    lab -> !lab.guarded().status().abstaining() && lab.raft.members().size() >= 3);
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
    views();
  }

  /** Asks every node that believes it leads for a random change. Removed nodes run until erased. */
  void reconfigure() throws Exception {
    for (Lab leader : leaders()) {
      int i = random.nextInt(labs.length);
      String id = ids.get(i);
      Configuration current = leader.guarded().configurations.latest();
      if (current.contains(id)) {
        Kind kind = random.nextBoolean() ? Kind.TRANSFER : Kind.REMOVE;
        leader
            .guarded()
            .change(new MembershipChange(current.isVoter(id) ? kind : Kind.PROMOTE, id));
      } else if (group[i] >= 0
          && !configuration().contains(id)
          && labs[i].raft.lastAppended() > 0) {
        erase(i);
      } else {
        leader.guarded().change(new MembershipChange(Kind.ADD_LEARNER, id, id + ":1"));
      }
    }
    collect();
  }

  List<Lab> leaders() {
    return Arrays.stream(labs)
        .filter(lab -> groupOf(lab.getAddress()) >= 0 && lab.raft.isLeader())
        .toList();
  }

  /** Returns the newest configuration that any node has committed. */
  Configuration configuration() {
    return configurations.lastEntry().getValue();
  }

  Stream<Lab> members() {
    return Arrays.stream(labs).filter(lab -> configuration().contains(lab.raft.raftId()));
  }

  void propose(String text) {
    for (Lab lab : labs) {
      if (groupOf(lab.getAddress()) >= 0) {
        lab.guarded().propose(SimulationTest.bytes(text), lab.raft.currentTerm());
      }
    }
    collect();
  }

  /** Advances the clock, then delivers, reorders or drops a few messages. */
  void deliver() {
    now += TimeUnit.MILLISECONDS.toNanos(random.nextInt(12));
    int ticking = random.nextInt(labs.length);
    if (group[ticking] >= 0) {
      labs[ticking].guarded().post(() -> {});
    }
    collect();
    for (int i = 0; i < 8 && !inFlight.isEmpty(); i++) {
      Message message = inFlight.remove(random.nextInt(Math.min(4, inFlight.size())));
      if (random.nextInt(100) >= 2) {
        arrive(message);
      }
    }
  }

  private void arrive(Message message) {
    int from = groupOf(message.src());
    for (int to = 0; to < labs.length; to++) {
      if (group[to] >= 0 && group[to] == from && labs[to].getAddress().equals(message.dest())) {
        labs[to].receive(message.src(), message);
      }
    }
    collect();
  }

  void heal() throws Exception {
    for (int i = 0; i < labs.length; i++) {
      if (group[i] < 0) {
        start(i);
      }
      group[i] = 0;
    }
    views(random.nextBoolean() ? 100 : 0);
  }

  void check() {
    for (int i = 0; i < labs.length; i++) {
      Lab lab = labs[i];
      assertEquals(List.of(), lab.halts, () -> "halted: " + lab.causes + this);
      if (group[i] < 0) {
        continue;
      }
      if (lab.raft.isLeader()) {
        Address other = leaderOfTerm.putIfAbsent(lab.raft.currentTerm(), lab.getAddress());
        assertTrue(
            other == null || other.equals(lab.getAddress()),
            () -> "two leaders in a term: " + this);
        long last = committed.isEmpty() ? 0 : committed.lastKey();
        boolean newest =
            leaderOfTerm.keySet().stream().allMatch(term -> term <= lab.raft.currentTerm());
        assertTrue(!newest || lab.raft.lastAppended() >= last, "a leader lacks committed entries");
      }
      Configuration own = lab.guarded().configurations.committed();
      assertEquals(
          configurations.computeIfAbsent(own.version(), version -> own),
          own,
          "members committed different configurations");
      long before = 0;
      for (Journal.Line line : lab.journal.last(CHECKED)) {
        assertTrue(line.index() > before, "applied out of order or twice");
        before = line.index();
        String other = committed.putIfAbsent(line.index(), line.text());
        assertTrue(other == null || other.equals(line.text()), "members applied different entries");
      }
    }
  }

  boolean everybodyApplied(String text) {
    return members()
        .allMatch(
            lab -> lab.journal.last(CHECKED).stream().anyMatch(line -> line.text().equals(text)));
  }

  Journal journal(int i) {
    return labs[i].journal;
  }

  int applied() {
    return committed.size();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("now " + now / 1_000_000 + " ms");
    for (int i = 0; i < labs.length; i++) {
      text.append("\n").append(group[i]).append(" ").append(labs[i].guarded().status());
    }
    return text.toString();
  }

  @Override
  public void close() {
    for (int i = 0; i < labs.length; i++) {
      if (group[i] >= 0) {
        crash(i);
      }
    }
  }
}
