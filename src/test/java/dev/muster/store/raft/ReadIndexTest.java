package dev.muster.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.State;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.spi.RaftStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.peer.Peers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reads in term 5, which "a" leads with the voters "b" and "c" and the learner "d". */
class ReadIndexTest {
  private static final String MEMBERS = " VOTER:a@h:1 VOTER:b@h:2 VOTER:c@h:3 LEARNER:d@h:4";
  private static final long REVISION_AFTER_BARRIER = 99;

  private final LocalStore delegateStore = new LocalStore();
  private final MemoryPeers network = new MemoryPeers("test");
  private final Member a = new Member("a");
  private final Member b = new Member("b");
  private final Member c = new Member("c");
  private final Member d = new Member("d");
  private CompletableFuture<State> barrier = completedFuture(stateAt(REVISION_AFTER_BARRIER));

  @AfterEach
  void close() {
    delegateStore.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "d"})
  void everyRoleWaitsForTheLeadersRevision(String reader) {
    assertEquals(7, Map.of("a", a, "b", b, "d", d).get(reader).read());
  }

  @Test
  void respondsInTheReleasedFormat() {
    assertEquals(List.of(7L, -1L), List.of(ask("a", 5), ask("b", 5)));
    assertEquals(-2, ask("a", 4));
  }

  @Test
  void needsOnlyAMajority() {
    c.peers.leave();
    assertEquals(7, a.read());
    b.holdRequests();
    new Member("c");
    assertEquals(7, a.read(), "the voter that confirmed the last round hangs");
  }

  @Test
  void fallsBackIfTheLeaderHasBeenDeposedWithoutKnowing() {
    b.term = 6;
    c.term = 6;
    assertEquals(REVISION_AFTER_BARRIER, a.read());
    assertEquals(REVISION_AFTER_BARRIER, d.read(), "a learner does not count");
  }

  @Test
  void doesNotCountAMemberThatLostItsDisk() {
    b.abstaining = true;
    assertEquals(7, a.read());
    assertEquals(REVISION_AFTER_BARRIER, b.read());
    c.term = 6;
    assertEquals(REVISION_AFTER_BARRIER, a.read());
  }

  @Test
  void fallsBackIfTheMembersHaveChanged() {
    a.configuration = Configuration.decode("version=2" + MEMBERS);
    assertEquals(REVISION_AFTER_BARRIER, b.read());
  }

  @Test
  void fallsBackIfTheLeaderFailsTheRequest() {
    network.join("a");
    assertEquals(REVISION_AFTER_BARRIER, b.read());
  }

  @Test
  void waitsUntilTheLeaderHasCommittedInItsTerm() {
    a.leading = new CompletableFuture<>();
    List<CompletableFuture<State>> reads = List.of(a.index.read(), b.index.read());
    assertTrue(reads.stream().noneMatch(CompletableFuture::isDone));
    a.revision = 8;
    a.leading.complete(true);
    reads.forEach(read -> assertEquals(8, read.join().revision()));
  }

  @Test
  void fallsBackIfTheLeaderHasSteppedDown() {
    a.leading = completedFuture(false);
    assertEquals(REVISION_AFTER_BARRIER, a.read());
    assertEquals(REVISION_AFTER_BARRIER, b.read());
  }

  @Test
  void soleVoterAsksNoOne() {
    a.configuration = Configuration.decode("version=3 VOTER:a@h:1 LEARNER:d@h:4");
    Queue<Runnable> requests = d.holdRequests();
    assertEquals(7, a.read());
    assertTrue(requests.isEmpty());
  }

  @Test
  void readsThatArriveDuringARoundShareTheNextOne() {
    c.peers.leave();
    a.read();
    Queue<Runnable> responses = b.holdRequests();
    CompletableFuture<State> first = a.index.read();
    a.revision = 8;
    a.index.read().cancel(false);
    List<CompletableFuture<State>> later = List.of(a.index.read(), a.index.read());

    responses.remove().run();
    assertEquals(7, first.join().revision());
    assertFalse(later.get(0).isDone(), "that response may predate the read");
    responses.remove().run();
    later.forEach(read -> assertEquals(8, read.join().revision()));
    assertTrue(responses.isEmpty());
  }

  @Test
  void failsAsNotDoneWithoutAQuorum() {
    b.peers.leave();
    c.peers.leave();
    barrier = new CompletableFuture<>();
    Throwable failure = assertThrows(CompletionException.class, a::read).getCause();
    assertEquals(
        UnavailableException.Outcome.NOT_DONE,
        assertInstanceOf(UnavailableException.class, failure).outcome());
  }

  private long ask(String member, long term) {
    byte[] request = (term + " version=1" + MEMBERS).getBytes(UTF_8);
    var response = network.request(member, Peers.Topic.READ_INDEX, request, Duration.ofSeconds(1));
    return ByteBuffer.wrap(response.join()).getLong();
  }

  private final class Member extends ForwardingStore {
    final MemoryPeers peers;
    final ReadIndex index;
    Configuration configuration = Configuration.decode("version=1" + MEMBERS);
    CompletableFuture<Boolean> leading;
    long term = 5;
    long revision;
    boolean abstaining;

    Member(String name) {
      super(delegateStore);
      peers = network.join(name);
      leading = completedFuture(name.equals("a"));
      revision = name.equals("a") ? 7 : 0;
      index =
          new ReadIndex(
              this, peers, this::raftStatus, () -> leading, Runnable::run, Duration.ofMillis(100));
    }

    private RaftStatus raftStatus() {
      String name = peers.self();
      return new RaftStatus(
          name, false, term, "a", abstaining, 0, 0, 0, configuration, Map.of(), Map.of(), 0, 0);
    }

    long read() {
      return index.read().join().revision();
    }

    /** Makes this follower agree to each request only when the test runs the queued task. */
    Queue<Runnable> holdRequests() {
      Queue<Runnable> held = new ConcurrentLinkedQueue<>();
      byte[] agrees = ByteBuffer.allocate(Long.BYTES).putLong(-1).array();
      peers.onRequest(
          Peers.Topic.READ_INDEX,
          request -> CompletableFuture.supplyAsync(() -> agrees, held::add));
      return held;
    }

    @Override
    public State local() {
      return stateAt(revision);
    }

    @Override
    public CompletableFuture<State> at(long wanted) {
      return completedFuture(stateAt(wanted));
    }

    @Override
    public CompletableFuture<State> barrier() {
      return barrier;
    }
  }

  private static State stateAt(long revision) {
    State empty = State.EMPTY;
    return new State(
        0, revision, 0, empty.tree(), empty.sessions(), empty.proposers(), empty.settings(), 0);
  }
}
