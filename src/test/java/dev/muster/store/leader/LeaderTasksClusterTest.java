package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.concurrent.Threads;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.raft.LoopbackMembers;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.RaftStore;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.replicated.StoreListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests session and node expiry on three nodes with real logs and sockets, in one process. */
@Timeout(300)
@Tag("extended")
class LeaderTasksClusterTest {
  @TempDir java.nio.file.Path directory;
  private final Map<String, Member> members = new ConcurrentHashMap<>();
  private final List<String> halts = new CopyOnWriteArrayList<>();
  private final Set<Long> renewed = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();

  private static final class Member {
    final RaftStore store;
    final HeartbeatRelay heartbeats;
    final LeaderTasks leaderTasks;

    Member(RaftStore store) {
      this.store = store;
      SessionExpiry expiry = new SessionExpiry(store);
      this.heartbeats = new HeartbeatRelay(store, store.peers(), expiry);
      this.leaderTasks =
          new LeaderTasks(
              store,
              List.of(
                  expiry,
                  new JobRunner(
                      store,
                      Threads.virtual("job"),
                      leadership ->
                          new NodeReaper(
                              leadership, path -> false, 30_000, System::currentTimeMillis))));
      heartbeats.start();
      leaderTasks.start();
    }

    void close() {
      leaderTasks.close();
      store.close();
    }
  }

  @AfterEach
  void close() {
    client.shutdownNow();
    members.values().forEach(Member::close);
  }

  @Test
  @Tag("gate")
  void expiresOnlyUnrenewedSessionsAcrossLeaderChange() throws Exception {
    if (!runExpiryScenario(
        2_000)) { // A pause of this machine can legitimately exceed the short TTL.
      members.values().forEach(Member::close);
      members.clear();
      assertTrue(runExpiryScenario(10_000));
    }
  }

  /** Runs the scenario, and returns false if a session expires too early. */
  private boolean runExpiryScenario(long ttlMillis) throws Exception {
    startThree(directory.resolve("ttl-" + ttlMillis));
    String leader = leader();
    Member follower =
        members.entrySet().stream()
            .filter(member -> !member.getKey().equals(leader))
            .findFirst()
            .orElseThrow()
            .getValue();
    renewed.add(1L);
    heartbeatThrough(follower);
    boolean inTime = true;
    for (long id = 1; id <= 3; id++) {
      long sessionTtlMillis = id == 3 ? 3 * ttlMillis : ttlMillis;
      inTime &=
          isDone(follower, new Command.OpenSession(id, sessionTtlMillis, "test", Bytes.EMPTY));
      inTime &= isDone(follower, create("/e" + id, new NodeLifetime.Ephemeral(id)));
    }
    inTime &= isDone(follower, create("/ttl", new NodeLifetime.Ttl(1_000)));
    Await.until(
        "the unrenewed session expires", () -> !follower.store.local().sessions().containsKey(2L));
    Await.until("the TTL node expires", () -> !exists(follower, "/ttl"));
    assertFalse(exists(follower, "/e2"));
    inTime &= exists(follower, "/e1") && exists(follower, "/e3");

    members.remove(leader).close();
    Await.until(
        "the next leader expires the other unrenewed session",
        () -> !follower.store.local().sessions().containsKey(3L));
    assertTrue(!leader.equals(leader()));
    inTime &= exists(follower, "/e1");
    renewed.clear();
    Await.until(
        "the last session expires once renewals stop",
        () -> follower.store.local().sessions().isEmpty());
    assertEquals(List.of(), halts);
    return inTime;
  }

  private void heartbeatThrough(Member member) {
    var unused =
        client.scheduleAtFixedRate(
            () ->
                renewed.stream()
                    .map(member.store.local().sessions()::get)
                    .filter(Objects::nonNull)
                    .forEach(member.heartbeats::renew),
            0,
            200,
            TimeUnit.MILLISECONDS);
  }

  private String leader() {
    return members.values().iterator().next().store.status().leader();
  }

  private static boolean exists(Member member, String path) {
    return member.store.local().tree().find(Path.of(path)) != null;
  }

  private static Command create(String path, NodeLifetime lifetime) {
    return new Command.Transact(
        List.of(),
        List.of(
            new Change.Create(
                Path.of(path), Bytes.EMPTY, Change.attributes(Map.of()), lifetime, false)));
  }

  private static boolean isDone(Member member, Command command) throws Exception {
    return member.store.submit(command).get(60, TimeUnit.SECONDS) instanceof Reply.Done;
  }

  private void startThree(java.nio.file.Path folder) throws Exception {
    LoopbackMembers.bootstrap(LoopbackMembers.three(folder).values(), this::start);
    Await.until(
        "a leader is known to all",
        () -> members.values().stream().allMatch(member -> member.store.status().leader() != null));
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
                  (reason, message, cause) ->
                      halts.add(reason + " " + config.raftId() + ": " + message))));
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
  }
}
