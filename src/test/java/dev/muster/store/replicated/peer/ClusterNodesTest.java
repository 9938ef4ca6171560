package dev.muster.store.replicated.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Command;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.ClusterNodes.ClusterReport;
import dev.muster.store.replicated.peer.ClusterNodes.ProcessInfo;
import dev.muster.store.replicated.peer.NodeReport.Digest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests status collection on two nodes with separate stores. The first leads and collects. */
@Timeout(60)
class ClusterNodesTest {
  private static final List<MasterKeyUse> KEYS = List.of(new MasterKeyUse("a", "f", true, 2, 1));

  private final LocalStore store = new LocalStore();
  private final LocalStore laggingStore = new LocalStore();
  private final MemoryPeers peers = new MemoryPeers("local");
  private final MemoryPeers otherPeers = peers.join("n2");
  private ClusterNodes nodes;

  @BeforeEach
  void start() {
    nodes = node(store, peers, "2.0");
    node(laggingStore, otherPeers, "1.9");
    write(store, 3);
    write(laggingStore, 1);
  }

  @AfterEach
  void close() {
    store.close();
    laggingStore.close();
  }

  private static ClusterNodes node(LocalStore nodeStore, MemoryPeers peers, String version) {
    ClusterNodes node =
        new ClusterNodes(
            nodeStore,
            peers,
            new ProcessInfo(version, 7),
            () ->
                CompletableFuture.completedFuture(new Digest(nodeStore.local().applied(), version)),
            () -> CompletableFuture.completedFuture(List.of("a", "b")),
            () -> new ClusterNodes.OwnChecks(List.of("https"), Map.of("A", "b, c"), KEYS),
            Runnable::run);
    node.listen();
    return node;
  }

  private static void write(LocalStore store, int times) {
    for (int i = 0; i < times; i++) {
      store.submit(new Command.SetDataBudget(1L << (30 + i))).join();
    }
  }

  private ClusterReport collect(boolean withDigest) throws Exception {
    return nodes.collect(withDigest).get(50, TimeUnit.SECONDS);
  }

  private static NodeReport reportOf(ClusterReport reports, String node) {
    NodeReport report = reports.byNode().get(node);
    assertTrue(report != null, node);
    return report;
  }

  @Test
  void missingKeysComeWithTheDigest() throws Exception {
    assertEquals(List.of("a", "b"), reportOf(collect(true), "n2").missingMasterKeys());
  }

  @Test
  void productionGapsComeWithTheDigest() throws Exception {
    assertEquals(List.of("https"), reportOf(collect(true), "n2").productionGaps());
  }

  @Test
  void collectsReportFromEachNode() throws Exception {
    ClusterReport reports = collect(false);
    assertEquals(Set.of("local", "n2"), reports.byNode().keySet());
    assertEquals(Set.of(), reports.unresponsive());
    assertEquals(
        new NodeReport(
            "1.9",
            7,
            true,
            1,
            1,
            0,
            0,
            new DiskUsage(1_000_000_000, 400_000_000),
            null,
            List.of(),
            null,
            Map.of(),
            null),
        reportOf(reports, "n2"));
    assertEquals(0, reports.lag(reportOf(reports, "local")));
    assertEquals(2, reports.lag(reportOf(reports, "n2")));
  }

  @Test
  void collectsDigestFromEachNode() throws Exception {
    ClusterReport reports = collect(true);
    assertEquals(new Digest(3, "2.0"), reportOf(reports, "local").digest());
    assertEquals(new Digest(1, "1.9"), reportOf(reports, "n2").digest());
  }

  @Test
  void listsUnresponsiveNodes() throws Exception {
    peers.join("without-a-handler");
    otherPeers.hang(true);
    ClusterReport reports = collect(false);
    assertEquals(Set.of("local"), reports.byNode().keySet());
    assertEquals(Set.of("n2", "without-a-handler"), reports.unresponsive());
  }

  @Test
  void lagIsUnknownWithoutLeader() throws Exception {
    store.stall();
    ClusterReport reports = collect(false);
    assertNull(reports.lag(reportOf(reports, "n2")));
  }

  @Test
  void checksComeWithoutADigest() {
    NodeReport report = reportOf(nodes.collectChecks().join(), "n2");
    assertNull(report.digest());
    assertEquals(KEYS, report.masterKeys());
    assertEquals(Map.of("A", "b, c"), report.findings());
    assertEquals(List.of("a", "b"), report.missingMasterKeys());
  }
}
