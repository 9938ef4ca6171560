package dev.muster.store.raft;

import static dev.muster.concurrent.Blocking.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import dev.muster.concurrent.Scheduler;
import dev.muster.concurrent.Threads;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.spi.RaftStatus;
import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.MembershipException.Reason;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.UnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.TP;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests membership changes on real logs and sockets, under write load and with leader crashes. */
@Timeout(300)
@Tag("extended")
class OnlineMembershipTest {
  @TempDir Path directory;
  private final Map<String, RaftStore> nodes = new ConcurrentSkipListMap<>();
  private final Map<String, RaftConfig> settings = new HashMap<>();
  private final Map<String, Integer> ports = new HashMap<>();
  private final List<String> halts = new CopyOnWriteArrayList<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger keys = new AtomicInteger();
  private final Scheduler load = new Scheduler("load");

  @AfterEach
  void close() {
    load.shutdownNow();
    nodes.values().forEach(RaftStore::close);
    assertEquals(List.of(), halts);
  }

  @Test
  void aSingleNodeGrowsToFiveAndLosesNoWrite() throws Exception {
    RaftConfig single = RaftConfig.single("n1", directory.resolve("n1"));
    start(single);
    load.repeat(Duration.ofMillis(20), this::write);
    awaitWrites();
    assertRejected(Reason.NO_CLUSTER_PORT, () -> api().add("n2", address("n2"), Role.LEARNER));
    assertRejected(Reason.LAST_VOTER, () -> api().remove("n1"));
    nodes.remove("n1").close();
    join("n1", "n1");
    for (String name : List.of("n2", "n3")) {
      assertEquals(List.of(), join(name, "n1").status().members());
      retry(() -> api().add(name, address(name), Role.LEARNER));
      retry(() -> api().promote(name));
    }

    crashLeaderDuring(() -> api().add("n4", address("n4"), Role.LEARNER));
    join("n4", "n3");
    crashLeaderDuring(() -> api().promote("n4"));
    for (String name : List.of("n5", "n6")) {
      join(name, "n1", "n2", "n3", "n4");
      retry(() -> api().add(name, address(name), Role.LEARNER));
    }
    retry(() -> api().promote("n5"));
    crashLeaderDuring(() -> api().transferLeadership("n5"));
    crashLeaderDuring(() -> api().replace("n1", "n6"));
    nodes.get("n1").removed().get();
    nodes.remove("n1").close();
    assertThrows(IllegalStateException.class, () -> start(single));
    assertThrows(IllegalStateException.class, () -> join("n1", "n2"));

    // The settings of n2 name only n1, which is gone.
    nodes.get("n2").requestSnapshot().get();
    nodes.remove("n2").close();
    start(settings.get("n2"));
    awaitWrites();
    List<String> expected = List.copyOf(acknowledged);
    for (RaftStore node : nodes.values()) {
      retry(() -> await(node.linearizable()));
      assertEquals(List.of("n2", "n3", "n4", "n5", "n6"), node.status().voters());
      expected.forEach(
          key -> assertNotNull(node.local().tree().find(dev.muster.store.core.Path.of(key)), key));
    }
  }

  @Test
  void aReplicaServesWithoutVotingAndTheLeaderCanBeRemoved() throws Exception {
    start(RaftConfig.single("n1", directory.resolve("n1"))).close();
    join("n1", "n1");
    join("n2", "n1");
    RaftStore replica = join("r", "n1");
    retry(() -> api().add("n2", address("n2"), Role.LEARNER));
    retry(() -> api().add("r", address("r"), Role.REPLICA));
    retry(() -> await(replica.linearizable()));
    assertEquals(1, replica.status().quorum());
    assertRejected(Reason.WRONG_ROLE, () -> replica.membership().promote("r"));

    retry(() -> replica.membership().replace("n1", "n2"));
    nodes.get("n1").removed().get();
    assertEquals("n2", replica.membership().transferLeadership("n2"));
    assertEquals(
        List.of(List.of("n2", address("n2"), Role.VOTER), List.of("r", address("r"), Role.REPLICA)),
        replica.status().members().stream()
            .map(member -> List.of(member.name(), member.address(), member.role()))
            .toList());
  }

