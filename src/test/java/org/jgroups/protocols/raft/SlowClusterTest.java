package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a cluster makes progress on slow disks and links, in simulated time. */
@Tag("extended")
class SlowClusterTest {
  private static final String MEBIBYTE = "x".repeat(1 << 20);

  @TempDir Path directory;
  private RaftSimulation cluster;

  /** Founds a cluster whose members take these times per fsync, in milliseconds. */
  private void start(String disks) throws Exception {
    long[] millis = Arrays.stream(disks.split(" ")).mapToLong(Long::parseLong).toArray();
    cluster = new RaftSimulation(1, directory, millis.length);
    cluster.network.lossPercent = 0;
    for (int i = 0; i < millis.length; i++) {
      cluster.host(i).fsyncMillis = millis[i];
    }
    cluster.bootstrap();
    cluster.run(5_000);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  static Stream<String> disks() {
    return Stream.of(
        "0 0 0",
        "70 70 70",
        "200 0 0",
        "0 500 0",
        "0 0 500",
        "0 500 500",
        "500 500 500",
        "0 0 0 0 500",
        "500 500 500 500 500");
  }

  @ParameterizedTest
  @MethodSource("disks")
  @Tag("gate")
  void replacesAPausedLeaderInOneTerm(String disks) throws Exception {
    start(disks);
    for (int i = 0; i < 4; i++) {
      long term = term();
      leader().pause(3_000);
      cluster.await(
          "a new leader", 2_300 + 8 * slowestFsyncMillis(), () -> hasCommittedAfter(term));
      cluster.run(8_000);
      assertEquals(term + 1, term());
    }
  }

  @ParameterizedTest
  @MethodSource("disks")
  void transfersLeadershipToEachMemberUnderLoad(String disks) throws Exception {
    start(disks);
    for (SimulatedHost successor : cluster.hosts) {
      writeSteadily(2_000);
      var transfer =
          leader().raft().change(new MembershipChange(ChangeType.TRANSFER, successor.name));
      writeSteadily(12_000);
      assertTrue(transfer.isDone());
      transfer.join();
      assertEquals(successor.name, leader().name);
    }
  }

  @ParameterizedTest
  @MethodSource("disks")
  void keepsItsLeaderThroughSnapshotsAndALostDisk(String disks) throws Exception {
    start(disks);
    long term = term();
    writeSteadily(20_000);
    cluster.hosts.forEach(host -> host.raft().requestSnapshot());
    writeSteadily(15_000);
    cluster.erase(2);
    cluster.await(
        "the empty member votes", 30_000, () -> !cluster.host(2).raft().status().abstaining());
    assertEquals(1, cluster.host(2).raft().num_snapshot_received);
    assertEquals(term, term());
  }

  @Test
  void aFollowerSyncsWhatHasQueuedUpAtOnce() throws Exception {
    start("0 0 20");
    for (int i = 0; i < 2_000; i++) {
      cluster.propose("w");
      cluster.deliver();
      assertTrue(leader().raft().lastAppended() - cluster.host(2).raft().lastAppended() < 40);
    }
    assertTrue(cluster.machine(2).size() > 1_900);
  }

  @Test
  @Tag("gate")
  void replacesALeaderWhoseDiskHangs() throws Exception {
    start("0 0 0");
    long term = term();
    leader().fsyncMillis = 20_000;
    cluster.propose("hangs");
    cluster.await("a new leader", 2_300, () -> hasCommittedAfter(term));
  }

  @Test
  @Tag("gate")
  void replacesALeaderThatIsHeardByOneFollowerAndHearsOnlyTheOther() throws Exception {
    start("0 0 0");
    long term = term();
    cluster.network.link("m1", "m0").cut = true;
    cluster.network.link("m0", "m2").cut = true;
    cluster.await("a new leader", 8_000, () -> hasCommittedAfter(term));
  }

  @Test
  @Tag("gate")
  void doesNotElectAMemberThatReachesOnlyTheCoordinator() throws Exception {
    start("0 0 70 70 0");
    long term = term();
    cut("m0", "m1", "m2", "m3");
    cut("m4", "m2", "m3");
    cluster.propose("gives m4 the best log");
    cluster.run(100);
    cut("m0", "m4");
    cluster.host(1).pause(2_500); // By then m4 has noticed that it reaches no majority.
    cluster.await("a new leader", 6_000, () -> hasCommittedAfter(term));
    assertEquals(term + 1, term());
  }

  private void cut(String member, String... others) {
    for (String other : others) {
      cluster.network.link(member, other).cut = true;
      cluster.network.link(other, member).cut = true;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void sendsASnapshotOnceOverASlowLinkWhileNewerOnesAreTaken(int megabits) throws Exception {
    start("0 0 0");
    long term = term();
    for (int i = 0; i < 10; i++) {
      cluster.propose(MEBIBYTE);
    }
    writeSteadily(1_000);
    leader().raft().requestSnapshot();
    SimulatedNetwork.Link link = cluster.network.link("m0", "m2");
    link.bitsPerSecond = megabits * 1_000_000L;
    link.sentBytes = 0;
    cluster.erase(2);
    for (int i = 0; i < 5; i++) {
      writeSteadily(20_000 / megabits);
      leader().raft().requestSnapshot();
    }
    assertFalse(cluster.host(2).raft().status().abstaining());
    assertEquals(10, link.sentBytes >> 20);
    assertEquals(term, term());
  }

  @Test
  void sendsLargeEntriesOnceWhenAllLinksAreSlow() throws Exception {
    start("0 0 0");
    long term = term();
    cluster.network.links().forEach(link -> link.bitsPerSecond = 2_000_000);
    for (int i = 0; i < 4; i++) {
      cluster.propose(MEBIBYTE);
    }
    cluster.propose("last");
    cluster.await("the entries are applied", 18_000, () -> cluster.allApplied("last"));
    assertEquals(4, cluster.network.link("m0", "m1").sentBytes >> 20);
    assertEquals(term, term());
  }

  private void writeSteadily(long millis) throws IOException {
    for (long elapsed = 0; elapsed < millis; elapsed += 200) {
      cluster.propose("w".repeat(16));
      cluster.run(200);
    }
  }

  private boolean hasCommittedAfter(long term) {
    return cluster.leaders().stream()
        .anyMatch(node -> node.raft.currentTerm() > term && node.guarded().leading().getNow(false));
  }

  private long slowestFsyncMillis() {
    return cluster.hosts.stream().mapToLong(host -> host.fsyncMillis).max().orElseThrow();
  }

  private SimulatedHost leader() {
    assertEquals(1, cluster.leaders().size(), cluster::toString);
    return cluster.hosts.stream().filter(host -> host.raft().isLeader()).findAny().orElseThrow();
  }

  private long term() {
    return leader().raft().currentTerm();
  }
}
