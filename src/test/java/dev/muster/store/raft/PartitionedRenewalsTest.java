package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.cluster.history.RenewalChecker;
import dev.muster.store.leader.HeartbeatRelay;
import dev.muster.store.leader.LeaderTasks;
import dev.muster.store.leader.SessionExpiry;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.session.Sessions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.TP;
import org.jgroups.stack.ProtocolStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a partitioned node acknowledges no renewal that the majority would not honor. */
@Timeout(300)
@Tag("extended")
class PartitionedRenewalsTest {
  private static final Duration TTL = Duration.ofSeconds(2);

  @TempDir Path directory;
  private final List<Member> members = new CopyOnWriteArrayList<>();
  private final List<String> halts = new CopyOnWriteArrayList<>();
  private final RenewalChecker checker = new RenewalChecker(TTL);

  private record Member(RaftStore store, Sessions sessions, LeaderTasks leaderTasks) {}

  @AfterEach
  void close() {
    members.forEach(member -> member.leaderTasks.close());
    members.parallelStream().forEach(member -> member.store.close());
  }

  @ParameterizedTest(name = "leader: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("gate")
  void theSessionOutlivesEveryAcknowledgedRenewal(boolean onLeader) throws Exception {
    LoopbackMembers.bootstrap(LoopbackMembers.three(directory).values(), this::start);
    Await.until("a leader", () -> members.stream().anyMatch(m -> m.store.status().isLeader()));
    Member isolated =
        members.stream().filter(m -> m.store.status().isLeader() == onLeader).findFirst().get();
    Member other = members.stream().filter(member -> member != isolated).findFirst().get();
    long[] session = new long[1];
    Await.until(
        "a renewal is acknowledged",
        () -> {
          session[0] = isolated.sessions.open(TTL.toMillis(), "test").join().id();
          other.store.linearizable().join();
          return renew(isolated, session[0]).join();
        });

    isolated
        .store
        .raftChannel()
        .channel()
        .getProtocolStack()
        .insertProtocol(new DISCARD().discardAll(true), ProtocolStack.Position.ABOVE, TP.class);
    Await.until(
        "the majority expires the session",
        () -> {
          renew(isolated, session[0]);
          return !other.store.local().sessions().containsKey(session[0]);
        });
    checker.recordExpired("" + session[0]);

    assertEquals(false, renew(isolated, session[0]).join());
    assertEquals(1, checker.checkedLeaseCount());
    assertEquals(List.of(), checker.violations());
    assertEquals(List.of(), halts);
  }

  private CompletableFuture<Boolean> renew(Member member, long session) {
    long sentAtNanos = System.nanoTime();
    return member
        .sessions
        .renew(session)
        .exceptionally(unavailable -> false)
        .whenComplete((renewed, failure) -> {
          if (renewed) {
            checker.recordRenewal("" + session, sentAtNanos);
          }
        });
  }

  private void start(RaftConfig config) {
    try {
      RaftStore store =
          RaftStore.start(
              config,
              LogOptions.defaults(),
              Duration.ofSeconds(30),
              StoreListener.NONE,
              (reason, message, cause) -> halts.add(message));
      var expiry = new SessionExpiry(store);
      var heartbeats = new HeartbeatRelay(store, store.peers(), expiry);
      var leaderTasks = new LeaderTasks(store, List.of(expiry));
      heartbeats.start();
      leaderTasks.start();
      members.add(new Member(store, new Sessions(store, heartbeats), leaderTasks));
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