  /** Crashes the leader while it handles the request, repeats the request and restarts the node. */
  private void crashLeaderDuring(Runnable request) throws Exception {
    awaitWrites();
    RaftChannel leader =
        LoopbackMembers.leader(nodes.values().stream().map(RaftStore::raftChannel).toList());
    RaftStatus before = leader.status();
    CompletableFuture<?> first = CompletableFuture.runAsync(request, Threads.virtual("request"));
    Await.until(
        "the request takes effect",
        () ->
            first.isDone()
                || !leader.status().leader()
                || !leader.status().configuration().equals(before.configuration()));
    leader
        .channel()
        .getProtocolStack()
        .insertProtocol(new DISCARD().discardAll(true), ProtocolStack.Position.ABOVE, TP.class);
    org.jgroups.util.Util.shutdown(leader.channel());
    nodes.remove(before.raftId()).close();
    awaitWrites();
    start(settings.get(before.raftId()));
    retry(request);
  }

  /** Repeats a request as an operator would. A repeated removal finds its member gone. */
  private static void retry(Runnable request) throws Exception {
    Await.until(
        "the request succeeds",
        () -> {
          try {
            request.run();
            return true;
          } catch (MembershipException rejected) {
            return switch (rejected.reason()) {
              case UNKNOWN_MEMBER -> true;
              case NOT_CAUGHT_UP, QUORUM_AT_RISK, CHANGE_IN_PROGRESS -> false;
              default -> throw rejected;
            };
          } catch (UnavailableException _) {
            return false;
          }
        });
  }

  private static void assertRejected(Reason reason, Executable request) {
    assertEquals(reason, assertThrows(MembershipException.class, request).reason());
  }

  /** Returns the API of a voter, preferably not that of the founder, which gets removed. */
  private ClusterMembership api() {
    return nodes.values().stream()
        .filter(node -> node.status().voters().contains(node.status().node()))
        .reduce((first, second) -> second)
        .orElseThrow()
        .membership();
  }

  private void write() {
    for (RaftStore node : nodes.values()) {
      String key = "/k" + keys.incrementAndGet();
      Change put =
          new Change.Put(
              dev.muster.store.core.Path.of(key), Bytes.utf8("v"), Change.attributes(Map.of()));
      var unused =
          node.submit(new Command.Transact(List.of(), List.of(put)))
              .thenAccept(reply -> {
                if (reply instanceof Reply.Done) {
                  acknowledged.add(key);
                }
              });
    }
  }

  private void awaitWrites() throws Exception {
    int target = acknowledged.size() + 20;
    Await.until("writes succeed", () -> acknowledged.size() >= target);
  }

  private String address(String name) {
    return "127.0.0.1:" + ports.computeIfAbsent(name, free -> Ports.free());
  }

  private RaftStore join(String name, String... seeds) throws Exception {
    List<String> names = Stream.concat(Stream.of(name), Stream.of(seeds)).distinct().toList();
    List<String> hosts = names.stream().map(this::address).toList();
    return start(
        new RaftConfig(
            RaftConfig.CLUSTER,
            name,
            names,
            "127.0.0.1",
            ports.get(name),
            hosts,
            directory.resolve(name),
            RaftConfig.SNAPSHOT_LOG_BYTES,
            null,
            true));
  }

  private RaftStore start(RaftConfig config) throws Exception {
    RaftStore node =
        RaftStore.start(
            config,
            LogOptions.defaults(),
            Duration.ofSeconds(5),
            StoreListener.NONE,
            (reason, message, cause) -> halts.add(reason + ": " + message));
    settings.put(config.raftId(), config);
    nodes.put(config.raftId(), node);
    return node;
  }
}
