package org.jgroups.protocols.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.file.Platform;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.SimulatedDisk;
import dev.muster.store.raft.membership.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * A member's machine in a {@link RaftSimulation}. It runs the real loop one iteration at a time.
 * Each fsync moves the host's clock ahead of the simulation's, and its messages queue up until the
 * simulation has caught up.
 */
final class SimulatedHost {
  final String name;
  RaftHarness node;
  long fsyncMillis;
  long fsyncs;

  private final SimulatedDisk disk;
  private final LongSupplier clock;
  private final SimulatedNetwork network;
  private Configuration members;
  private boolean up;
  private boolean closing;
  private long busyUntilNanos;
  private long fatalFsync = Long.MAX_VALUE;

  /** What the log must contain at the next start, or null after a crash within a write. */
  private List<Object> promised;

  private static final class Crash extends Error {
    private static final long serialVersionUID = 1L;
  }

  SimulatedHost(String name, Path directory, LongSupplier clock, SimulatedNetwork network) {
    this.name = name;
    this.disk = new SimulatedDisk(directory, this::onFsync);
    this.clock = clock;
    this.network = network;
  }

  private boolean onFsync() {
    if (closing) {
      return false;
    }
    busyUntilNanos = now() + MILLISECONDS.toNanos(fsyncMillis);
    if (++fsyncs >= fatalFsync) {
      throw new Crash();
    }
    return true;
  }

  private long now() {
    return Math.max(busyUntilNanos, clock.getAsLong());
  }

  boolean isUp() {
    return up;
  }

  GuardedRaft raft() {
    return node.guarded();
  }

  /** Starts a process, which uses the initial members only on an empty disk. */
  void start(long process, Configuration initial) throws Exception {
    repair();
    Path home = disk.root();
    Abstention abstention = Abstention.load(home, home.resolve("log"));
    // With a larger cache, a leader could send compacted entries instead of its snapshot.
    DurableLog log =
        DurableLog.open(
            home.resolve("log"), RaftHarness.LOG_OPTIONS.withFsync(true).withWindowBytes(2 << 10));
    Platform.syncDirectory(home); // A real start does this when it renews the fingerprint.
    if (promised != null) {
      assertEquals(promised, summary(log), name + " has lost a write");
    }
    members = Objects.requireNonNullElse(members, initial);
    node =
        RaftHarness.guarded(
            log,
            abstention,
            RaftHarness.address(name, process),
            name,
            members,
            next -> members = next,
            this::now,
            (leader, term) -> {});
    node.automatic = false;
    node.wire =
        message -> {
          if (fsyncs < fatalFsync) {
            network.send(message, now());
          }
        };
    up = true;
  }

  private static List<Object> summary(DurableLog log) {
    return Arrays.asList(
        log.currentTerm(), log.votedFor(), log.lastAppended(), log.termAt(log.lastAppended()));
  }

  /** Runs an iteration if there is work and the last one has ended. Returns false after a crash. */
  boolean run() {
    if (busyUntilNanos <= clock.getAsLong()
        && (!raft().inbox.isEmpty() || raft().loop().nanosUntilTick() <= 0)) {
      try {
        node.iterate();
      } catch (Crash crash) {
        return false;
      }
    }
    return fsyncs < fatalFsync;
  }

  void pause(long millis) {
    busyUntilNanos = now() + MILLISECONDS.toNanos(millis);
  }

  /** Makes the process crash within a write, instead of completing this many more fsyncs. */
  void crashAtFsync(int count) {
    fatalFsync = fsyncs + count;
  }

  void repair() {
    fatalFsync = Long.MAX_VALUE;
  }

  /** Ends the process. Its unsynced writes stay in the page cache. */
  void kill() {
    promised = fsyncs < fatalFsync ? summary(raft().durableLog()) : null;
    closing = true;
    node.close();
    closing = false;
    up = false;
  }

  void cutPower(Random random) throws IOException {
    disk.cutPower(random::nextBoolean);
  }

  void erase() throws IOException {
    disk.erase();
    members = null;
    promised = null;
  }
}
