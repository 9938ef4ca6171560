package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * Injects one fault at a time into a three-node cluster under load, and requires it to recover in
 * time.
 */
public final class Nemesis {
  /**
   * Exceeds the JGroups failure detector's (FD_ALL3) timeout, so that the others elect a new
   * leader.
   */
  private static final Duration LONG_PAUSE = Duration.ofSeconds(9);

  private static final Duration WRITES_WITHIN = Duration.ofSeconds(60);
  private static final int SOME_WRITES = 50;
  private static final String NAMESPACES = "/api/v1/namespaces";
  private static final MusterClient CLIENT = new MusterClient(WRITES_WITHIN);

  /**
   * Exit code of a node that cannot read its log, see {@code dev.muster.store.raft.Halt.Reason}.
   */
  private static final int EXIT_UNREADABLE = 72;

  private final MusterCluster cluster;
  private final Workload workload;
  private final Random random;
  private final List<String> notes = new ArrayList<>();

  public Nemesis(MusterCluster cluster, Workload workload, long seed) {
    this.cluster = cluster;
    this.workload = workload;
    this.random = new Random(seed);
  }

  public enum Fault {
    KILL_LEADER,
    KILL_FOLLOWER,
    KILL_ALL,
    PAUSE_LEADER,
    STOP_SUCCESSOR,
    STOP_LEADER,
    EMPTY_DATA,
    TORN_APPEND,
    TORN_RECORD,
    FLIPPED_BIT,
    KILL_MAJORITY,
    PAUSE_MAJORITY;

    public boolean restartsAllNodes() {
      return this == KILL_ALL || this == KILL_MAJORITY;
    }

    /** Returns whether a node may come back with an empty data directory. */
    public boolean mayReplaceDisk() {
      return this == EMPTY_DATA || this == TORN_RECORD || this == FLIPPED_BIT;
    }
  }

  /** Returns a log of the injected faults. */
  public List<String> notes() {
    return notes;
  }

  /** Injects a fault, and returns once all nodes are ready and writes are acknowledged again. */
  public void inject(Fault fault) throws IOException {
    notes.add(fault + " begins");
    workload.nextPhase();
    workload.pace().expectFaultAfter(SOME_WRITES);
    workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
    long start = System.nanoTime();
    switch (fault) {
      case KILL_LEADER -> killAndRestart(cluster.leader());
      case KILL_FOLLOWER -> killAndRestart(follower());
      case KILL_ALL -> killAll();
      case PAUSE_LEADER -> pause(cluster.leader());
      case STOP_SUCCESSOR -> stopSuccessor(cluster.leader());
      case STOP_LEADER -> stop(cluster.leader());
      case EMPTY_DATA -> wipeData(follower());
      case TORN_APPEND -> tearAppend(follower());
      case TORN_RECORD -> tearRecord(follower());
      case FLIPPED_BIT -> flipBit(follower());
      case KILL_MAJORITY -> killMajority(anyNode());
      case PAUSE_MAJORITY -> pauseMajority(anyNode());
    }
    cluster.nodes().forEach(MusterProcess::awaitReady);
    workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
    notes.add(
        "%s, recovered after %d ms".formatted(fault, (System.nanoTime() - start) / 1_000_000));
  }

  private MusterProcess follower() {
    List<MusterProcess> followers = allBut(cluster.leader());
    return followers.get(random.nextInt(followers.size()));
  }

  private MusterProcess anyNode() {
    return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
  }

  private List<MusterProcess> allBut(MusterProcess node) {
    return cluster.nodes().stream().filter(other -> other != node).toList();
  }

  /** Kills the other nodes, and restarts the survivor before they return. */
  private void killMajority(MusterProcess survivor) throws IOException {
    long revision = revisionOf(survivor);
    allBut(survivor).forEach(MusterProcess::kill);
    requireOnlyReads(survivor, revision);
    survivor.kill();
    survivor.start().awaitStarted();
    requireOnlyReads(survivor, revision);
    allBut(survivor).forEach(this::start);
  }

  private void pauseMajority(MusterProcess survivor) throws IOException {
    long revision = revisionOf(survivor);
    allBut(survivor).forEach(MusterProcess::pause);
    try {
      requireOnlyReads(survivor, revision);
    } finally {
      allBut(survivor).forEach(MusterProcess::resume);
    }
  }

  private static long revisionOf(MusterProcess node) throws IOException {
    return CLIENT.get(node.uri(), NAMESPACES).expect(200).revision();
  }

  /** Requires a node without a quorum to serve the state it had, and to acknowledge no write. */
  private static void requireOnlyReads(MusterProcess node, long revision) throws IOException {
    CLIENT.put(node.uri(), "/api/v1/tree/without-quorum", "").expect(503);
    assertTrue(revisionOf(node) >= revision, () -> node.name() + " lost revision " + revision);
  }

  private void killAndRestart(MusterProcess node) {
    node.kill();
    workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
    start(node);
  }

  /** The load is reduced while the JVM loads classes, and is back when the node rejoins. */
  private void start(MusterProcess node) {
    workload.throttleDuring(node.start()::awaitFirstOutput);
  }

  private void killAll() {
    cluster.nodes().forEach(MusterProcess::kill);
    cluster.nodes().forEach(MusterProcess::start);
    workload.throttleDuring(cluster.nodes().get(0)::awaitFirstOutput);
  }

  private void pause(MusterProcess node) {
    long end = System.nanoTime() + LONG_PAUSE.toNanos();
    node.pause();
    try {
      workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
      while (System.nanoTime() < end) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
    } finally {
      node.resume();
    }
  }

  /** Pauses the leader, and stops its successor just as the old leader resumes. */
  private void stopSuccessor(MusterProcess leader) {
    pause(leader);
    stop(cluster.leader());
  }

  private void stop(MusterProcess node) {
    int exit = node.stop();
    // The JVM exits with 143 after handling SIGTERM.
    if (exit != 0 && exit != 143) {
      throw new AssertionError(node.name() + " ended with " + exit + " on SIGTERM");
    }
    killAndRestart(node);
  }

  private void wipeData(MusterProcess node) {
    node.kill();
    node.emptyData();
    workload.awaitProgress(SOME_WRITES, WRITES_WITHIN);
    start(node);
  }

  private void tearAppend(MusterProcess node) throws IOException {
    node.kill();
    LogDamage.of(node.data()).tearAppend();
    start(node);
  }

  /**
   * Corrupts the last fsynced record. The node either truncates it, or sees from its stored commit
   * index that a committed record is missing and refuses to start.
   */
  private void tearRecord(MusterProcess node) throws IOException {
    node.kill();
    LogDamage.of(node.data()).tearLastRecord();
    startOnCorruptLog(node);
  }

  private void flipBit(MusterProcess node) throws IOException {
    node.kill();
    LogDamage.of(node.data()).flipBit();
    startOnCorruptLog(node);
  }

  /**
   * Starts a node on a corrupt log. If it exits with the expected code, restarts it without data.
   */
  private void startOnCorruptLog(MusterProcess node) {
    start(node);
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> node.name() + " is ready or has exited",
        () -> !node.isAlive() || node.isReady());
    if (node.isAlive()) {
      return;
    }
    int exit = node.awaitExit();
    notes.add("  %s refused to start on its damaged log".formatted(node.name()));
    if (exit != EXIT_UNREADABLE) {
      throw new AssertionError(
          node.name() + " ended with " + exit + " on a damaged log:\n" + node.output());
    }
    node.emptyData();
    start(node);
  }
}
