package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.State;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.spi.RaftMemberState;
import dev.muster.store.raft.spi.RaftStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests reads on the follower "b", which believes that "a" is the leader of term 5. */
class ReadIndexTest {
  private static final Configuration THREE = Configuration.initial(List.of("a", "b", "c"), n -> "");
  private static final RaftMemberState LEADER = new RaftMemberState(5, THREE, false, true);
  private static final RaftMemberState FOLLOWER = new RaftMemberState(5, THREE, false, false);
  private static final RaftStatus STATUS =
      new RaftStatus("b", false, 5, "a", false, 0, 0, 0, 0, THREE, Map.of(), Map.of(), 0, 0);

  private final LocalStore delegateStore = new LocalStore();
  private final MemoryPeers network = new MemoryPeers("b");
  private long leaderRevision = 7;

  @AfterEach
  void close() {
    delegateStore.close();
  }

  @Test
  void waitsForTheLeadersRevision() {
    assertEquals(7, read(LEADER, FOLLOWER).join().revision());
  }

  @Test
  void failsIfTheLeaderHasBeenDeposedWithoutKnowing() {
    assertTrue(
        read(LEADER, new RaftMemberState(6, THREE, false, false)).isCompletedExceptionally());
  }

  @Test
  void failsUntilTheLeaderHasCommittedInItsTerm() {
    assertTrue(read(FOLLOWER, FOLLOWER).isCompletedExceptionally());
  }

  @Test
  void doesNotCountAMemberThatLostItsDisk() {
    assertTrue(read(LEADER, new RaftMemberState(5, THREE, true, false)).isCompletedExceptionally());
  }

  @Test
  void failsIfTheMembersHaveChanged() {
    var newer = new Configuration(1, THREE.members());
    assertTrue(
        read(new RaftMemberState(5, newer, false, true), FOLLOWER).isCompletedExceptionally());
  }

  @Test
  void failsIfTheLeaderIsAnOlderVersion() {
    network.join("a");
    assertTrue(member(network, ready(FOLLOWER)).read().isCompletedExceptionally());
  }

  @Test
  void readsThatArriveDuringARoundShareTheNextOne() {
    Queue<CompletableFuture<RaftMemberState>> requests = new ArrayDeque<>();
    member(network.join("a"), ready(LEADER));
    ReadIndex reader =
        member(
            network,
            () -> {
              var request = new CompletableFuture<RaftMemberState>();
              requests.add(request);
              return request;
            });
    CompletableFuture<State> first = reader.read();
    leaderRevision = 8;
    List<CompletableFuture<State>> later = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      later.add(reader.read());
    }
    later.remove(0).cancel(false);

    requests.remove().complete(FOLLOWER);
    assertEquals(7, first.join().revision());
    assertFalse(later.get(0).isDone());
    requests.remove().complete(FOLLOWER);
    later.forEach(read -> assertEquals(8, read.join().revision()));
    assertTrue(requests.isEmpty());
  }

  private CompletableFuture<State> read(RaftMemberState leader, RaftMemberState own) {
    member(network.join("a"), ready(leader));
    return member(network, ready(own)).read();
  }

  private static Supplier<CompletableFuture<RaftMemberState>> ready(RaftMemberState memberState) {
    return () -> CompletableFuture.completedFuture(memberState);
  }

  private ReadIndex member(
      MemoryPeers peers, Supplier<CompletableFuture<RaftMemberState>> memberState) {
    var store =
        new ForwardingStore(delegateStore) {
          @Override
          public State local() {
            return stateAt(peers.self().equals("a") ? leaderRevision : 0);
          }

          @Override
          public CompletableFuture<State> at(long revision) {
            return CompletableFuture.completedFuture(stateAt(revision));
          }
        };
    return new ReadIndex(store, peers, () -> STATUS, memberState);
  }

  private static State stateAt(long revision) {
    State empty = State.EMPTY;
    return new State(
        0, revision, 0, empty.tree(), empty.sessions(), empty.proposers(), empty.settings(), 0);
  }
}
