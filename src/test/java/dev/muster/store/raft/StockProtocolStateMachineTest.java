package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.codec.EntryEncoder;
import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.raft.divergence.DivergenceDetector;
import dev.muster.store.raft.proposals.Proposals;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.replicated.LiveState;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.watch.EventLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Runs Muster's state machine on three members under jgroups-raft's unmodified protocol and log.
 * The protocol is in synchronous mode, and the test thread delivers every message.
 */
class StockProtocolStateMachineTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  private final List<Member> members = new ArrayList<>();
  private final Queue<Message> inFlight = new ArrayDeque<>();
  private final List<String> halts = new ArrayList<>();
  private Member leader;
  private long sequence;

  @BeforeEach
  void startCluster() throws Exception {
    for (String name : NAMES) {
      members.add(new Member(name));
    }
    leader = members.get(0);
    View view =
        new View(leader.address, 1, members.stream().map(member -> member.address).toList());
    for (Member member : members) {
      member.raft.handleView(view);
      member.raft.setLeaderAndTerm(leader.address, 1);
    }
  }

  @AfterEach
  void stopCluster() throws Exception {
    for (Member member : members) {
      member.raft.stop();
      member.raftLog.delete();
    }
    assertEquals(List.of(), halts);
  }

  @Test
  void replicatesCommandsToEqualStates() throws Exception {
    putKeys(20);

    assertConverged(20);
    assertEquals("value 20", members.get(2).state().tree().find(Path.of("/key20")).data().utf8());
  }

  @Test
  void appliesResentEntryOnce() throws Exception {
    byte[] entry = nextEntry();
    commit(entry);
    commit(entry);

    assertConverged(1);
    assertEquals(2, leader.state().applied());
  }

  @Test
  void laggingMemberCatchesUpFromSnapshot() throws Exception {
    Member lagging = members.get(2);
    putKeys(5);
    lagging.partitioned = true;
    putKeys(15);
    leader.raft.snapshotAsync().join();
    assertTrue(
        leader.raftLog.firstAppended() > lagging.raft.lastAppended() + 1, "the log is compacted");

    lagging.partitioned = false;
    putKeys(5);

    assertConverged(25);
    assertNotNull(lagging.raftLog.getSnapshot(), "the member installed a snapshot");
  }

  @Test
  void restartedMemberRecoversFromSnapshotAndLog() throws Exception {
    putKeys(10);
    leader.raft.snapshotAsync().join();
    putKeys(5);

    LiveState restarted = emptyState();
    leader
        .raft
        .stateMachine(stateMachine("a", restarted))
        .stateMachineLoaded(false)
        .initStateMachineFromLog();

    assertSameState(leader.state(), restarted.local());
  }

  private void putKeys(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      commit(nextEntry());
    }
  }

  private byte[] nextEntry() {
    sequence++;
    Change put =
        new Change.Put(
            Path.of("/key" + sequence),
            Bytes.utf8("value " + sequence),
            Change.attributes(Map.of()));
    EntryEncoder encoder = new EntryEncoder();
    encoder.add(new Command.Transact(List.of(), List.of(put)));
    return encoder.finish(sequence, "client", 1, sequence);
  }

  private void commit(byte[] entry) throws Exception {
    var result = leader.raft.setAsync(entry, 0, entry.length, null);
    deliverAll();
    assertTrue(result.isDone(), "a majority commits the entry");
    result.join();
  }

  private void deliverAll() {
    for (Message message = inFlight.poll(); message != null; message = inFlight.poll()) {
      for (Member member : members) {
        boolean addressed =
            message.dest() == null
                ? !member.address.equals(message.src())
                : member.address.equals(message.dest());
        if (addressed && !member.partitioned) {
          member.raft.up(message);
        }
      }
    }
  }

  private void assertConverged(long revision) {
    // The stock leader resends entries and commit indexes on a timer, which this loop replaces.
    for (int i = 0; i < 10; i++) {
      leader.raft.flushCommitTable();
      deliverAll();
    }
    assertEquals(revision, leader.state().revision());
    members.forEach(member -> assertSameState(leader.state(), member.state()));
  }

  private static void assertSameState(State expected, State actual) {
    assertEquals(expected.revision(), actual.revision());
    assertEquals(expected.applied(), actual.applied());
    assertEquals(expected.chain(), actual.chain());
    assertArrayEquals(SnapshotCodec.digest(expected), SnapshotCodec.digest(actual));
  }

  private static LiveState emptyState() {
    return new LiveState(new EventLog(Runnable::run), Runnable::run);
  }

  private org.jgroups.raft.StateMachine stateMachine(String name, LiveState live) {
    Halt halt = (reason, message, cause) -> halts.add(message);
    Proposals.LeaderTransport noLeader =
        new Proposals.LeaderTransport() {
          @Override
          public boolean hasLeader() {
            return false;
          }

          @Override
          public boolean send(byte[] entry) {
            return false;
          }
        };
    var proposals =
        new Proposals(
            name, 1, noLeader, () -> 0, Runnable::run, Duration.ZERO, StoreListener.NONE, halt);
    return new StoreStateMachine(
        live, proposals, new DivergenceDetector(name, () -> NAMES, () -> null, halt), halt);
  }

  /** A stock protocol instance, and the transport below it. */
  private final class Member extends Protocol {
    final RAFT raft = new RAFT();
    final InMemoryLog raftLog = new InMemoryLog();
    final LiveState live = emptyState();
    final Address address;
    boolean partitioned;

    Member(String name) throws Exception {
      address =
          new ExtendedUUID(1, NAMES.indexOf(name)).put(RAFT.raft_id_key, Util.stringToBytes(name));
      raftLog.init("stock-protocol-" + name, Map.of());
      raft.setDownProtocol(this);
      raft.setAddress(address);
      raft.raftId(name).members(NAMES).stateMachine(stateMachine(name, live)).maxLogCacheSize(0);
      raft.synchronous(true).log(raftLog);
      raft.init();
      raft.start();
    }

    State state() {
      return live.local();
    }

    @Override
    public Object down(Message message) {
      inFlight.add(message.setSrc(address));
      return null;
    }
  }
}
