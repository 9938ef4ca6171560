package dev.muster.simulation;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * A deterministic, single-threaded cluster. Nodes propose random commands over a network that
 * drops, duplicates and reorders messages, and each applies the shared log at its own pace. Nodes
 * restart from the beginning or from any snapshot, or install a snapshot while running. {@link
 * ReplicaChecker} and {@link Invariants} do the checking.
 */
final class Simulation {
  private static final int COMMANDS_MAX = 4;

  private final Random random;
  private final Workload workload;
  private final ReplicaChecker checker = new ReplicaChecker();
  private final List<ReplicaChecker.LoggedEntry> log = new ArrayList<>();
  private final List<byte[]> network = new ArrayList<>();
  private final List<ReplicaChecker.Snapshot> snapshots = new ArrayList<>();
  private final List<SimulatedNode> nodes =
      List.of(
          new SimulatedNode("a", checker),
          new SimulatedNode("b", checker),
          new SimulatedNode("c", checker));
  private long clockMillis = 1_700_000_000_000L;
  private long position;

  Simulation(long seed) {
    random = new Random(seed);
    workload = new Workload(random);
    snapshots.add(nodes.get(0).snapshot());
  }

  /** Runs the given number of random steps, and then lets all nodes catch up. */
  Simulation run(int steps) {
    for (int i = 0; i < steps; i++) {
      step(nodes.get(random.nextInt(nodes.size())));
    }
    heal();
    return this;
  }

  private void step(SimulatedNode node) {
    int roll = random.nextInt(1_000);
    if (roll < 300) {
      propose(node);
    } else if (roll < 600) {
      deliver();
    } else if (roll < 900) {
      apply(node, 1 + random.nextInt(3));
    } else if (roll < 940) {
      network.addAll(node.pendingEntries());
    } else if (roll < 980) {
      snapshots.add(node.snapshot());
    } else if (roll < 990) {
      node.restart(snapshots.get(random.nextInt(3) == 0 ? 0 : random.nextInt(snapshots.size())));
    } else {
      ReplicaChecker.Snapshot newest = snapshots.get(snapshots.size() - 1);
      if (newest.next() > node.next()) {
        node.install(newest);
      }
    }
  }

  private void propose(SimulatedNode node) {
    if (!node.canPropose()) {
      return;
    }
    clockMillis += random.nextInt(2_000) - 500; // Clocks differ between nodes and can go backwards.
    List<Command> batch = new ArrayList<>();
    for (int i = random.nextInt(COMMANDS_MAX + 1); i > 0; i--) {
      batch.add(workload.next(node.state()));
    }
    network.add(node.propose(clockMillis, batch));
  }

  /** Delivers, drops or duplicates one of the oldest messages. */
  private void deliver() {
    if (network.isEmpty()) {
      return;
    }
    byte[] message = network.remove(random.nextInt(Math.min(4, network.size())));
    int roll = random.nextInt(20);
    if (roll == 0) {
      return;
    }
    if (roll <= 2) {
      network.add(message);
    }
    append(message);
  }

  /** Appends an entry, sometimes after a gap that stands for one of Raft's own entries. */
  private void append(byte[] message) {
    position += random.nextInt(10) == 0 ? 2 : 1;
    log.add(new ReplicaChecker.LoggedEntry(position, Bytes.wrap(message)));
  }

  private void apply(SimulatedNode node, int entries) {
    for (int i = 0; i < entries && node.next() < log.size(); i++) {
      node.applyNext(log);
    }
  }

  /** Heals the network, and checks that every node applies all of its pending entries. */
  private void heal() {
    for (SimulatedNode node : nodes) {
      apply(node, log.size());
      List.copyOf(node.pendingEntries()).forEach(this::append);
    }
    for (SimulatedNode node : nodes) {
      apply(node, log.size());
      if (!node.pendingEntries().isEmpty()) {
        throw new AssertionError(node + " still has pending entries");
      }
    }
    nodes.forEach(SimulatedNode::snapshot);
  }

  /** Checks that replaying from a snapshot at any log position reaches the same final state. */
  void replayFromEverySnapshot() {
    byte[] end = ReplicaChecker.write(nodes.get(0).state());
    SimulatedNode whole = new SimulatedNode("whole", checker);
    for (int cut = 0; cut <= log.size(); cut++) {
      SimulatedNode part = new SimulatedNode("from entry " + cut, checker);
      part.restart(whole.snapshot());
      apply(part, log.size());
      if (!Arrays.equals(end, ReplicaChecker.write(part.state()))) {
        throw new AssertionError("replayed from entry " + cut + ", the final state differs");
      }
      apply(whole, 1);
    }
  }

  /** Returns the names of the verdicts, rejection reasons and event types that occurred. */
  Set<String> covered() {
    return checker.covered();
  }

  /** Returns the encoded final state. */
  byte[] finalState() {
    return ReplicaChecker.write(nodes.get(0).state());
  }
}
