package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.RaftSignal.SignalType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests orders of events that are too rare for the random simulation to be sure to produce. */
class InterleavingTest {
  private final Address a = RaftHarness.address("a");
  private final Address b = RaftHarness.address("b");
  private final Address c = RaftHarness.address("c");
  private RaftHarness node;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    node = RaftHarness.guarded(directory, a, "a", List.of("a", "b", "c"));
    node.view(1, a, b, c);
  }

  @AfterEach
  void close() {
    node.close();
    assertEquals(List.of(), node.causes);
  }

  @Test
  void aLeaderThatIsReelectedWithinAnIterationDropsTheProposalsOfItsOldTerm() {
    elect(1);
    node.inOneIteration(() -> {
      assertTrue(node.guarded().propose(new byte[1], 1));
      elect(2);
    });
    assertTrue(node.raft.isLeader());
    assertEquals(List.of(1L, 2L), logTerms());
  }

  /** Its followers may have entries of this term that it failed to store itself. */
  @Test
  void aLeaderThatSteppedDownIgnoresARepeatedElectionResult() {
    elect(1);
    assertTrue(node.raft.isLeader());
    node.view(2, a);
    node.view(3, a, b, c);
    elect(1);
    assertFalse(node.raft.isLeader());
  }

  @Test
  void aSnapshotIsDroppedIfItsEntriesCommitWhileItIsWritten() {
    node.inOneIteration(() -> {
      snapshot(1, 1);
      append(b, 1, 0, 2, entry(1), entry(1));
    });
    assertEquals(2, node.machine.size());
    assertFalse(node.guarded().receiver.isReceiving());
  }

  @Test
  void aSnapshotIsDroppedIfTheTermChangesWhileItIsWritten() {
    node.inOneIteration(() -> {
      snapshot(1, 5);
      append(c, 2, 0, 0, entry(1));
    });
    assertEquals(List.of(1L), logTerms());
  }

  @Test
  void aSnapshotRevertsAMembershipChangeThatNeverCommitted() {
    Configuration before = node.guarded().configurations.latest();
    Configuration after = new MembershipChange(ChangeType.REMOVE, "b").applyTo(before);
    append(c, 1, 0, 0, ConfigurationCommand.entry(1, "b", before, after));
    assertEquals(after, node.guarded().configurations.latest());
    byte[] announcement = new Announcement(before, before, Map.of(), Identity.UNKNOWN).encode();
    node.receive(
        b,
        new BytesMessage(null, announcement)
            .putHeader(RAFT.RAFT_ID, new RaftSignal(SignalType.PING, 2)));
    snapshot(2, 5);
    assertEquals(5, node.raft.commitIndex());
    assertEquals(before, node.guarded().configurations.latest());
  }

  @Test
  void queuedRequestsAreMergedUpToAGapOrANewTerm() {
    node.inOneIteration(() -> {
      append(b, 1, 0, 0, entry(1));
      signal(new RaftSignal(SignalType.PING, 1));
      append(b, 1, 1, 1, entry(1));
      append(b, 1, 3, 4, entry(1));
      append(b, 2, 4, 5, entry(2));
    });
    assertEquals(List.of(1L, 1L), logTerms());
    assertEquals(1, node.raft.num_successful_append_requests);
    assertEquals(1, node.raft.commitIndex());
    assertEquals(2, node.raft.currentTerm());
  }

  private List<Long> logTerms() {
    return LongStream.rangeClosed(1, node.raft.lastAppended())
        .mapToObj(node.guarded().durableLog()::termAt)
        .toList();
  }

  private void elect(long term) {
    signal(new RaftSignal(SignalType.VOTE_REQUEST, term));
    signal(new RaftSignal(SignalType.LEADER_ELECTED, term).leader(a));
  }

  private void signal(RaftSignal signal) {
    node.signal(b, signal);
  }

  /** Sends the snapshot of an empty state. */
  private void snapshot(long term, long index) {
    var chunk =
        new RaftSignal(SignalType.SNAPSHOT_CHUNK, term).entry(index, term).part(0, Integer.BYTES);
    node.receive(b, new BytesMessage(null, new byte[Integer.BYTES]).putHeader(RAFT.RAFT_ID, chunk));
  }

  private void append(Address leader, long term, long previous, long commit, LogEntry... entries) {
    var request =
        new AppendEntriesRequest(leader, term, previous, Math.min(previous, 1), term, commit);
    node.receive(
        leader,
        new ObjectMessage(null, LogEntries.create(entries)).putHeader(RAFT.RAFT_ID, request));
  }

  private static LogEntry entry(long term) {
    return new LogEntry(term, new byte[1]);
  }
}
