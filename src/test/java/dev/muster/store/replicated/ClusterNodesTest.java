package dev.muster.store.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Command;
import dev.muster.store.replicated.ClusterNodes.Found;
import dev.muster.store.replicated.ClusterNodes.Program;
import dev.muster.store.replicated.NodeFigures.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes with separate stores. The first is the leader and collects the reports. */
@Timeout(60)
class ClusterNodesTest {
  private final LocalStore store = new LocalStore();
  private final LocalStore behind = new LocalStore();
  private final MemoryPeers peers = new MemoryPeers("local");
  private final MemoryPeers otherPeers = peers.join("n2");
  private ClusterNodes nodes;

  @BeforeEach
  void start() {
    nodes = node(store, peers, "2.0");
    node(behind, otherPeers, "1.9");
    write(store, 3);
    write(behind, 1);
  }

  @AfterEach
  void close() {
    store.close();
    behind.close();
  }

  private static ClusterNodes node(LocalStore its, MemoryPeers peers, String version) {
    ClusterNodes node =
        new ClusterNodes(
            its,
            peers,
            new Program(version, 7),
            () -> CompletableFuture.completedFuture(new Digest(its.local().applied(), version)),
            () -> CompletableFuture.completedFuture(List.of("a", "b")),
            Runnable::run);
    node.listen();
    return node;
  }

  private static void write(LocalStore store, int times) {
    for (int i = 0; i < times; i++) {
      store.submit(new Command.SetDataBudget(1L << (30 + i))).join();
    }
  }

  private Found ask(boolean withDigest) throws Exception {
    return nodes.ask(withDigest).get(50, TimeUnit.SECONDS);
  }

  private static NodeFigures of(Found found, String node) {
    NodeFigures figures = found.byNode().get(node);
    assertTrue(figures != null, node);
    return figures;
  }

  @Test
  void missingKeysAreReportedExceptByOlderNodes() throws Exception {
    assertEquals(List.of("a", "b"), of(ask(true), "n2").missingMasterKeys());
    NodeFigures figures = of(ask(false), "n2");
    byte[] current = PeerBytes.write(1, figures::write);
    byte[] older = Arrays.copyOf(current, current.length - Short.BYTES);
    assertEquals(figures, PeerBytes.read(1, older, NodeFigures::read));
  }

  @Test
  void eachNodeTellsOfItself() throws Exception {
    Found found = ask(false);
    assertEquals(Set.of("local", "n2"), found.byNode().keySet());
    assertEquals(Set.of(), found.silent());
    assertEquals(
        new NodeFigures("1.9", 7, true, 1, 1, 0, 0, new Disk(1_000, 400), null, List.of()),
        of(found, "n2"));
    assertEquals(0, found.lag(of(found, "local")));
    assertEquals(2, found.lag(of(found, "n2")));
  }

  @Test
  void digestsAreThoseOfEachNode() throws Exception {
    Found found = ask(true);
    assertEquals(new Digest(3, "2.0"), of(found, "local").digest());
    assertEquals(new Digest(1, "1.9"), of(found, "n2").digest());
  }

  @Test
  void whoDoesNotAnswerIsNamed() throws Exception {
    peers.join("of-an-older-version");
    otherPeers.hang(true);
    Found found = ask(false);
    assertEquals(Set.of("local"), found.byNode().keySet());
    assertEquals(Set.of("n2", "of-an-older-version"), found.silent());
  }

  @Test
  void withoutALeaderNobodyKnowsWhoIsBehind() throws Exception {
    store.stall();
    Found found = ask(false);
    assertNull(found.lag(of(found, "n2")));
  }
}
