package dev.muster.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.notNullValue;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.peer.ChannelPeers;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.peer.ClusterNodes;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jgroups.Message;
import org.jgroups.protocols.raft.GuardedRaft;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the whole store in one process, with real logs and sockets. */
@Timeout(300)
@Tag("extended")
class RaftStoreTest {
  @TempDir java.nio.file.Path directory;

  private final Map<String, RaftStore> nodes = new LinkedHashMap<>();
  private final List<String> halts = new CopyOnWriteArrayList<>();
  private Duration timeout = Duration.ofSeconds(30);

  @AfterEach
  void close() {
    nodes.values().forEach(RaftStore::close);
  }

  @Test
  @Tag("gate")
  void singleNodeKeepsDataAcrossRestart() throws Exception {
    RaftConfig config = RaftConfig.single("n1", directory.resolve("n1"));
    RaftStore before = start(config);
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      replies.add(before.submit(put("/k" + i, "value " + i)));
    }
    for (CompletableFuture<Reply> reply : replies) {
      assertInstanceOf(Reply.Done.class, get(reply));
    }
    State last = before.local();
    before.close();

    RaftStore after = start(config);
    State restored = get(after.linearizable());
    assertEquals(last.revision(), restored.revision());
    assertEquals("value 499", value(restored, "/k499"));
    assertInstanceOf(Reply.Done.class, get(after.submit(put("/k0", "again"))));
  }

  @Test
  @Tag("gate")
  void recoversSameStateFromSnapshotAndLog() throws Exception {
    RaftConfig config = RaftConfig.single("n1", directory.resolve("n1"));
    RaftStore before = start(config);
    for (int i = 0; i < 100; i++) {
      get(before.submit(put("/k" + i, "value")));
    }
    get(before.requestSnapshot());
    get(before.submit(put("/after", "the snapshot")));
    State last = before.local();
    before.close();

    State restored = get(start(config).linearizable());
    assertEquals("the snapshot", value(restored, "/after"));
    assertEquals(last.revision(), restored.revision());
    assertEquals(last.tree(), restored.tree());
  }

  @Test
  void reportsDiskOfDataDirectory() {
    DiskUsage disk = start(RaftConfig.single("n1", directory.resolve("n1"))).disk();
    assertEquals(directory.toFile().getTotalSpace(), disk.bytes());
    assertTrue(disk.freeBytes() > 0 && disk.freeBytes() <= disk.bytes(), disk.toString());
  }

  @Test
  void rejectsStartWithChangedMemberList() throws Exception {
    java.nio.file.Path own = directory.resolve("n1");
    RaftStore before = start(RaftConfig.single("n1", own));
    get(before.submit(put("/k", "value")));
    before.close();
    RaftConfig others =
        new RaftConfig(
            RaftConfig.CLUSTER,
            "n1",
            List.of("n1", "n2", "n3"),
            "127.0.0.1",
            0,
            List.of("127.0.0.1:1"),
            own,
            RaftConfig.SNAPSHOT_LOG_BYTES);
    IllegalStateException rejected = assertThrows(IllegalStateException.class, () -> start(others));
    assertTrue(rejected.getMessage().contains("belongs to a cluster of n1"), rejected.getMessage());
    assertEquals("value", value(get(start(RaftConfig.single("n1", own)).linearizable()), "/k"));
  }

  @Test
  void rejectsSecondNodeWithoutTouchingDirectory() throws Exception {
    java.nio.file.Path own = directory.resolve("n1");
    RaftStore first = start(RaftConfig.single("n1", own));
    String incarnation = java.nio.file.Files.readString(own.resolve("incarnation"));
    assertThrows(IllegalStateException.class, () -> start(RaftConfig.single("n1", own)));
    assertEquals(incarnation, java.nio.file.Files.readString(own.resolve("incarnation")));
    assertInstanceOf(Reply.Done.class, get(first.submit(put("/k", "value"))));
  }

  @Test
  void convergesAfterWritesOnEveryNode() throws Exception {
    startThree();
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      for (RaftStore node : nodes.values()) {
        replies.add(node.submit(put("/k" + i, node.status().node())));
      }
    }
    for (CompletableFuture<Reply> reply : replies) {
      assertInstanceOf(Reply.Done.class, get(reply));
    }
    RaftStore one = nodes.get("n1");
    long revision = get(one.linearizable()).revision();
    Await.until(
        "equal states",
        () ->
            nodes.values().stream().map(RaftStore::local).map(State::applied).distinct().count()
                == 1);
    for (RaftStore node : nodes.values()) {
      assertEquals(revision, node.local().revision());
      assertArrayEquals(SnapshotCodec.digest(one.local()), SnapshotCodec.digest(node.local()));
    }
    assertEquals(List.of(), halts);
  }

  @Test
  @Tag("gate")
  void readsWriteAcknowledgedByAnotherNode() throws Exception {
    startThree();
    for (int i = 0; i < 50; i++) {
      RaftStore writer = nodes.get("n" + (1 + i % 3));
      RaftStore reader = nodes.get("n" + (1 + (i + 1) % 3));
      get(writer.submit(put("/k", "value " + i)));
      assertEquals("value " + i, value(get(reader.linearizable()), "/k"));
    }
  }

  @Test
  void linearizableReadsAddNoLogEntry() throws Exception {
    startThree();
    for (RaftStore node : nodes.values()) {
      // On a busy machine, a round may time out and fall back on a barrier.
      Await.until("reads without a log entry", () -> readsAddNoLogEntry(node));
    }
  }

  @Test
  void singleVoterReadsWithoutARound() throws Exception {
    RaftStore node = start(RaftConfig.single("n1", directory.resolve("n1")));
    get(node.barrier());
    Await.until("read that completes at once", () -> node.linearizable().isDone());
    assertTrue(readsAddNoLogEntry(node));
  }

  private static boolean readsAddNoLogEntry(RaftStore node) {
    long before = node.barrier().join().applied();
    Stream.generate(node::linearizable).limit(200).toList().forEach(CompletableFuture::join);
    return node.linearizable().join().applied() == before;
  }

  /** The leader cannot step down, so only the quorum's confirmation prevents a stale read. */
  @Test
  @Tag("gate")
  void deposedLeaderWithStalledRaftThreadServesNoRead() throws Exception {
    timeout = Duration.ofSeconds(1);
    startThree();
    Await.until("write", () -> trySubmit(nodes.get("n1"), put("/k", "old")));
    RaftStore leader = nodes.get(nodes.get("n1").status().leader());
    RaftStore other = nodes.values().stream().filter(node -> node != leader).findFirst().get();
    CountDownLatch resume = new CountDownLatch(1);
    Protocol stall =
        new Protocol() {
          @Override
          public Object down(Message message) {
            if (message.getHeader(leader.raftChannel().raft().getId()) != null) {
              assertDoesNotThrow(() -> resume.await());
            }
            return down_prot.down(message);
          }
        };
    ProtocolStack stack = leader.raftChannel().channel().getProtocolStack();
    stack.insertProtocol(stall, ProtocolStack.Position.BELOW, GuardedRaft.class);
    try {
      Await.until("new term", () -> other.raftStatus().term() > leader.raftStatus().term());
      Await.until("write", () -> trySubmit(other, put("/k", "new")));
      assertTrue(leader.raftStatus().leader());
      var failure = assertThrows(ExecutionException.class, () -> get(leader.linearizable()));
      assertInstanceOf(UnavailableException.class, failure.getCause());
    } finally {
      resume.countDown();
    }
  }

  @Test
  void continuesAfterLeaderLeaves() throws Exception {
    startThree();
    get(nodes.get("n1").submit(put("/k", "before")));
    String leader =
        Await.that("a leader").until(() -> nodes.get("n1").status().leader(), notNullValue());
    nodes.remove(leader).close();
    for (RaftStore node : nodes.values()) {
      assertEquals("before", value(get(node.linearizable()), "/k"));
    }
    for (RaftStore node : nodes.values()) {
      assertInstanceOf(Reply.Done.class, get(node.submit(put("/k", node.status().node()))));
    }
  }

  @Test
  void divergedNodeHaltsAndResyncs() throws Exception {
    Map<String, RaftConfig> configs = startThree();
    get(nodes.get("n1").submit(put("/k", "value")));
    RaftStore follower =
        nodes.values().stream().filter(node -> !node.status().isLeader()).findFirst().orElseThrow();
    String name = follower.status().node();
    // Simulates a bug in apply by corrupting the state's hash.
    State correct = follower.local();
    follower
        .liveState()
        .restore(
            new State(
                correct.applied(),
                correct.revision(),
                correct.timeMillis(),
                correct.tree(),
                correct.sessions(),
                correct.proposers(),
                correct.settings(),
                ~correct.chain()));
    Await.until(
        "a halt",
        () -> {
          var unused = trySubmit(nodes.get("n1"), put("/k", "more"));
          return !halts.isEmpty();
        });
    assertTrue(halts.get(0).startsWith("DIVERGED " + name), halts.get(0));

    nodes.remove(name).close();
    RaftStore restarted = start(configs.get(name));
    long revision = get(nodes.values().iterator().next().linearizable()).revision();
    assertTrue(get(restarted.at(revision)).revision() >= revision);
    try (var siblings = java.nio.file.Files.list(directory)) {
      assertTrue(
          siblings.anyMatch(path -> path.getFileName().toString().startsWith(name + ".diverged-")));
    }
  }

  @Test
  void exchangesPeerRequests() throws Exception {
    startThree();
    for (RaftStore node : nodes.values()) {
      Peers peers = node.peers();
      peers.onRequest(
          Peers.Topic.SUBSCRIBERS,
          request ->
              CompletableFuture.completedFuture(
                  (peers.self() + " received" + request.length).getBytes(UTF_8)));
    }
    Peers caller = nodes.get("n1").peers();
    Await.until("view with all nodes", () -> caller.reachable().equals(Set.of("n1", "n2", "n3")));
    byte[] large = new byte[Peers.REQUEST_BYTES_MAX];
    for (String node : caller.reachable()) {
      byte[] response =
          get(caller.request(node, Peers.Topic.SUBSCRIBERS, large, Duration.ofSeconds(30)));
      assertEquals(node + " received65536", new String(response, UTF_8));
    }
    nodes.remove("n3").close();
    Await.until("view without n3", () -> caller.reachable().equals(Set.of("n1", "n2")));
  }

  @Test
  void followerReportsStatusOfRunningNodes() throws Exception {
    startThree();
    get(nodes.get("n1").submit(put("/k", "value")));
    Map<String, ClusterNodes> clusterNodes = new LinkedHashMap<>();
    nodes.forEach((name, node) -> clusterNodes.put(name, clusterNodesOf(node)));
    List<String> followers =
        nodes.values().stream()
            .filter(node -> !node.status().isLeader())
            .map(node -> node.status().node())
            .toList();
    ClusterNodes caller = clusterNodes.get(followers.get(0));
    Await.until(
        "response from every node",
        () -> caller.collect(false).join().byNode().keySet().equals(nodes.keySet()));

    String stopped = followers.get(1);
    nodes.remove(stopped).close();
    ClusterNodes.ClusterReport found =
        Await.that("response from the remaining nodes")
            .until(
                () -> caller.collect(false).join(),
                report -> report.unresponsive().equals(Set.of(stopped)) && report.leader() != null);
    assertEquals(nodes.keySet(), found.byNode().keySet());
    found.byNode().forEach((name, node) -> assertNotNull(found.lag(node), name));
  }

  private static ClusterNodes clusterNodesOf(RaftStore node) {
    ClusterNodes clusterNodes =
        new ClusterNodes(
            node,
            node.peers(),
            new ClusterNodes.ProcessInfo("1.0", 0),
            CompletableFuture::new,
            CompletableFuture::new,
            () -> new ClusterNodes.OwnChecks(List.of(), Map.of()),
            Runnable::run);
    clusterNodes.listen();
    return clusterNodes;
  }

  /** Returns whether the command succeeded. */
  private static boolean trySubmit(RaftStore node, Command command) {
    return node.submit(command).exceptionally(unavailable -> null).join() instanceof Reply.Done;
  }

  private Map<String, RaftConfig> startThree() throws Exception {
    Map<String, RaftConfig> configs = LoopbackMembers.three(directory);
    LoopbackMembers.bootstrap(configs.values(), this::start);
    Await.until(
        "a leader known to all",
        () -> nodes.values().stream().allMatch(node -> node.status().leader() != null));
    return configs;
  }

  @Test
  void timesOutCommandsWhileSendsBlock() throws Exception {
    timeout = Duration.ofSeconds(1);
    startThree();
    RaftStore follower =
        nodes.values().stream().filter(node -> !node.status().isLeader()).findFirst().orElseThrow();
    Await.until("write", () -> trySubmit(follower, put("/k", "value")));
    // Raft's own messages are sent from below this protocol, and are not blocked.
    BlockingSends blocking = new BlockingSends();
    follower.raftChannel().channel().getProtocolStack().insertProtocolAtTop(blocking);
    try {
      assertTrue(blocking.checkpoint.await(30, TimeUnit.SECONDS), "no checkpoint was sent");
      CompletableFuture<Reply> blocked = follower.submit(put("/k", "value"));
      ExecutionException failure = assertThrows(ExecutionException.class, () -> get(blocked));
      assertInstanceOf(UnavailableException.class, failure.getCause());
    } finally {
      blocking.open.countDown();
    }
  }

  /** Blocks every non-Raft message until the {@code open} latch is released. */
  private static final class BlockingSends extends Protocol {
    final CountDownLatch checkpoint = new CountDownLatch(1);
    final CountDownLatch open = new CountDownLatch(1);

    @Override
    public Object down(Message message) {
      byte[] content = message.getArray();
      if (content != null && content[message.getOffset()] == ChannelPeers.CHECKPOINT) {
        checkpoint.countDown();
      }
      try {
        open.await();
      } catch (InterruptedException end) {
        Thread.currentThread().interrupt();
      }
      return down_prot.down(message);
    }
  }

  private RaftStore start(RaftConfig config) {
    try {
      RaftStore node =
          RaftStore.start(
              config,
              LogOptions.defaults(),
              timeout,
              StoreListener.NONE,
              (reason, message, cause) ->
                  halts.add(reason + " " + config.raftId() + ": " + message));
      synchronized (nodes) {
        nodes.put(config.raftId(), node);
      }
      return node;
    } catch (RuntimeException rejected) {
      throw rejected;
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }

  private static Command put(String path, String value) {
    return new Command.Transact(
        List.of(),
        List.of(new Change.Put(Path.of(path), Bytes.utf8(value), Change.attributes(Map.of()))));
  }

  private static String value(State state, String path) {
    Node node = state.tree().find(Path.of(path));
    return node == null ? "absent" : node.data().utf8();
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(60, TimeUnit.SECONDS);
  }
}
