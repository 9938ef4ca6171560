package dev.muster.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.raft.LoopbackMembers;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.RaftStore;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.replicated.StoreListener;
import dev.muster.subscription.ClusterSubscriptions.DrainCheck;
import dev.muster.subscription.ClusterSubscriptions.DrainCheckResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;

/** Runs drain checks on three nodes with real logs and sockets, in one process. */
@Timeout(300)
class DrainCheckClusterTest {
  private static final Path SERVICE = Path.of("/services/shop/cart");
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir java.nio.file.Path directory;
  private final Map<String, Member> members = new ConcurrentHashMap<>();

  private static final class Member {
    final RaftStore store;
    final SubscriptionRegistry registry;
    final ClusterSubscriptions cluster;

    Member(RaftStore store) {
      this.store = store;
      this.registry =
          new SubscriptionRegistry(store, store.peers().self(), (state, item) -> 0, Member::millis);
      this.cluster = new ClusterSubscriptions(store, store.peers(), registry, Member::millis);
      registry.start();
    }

    static long millis() {
      return System.nanoTime() / 1_000_000;
    }

    Subscription startPoll(String client, long known) {
      return registry.watchService(
          SERVICE, new ClientIdentity(client, "10.0.0.1", "test"), WatchKind.POLL, "", known);
    }

    CompletableFuture<DrainCheckResult> checkDrain(
        long createdRevision, long revision, long waitMillis) {
      return cluster.awaitConfirmations(
          new DrainCheck(SERVICE, createdRevision, revision), waitMillis, () -> false);
    }

    void close() {
      registry.close();
      store.close();
    }
  }

  @AfterEach
  void close() {
    members.values().forEach(Member::close);
  }

  private static long write(Member member) throws Exception {
    Reply reply =
        member
            .store
            .submit(
                new Command.Transact(
                    List.of(),
                    List.of(new Change.Put(Path.of("/x"), Bytes.EMPTY, TreePMap.empty()))))
            .get(30, TimeUnit.SECONDS);
    return ((Reply.Done) reply).revision();
  }

  @Test
  void drainRequiresEveryNode() throws Exception {
    startThree();
    Member coordinator = members.get("n1");
    Await.until(
        "every node has read its start revision",
        () -> {
          try {
            long createdRevision = write(coordinator);
            return coordinator.checkDrain(createdRevision, createdRevision, 0).get().isComplete();
          } catch (Exception notReady) {
            return false;
          }
        });
    long createdRevision = write(coordinator);
    List<Subscription> subscriptions = new ArrayList<>();
    for (String name : NAMES) {
      subscriptions.add(members.get(name).startPoll("at-" + name, createdRevision));
    }
    long revision = write(coordinator);
    CompletableFuture<DrainCheckResult> check =
        coordinator.checkDrain(createdRevision, revision, 50_000);
    DrainCheckResult incomplete = awaitIncomplete(coordinator, createdRevision, revision, Set.of());
    assertEquals(3, incomplete.unconfirmedTotal());
    assertEquals(
        Set.copyOf(NAMES),
        Set.copyOf(incomplete.unconfirmed().stream().map(SubscriberStatus::node).toList()));
    assertFalse(check.isDone());
    subscriptions.forEach(Subscription::close);
    for (String name : NAMES) {
      members.get(name).startPoll("at-" + name, revision);
    }
    assertTrue(check.get(60, TimeUnit.SECONDS).isComplete());

    members.get("n2").startPoll("leaving", createdRevision);
    assertEquals(
        1, awaitIncomplete(coordinator, createdRevision, revision, Set.of()).unconfirmedTotal());
    coordinator.cluster.unsubscribe(SERVICE, "leaving").get(60, TimeUnit.SECONDS);
    assertTrue(coordinator.checkDrain(createdRevision, revision, 50_000).get().isComplete());

    members.remove("n3").close();
    assertEquals(
        0,
        awaitIncomplete(coordinator, createdRevision, revision, Set.of("n3")).unconfirmedTotal());
  }

  /**
   * Repeats an incomplete check until exactly these nodes are silent. A slow node can be silent
   * briefly.
   */
  private static DrainCheckResult awaitIncomplete(
      Member coordinator, long createdRevision, long revision, Set<String> silent) {
    return Await.that("only " + silent + " are silent")
        .until(
            () -> coordinator.checkDrain(createdRevision, revision, 0).get(30, TimeUnit.SECONDS),
            result -> {
              assertFalse(result.isComplete());
              return result.silentNodes().equals(silent);
            });
  }

  private void startThree() throws Exception {
    LoopbackMembers.bootstrap(LoopbackMembers.three(directory).values(), this::start);
    Await.until(
        "all nodes are connected and know the leader",
        () ->
            members.values().stream()
                .allMatch(member ->
                    member.store.status().leader() != null
                        && member.store.peers().reachable().size() == NAMES.size()));
  }

  private void start(RaftConfig config) {
    try {
      members.put(
          config.raftId(),
          new Member(
              RaftStore.start(
                  config,
                  LogOptions.defaults(),
                  Duration.ofSeconds(30),
                  StoreListener.NONE,
                  (reason, message, cause) -> {
                    throw new AssertionError(message, cause);
                  })));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
