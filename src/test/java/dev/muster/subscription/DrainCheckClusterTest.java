package dev.muster.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.raft.Await;
import dev.muster.store.raft.LoopbackMembers;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.RaftStore;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.replicated.StoreListener;
import dev.muster.subscription.ClusterSubscribers.Claim;
import dev.muster.subscription.ClusterSubscribers.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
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
    final Subscribers own;
    final ClusterSubscribers all;

    Member(RaftStore store) {
      this.store = store;
      this.own = new Subscribers(store, store.peers().self(), (state, item) -> 0, Member::millis);
      this.all = new ClusterSubscribers(store, store.peers(), own, Member::millis);
      own.start();
    }

    static long millis() {
      return System.nanoTime() / 1_000_000;
    }

    Subscription polls(String client, long known) {
      return own.follow(
          SERVICE, new ClientIdentity(client, "10.0.0.1", "test"), Kind.POLL, "", known);
    }

    CompletableFuture<Result> prove(long since, long revision, long waitMillis) {
      return all.prove(new Claim(SERVICE, since, revision), waitMillis, () -> false);
    }

    void close() {
      own.close();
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
  void itIsProvenByAllNodesAndNotWithoutOneOfThem() throws Exception {
    startThree();
    Member asked = members.get("n1");
    Await.until(
        "every node has read its start revision",
        () -> {
          try {
            long since = write(asked);
            return asked.prove(since, since, 0).get().isProven();
          } catch (Exception notYet) {
            return false;
          }
        });
    long since = write(asked);
    List<Subscription> subscriptions = new ArrayList<>();
    for (String name : NAMES) {
      subscriptions.add(members.get(name).polls("at-" + name, since));
    }
    long revision = write(asked);
    CompletableFuture<Result> proof = asked.prove(since, revision, 50_000);
    Result open = unproven(asked, since, revision, Set.of());
    assertEquals(3, open.unconfirmedTotal());
    assertEquals(
        Set.copyOf(NAMES),
        Set.copyOf(open.unconfirmed().stream().map(SubscriberStatus::node).toList()));
    assertFalse(proof.isDone());
    subscriptions.forEach(Subscription::leave);
    for (String name : NAMES) {
      members.get(name).polls("at-" + name, revision);
    }
    assertTrue(proof.get(60, TimeUnit.SECONDS).isProven());

    members.remove("n3").close();
    assertEquals(0, unproven(asked, since, revision, Set.of("n3")).unconfirmedTotal());
  }

  /**
   * Repeats an incomplete check until exactly these nodes are silent. A slow node can be silent
   * briefly.
   */
  private static Result unproven(Member asked, long since, long revision, Set<String> silent)
      throws Exception {
    AtomicReference<Result> last = new AtomicReference<>();
    Await.until(
        "only " + silent + " are silent",
        () -> {
          last.set(asked.prove(since, revision, 0).get(30, TimeUnit.SECONDS));
          assertFalse(last.get().isProven());
          return last.get().silentNodes().equals(silent);
        });
    return last.get();
  }

  private void startThree() throws Exception {
    LoopbackMembers.found(LoopbackMembers.three(directory).values(), this::start);
    Await.until(
        "all nodes are connected and know the leader",
        () ->
            members.values().stream()
                .allMatch(
                    member ->
                        member.store.status().leader() != null
                            && member.store.peers().up().size() == NAMES.size()));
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
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }
}
