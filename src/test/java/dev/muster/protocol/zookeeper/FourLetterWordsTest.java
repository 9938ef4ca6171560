package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ClusterStatus.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the lines that monitoring tools parse in the output of four-letter commands. */
class FourLetterWordsTest {
  private LocalZooKeeperAdapter server;
  private ZooKeeper client;
  private String session;

  @BeforeEach
  void start() throws Exception {
    server = new LocalZooKeeperAdapter();
    client = server.connect();
    client.create("/here", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    client.exists("/watched", true);
    session = "0x" + Long.toHexString(client.getSessionId());
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private String execute(String word) throws IOException {
    return WireClient.fourLetterCommand(server.address(), word);
  }

  @ParameterizedTest
  @CsvSource({
    "ruok, imok",
    "isro, rw",
    "srvr, Zookeeper version: 3.9",
    "srvr, '\nMode: standalone\n'",
    "stat, '\nClients:\n /127.0.0.1:'",
    "stat, '\nNode count: 5'",
    "mntr, 'zk_num_alive_connections\t2\n'",
    "mntr, 'zk_ephemerals_count\t1\n'",
    "mntr, 'zk_connection_request_count\t1\n'",
    "conf, '\ntickTime=2000\n'",
    "conf, '\nmaxSessionTimeout=40000\n'",
    "cons, '(queued=0,recved=2,sent=2,sid=SESSION,to=30000)'",
    "dump, 'Sessions with Ephemerals (1):\nSESSION:\n\t/here\n'",
    "envi, '\njava.version='",
    "wchs, '1 connections watching 1 paths\nTotal watches:1\n'",
    "wchc, 'SESSION\n\t/watched\n'",
    "wchp, '/watched\n\tSESSION\n'"
  })
  void outputContainsExpectedText(String word, String expected) throws Exception {
    String response = execute(word);
    assertTrue(response.contains(expected.replace("SESSION", session)), response);
  }

  @Test
  void mntrReportsTimersInMilliseconds() throws IOException {
    server.fsync.record(Duration.ofMillis(2));
    server.fsync.record(Duration.ofMillis(5));
    List<String> lines = execute("mntr").lines().toList();
    assertTrue(
        lines.containsAll(
            List.of(
                "zk_avg_fsynctime\t3.5000",
                "zk_max_fsynctime\t5",
                "zk_cnt_fsynctime\t2",
                "zk_sum_fsynctime\t7",
                "zk_cnt_updatelatency\t1")),
        lines::toString);
  }

  @Test
  void summarizesLatencies() {
    var summary = new LatencySummary();
    summary.record(900_000_000);
    summary.reset();
    for (int i = 0; i < 1_000; i++) {
      summary.record(i % 4 == 0 ? 10_000_000 : 2_000_000);
    }
    assertEquals(
        Map.of(
            "avg_x", 4.0, "min_x", 2L, "max_x", 10L, "cnt_x", 1_000L, "sum_x", 4_000L, "p50_x", 2L,
            "p95_x", 10L, "p99_x", 10L, "p999_x", 10L),
        summary.metrics("x"));
  }

  @Test
  void rejectsCommandsOutsideAllowlist() throws Exception {
    try (LocalZooKeeperAdapter strict =
        new LocalZooKeeperAdapter(new ZooKeeperSettingsBuilder().words("ruok").build(), true)) {
      assertEquals("imok", WireClient.fourLetterCommand(strict.address(), "ruok"));
      assertEquals(
          "dump is not executed because it is not in the whitelist.\n",
          WireClient.fourLetterCommand(strict.address(), "dump"));
    }
  }

  @Test
  void onlyTheLeaderReportsFollowers() {
    assertEquals(Map.of("quorum_size", 3), FourLetterWords.ensembleMetrics(status("b")));
    Map<String, Object> leader = FourLetterWords.ensembleMetrics(status("a"));
    assertEquals(1L, leader.get("followers"));
    assertEquals(1L, leader.get("synced_followers"));
    assertEquals(1L, leader.get("synced_observers"));
    assertEquals(0, leader.get("pending_syncs"));
  }

  private static ClusterStatus status(String node) {
    List<Member> members =
        List.of(
            new Member("a", true, 0L),
            new Member("b", true, 0L),
            new Member("c", false, null),
            new Member("replica", null, ClusterMembership.Role.REPLICA, true, 0L));
    return new ClusterStatus(node, "a", 1, 0, 0, 0, 0, true, members);
  }
}
