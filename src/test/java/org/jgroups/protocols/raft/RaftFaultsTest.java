package org.jgroups.protocols.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.RecordingStateMachine;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.SnapshotSink;
import dev.muster.store.raft.spi.Halt;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendResult.Result;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reproduces the faults of jgroups-raft 1.1.6 (numbered as in docs/internals/raft.md) on the stock
 * protocol, and shows that the same messages do not cause them in GuardedRaft.
 */
class RaftFaultsTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final short ID = RAFT.RAFT_ID;
  private final Address a = RaftHarness.address("a");
  private final Address b = RaftHarness.address("b");
  private final Address c = RaftHarness.address("c");
  private final List<RaftHarness> nodes = new ArrayList<>();
  @TempDir Path directory;

  @AfterEach
  void close() {
    nodes.forEach(RaftHarness::close);
  }

  private RaftHarness stock(LogEntry... entries) throws Exception {
    RaftHarness node = RaftHarness.stock(a, "a", MEMBERS, entries);
    nodes.add(node);
    node.view(1, b, a, c);
    return node;
  }

  private RaftHarness guarded(LogEntry... entries) throws Exception {
    RaftHarness node = RaftHarness.guarded(directory, a, "a", MEMBERS, entries);
    nodes.add(node);
    node.view(1, b, a, c);
    return node;
  }

  private RaftHarness stockLeader(LogEntry... entries) throws Exception {
    RaftHarness node = stock(entries);
    node.raft.setLeaderAndTerm(a, node.raft.currentTerm() + 1);
    return node;
  }

  /** Returns a member that the coordinator b has elected. */
  private RaftHarness guardedLeader(LogEntry... entries) throws Exception {
    RaftHarness node = guarded(entries);
    long term = node.raft.currentTerm() + 1;
    node.signal(b, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, term));
    node.signal(b, new RaftSignal(RaftSignal.SignalType.LEADER_ELECTED, term).leader(a));
    assertTrue(node.raft.isLeader());
    return node;
  }

  private static LogEntry entry(long term, String text) {
    return new LogEntry(term, text.getBytes(UTF_8));
  }

  private static void append(
      RaftHarness node,
      Address leader,
      long term,
      long prev,
      long prevTerm,
      long commit,
      LogEntry... list) {
    LogEntries entries = list.length == 0 ? null : LogEntries.create(list);
    long entryTerm = list.length == 0 ? term : list[0].term();
    node.receive(
        leader,
        new ObjectMessage(null, entries)
            .putHeader(
                ID, new AppendEntriesRequest(leader, term, prev, prevTerm, entryTerm, commit)));
  }

  private static void acknowledge(RaftHarness node, Address follower, long index) {
    AppendResult result = new AppendResult(Result.OK, index);
    node.receive(
        follower,
        new EmptyMessage()
            .putHeader(ID, new AppendEntriesResponse(node.raft.currentTerm(), result)));
  }

  private static void propose(RaftHarness node, String text) {
    assertTrue(node.guarded().propose(text.getBytes(UTF_8), node.raft.currentTerm()));
  }

  // Fault 1: reads that commit without a majority.

  @Test
  void stockCommitsAWriteByARead() throws Exception {
    RaftHarness leader = stockLeader();
    leader.raft.setAsync("write".getBytes(UTF_8), 0, 5, null);
    assertEquals(0, leader.machine.size());
    leader.raft.process(
        List.of(
            new RAFT.DownRequest(new CompletableFuture<>(), new byte[1], 0, 1, false, null, true)));
    assertEquals("write", leader.machine.texts().get(0), "committed without a majority");
  }

  @Test
  void guardedHasNoReadPath() throws Exception {
    RaftHarness leader = guardedLeader();
    assertThrows(
        UnsupportedOperationException.class, () -> leader.raft.getAsync(new byte[1], 0, 1, null));
    propose(leader, "write");
    assertEquals(0, leader.machine.size());
  }

  // Fault 2: commits of unmatched entries.

  @Test
  void stockAppliesUnmatchedTail() throws Exception {
    RaftHarness follower = stock(entry(1, "both"), entry(1, "only here"));
    append(follower, b, 2, 0, 0, 2);
    assertEquals(List.of("both", "only here"), follower.machine.texts());
  }

  @Test
  void guardedAppliesOnlyMatchedEntries() throws Exception {
    RaftHarness follower = guarded(entry(1, "both"), entry(1, "only here"));
    append(follower, b, 2, 0, 0, 2);
    assertEquals(List.of(), follower.machine.texts());
    append(follower, b, 2, 1, 1, 2);
    assertEquals(List.of("both"), follower.machine.texts());
    append(follower, b, 2, 1, 1, 2, entry(2, "the leader's"));
    assertEquals(List.of("both", "the leader's"), follower.machine.texts());
  }

  @Test
  void guardedHaltsInsteadOfReplacingCommittedEntry() throws Exception {
    RaftHarness follower = guarded(entry(1, "1"), entry(1, "2"), entry(1, "old 3"));
    append(follower, b, 2, 0, 0, 0, entry(1, "1"), entry(1, "2"), entry(2, "new 3"));
    append(follower, b, 2, 3, 2, 3);
    assertEquals(List.of("1", "2", "new 3"), follower.machine.texts());
    append(follower, c, 3, 2, 1, 3, entry(3, "impossible"));
    assertEquals(List.of(Halt.Reason.DIVERGED), follower.halts);
    assertEquals(3, follower.machine.size());
  }

  // Fault 3: a crash between a snapshot and the truncation.

  @Test
  void stockReappliesEntriesInSnapshot() throws Exception {
    RaftHarness before = stock();
    append(before, b, 1, 0, 0, 2, entry(1, "x"), entry(1, "y"));
    ByteArrayDataOutputStream snapshot = new ByteArrayDataOutputStream();
    before.raft.internal_state.writeTo(snapshot);
    before.raft.state_machine.writeContentTo(snapshot);
    RaftHarness after = stock(entry(1, "x"), entry(1, "y"));
    after.raft.log_impl.setSnapshot(ByteBuffer.wrap(snapshot.buffer(), 0, snapshot.position()));
    after.raft.commit_index = 2;
    after.raft.state_machine_loaded = false;
    after.raft.initStateMachineFromLog();
    assertEquals(List.of("x", "y", "x", "y"), after.machine.texts());
  }

  @Test
  void guardedSkipsEntriesInSnapshot() throws Exception {
    RecordingStateMachine machine = new RecordingStateMachine();
    machine.setIndex(1);
    machine.apply(new byte[] {'x'}, 0, 1, false);
    machine.setIndex(2);
    machine.apply(new byte[] {'y'}, 0, 1, false);
    DurableLog log = RaftHarness.log(directory);
    log.currentTerm(1);
    log.append(1, LogEntries.create(entry(1, "x"), entry(1, "y"), entry(1, "z")));
    log.commitIndex(3);
    try (SnapshotSink sink = log.beginSnapshot(2, 1)) {
      machine.snapshot().writeTo(sink);
      sink.commit();
    }
    log.close(); // The log is not compacted.
    assertEquals(List.of("x", "y", "z"), guarded().machine.texts());
  }

  // Fault 5: swallowed failures.

  private static final byte[] POISON = "poison".getBytes(UTF_8);

  @Test
  void stockSkipsEntryWhenApplyFails() throws Exception {
    RaftHarness follower = stock();
    follower.machine.failOn("poison");
    append(follower, b, 1, 0, 0, 2, new LogEntry(1, POISON), entry(1, "next"));
    assertEquals(2, follower.raft.commitIndex());
    assertEquals(List.of("next"), follower.machine.texts());
  }

  @Test
  void guardedHaltsWhenApplyFails() throws Exception {
    RaftHarness follower = guarded();
    follower.machine.failOn("poison");
    append(follower, b, 1, 0, 0, 2, new LogEntry(1, POISON), entry(1, "next"));
    assertEquals(List.of(Halt.Reason.BUG), follower.halts);
    assertEquals(0, follower.raft.commitIndex());
    append(follower, b, 1, 2, 1, 2);
    assertEquals(List.of(), follower.machine.texts(), "a halted member does nothing more");
  }

  // Fault 6: entries of old terms, stale snapshots and stale responses.

  @Test
  void stockCommitsOldTermEntryByReplicaCount() throws Exception {
    RaftHarness leader = stockLeader(entry(2, "old"));
    assertEquals(1, leader.raft.lastAppended(), "no entry of its own term");
    acknowledge(leader, b, 1);
    assertEquals(List.of("old"), leader.machine.texts());
  }

  @Test
  void guardedCommitsOldTermEntryThroughNoop() throws Exception {
    RaftHarness leader = guardedLeader(entry(2, "old"));
    assertEquals(2, leader.raft.lastAppended(), "the no-op");
    acknowledge(leader, b, 1);
    assertEquals(0, leader.raft.commitIndex());
    acknowledge(leader, b, 2);
    assertEquals(2, leader.raft.commitIndex());
    assertEquals(List.of("old"), leader.machine.texts(), "a no-op is not passed on");
  }

  @Test
  void stockRollsBackOnStaleSnapshot() throws Exception {
    RaftHarness follower = stock();
    append(follower, b, 1, 0, 0, 1, entry(1, "1"));
    ByteArrayDataOutputStream old = new ByteArrayDataOutputStream();
    follower.raft.internal_state.writeTo(old);
    follower.raft.state_machine.writeContentTo(old);
    append(follower, b, 1, 1, 1, 2, entry(1, "2"));
    follower.receive(
        b,
        new BytesMessage(null, old.buffer(), 0, old.position())
            .putHeader(ID, new InstallSnapshotRequest(1, b, 1, 1)));
    assertEquals(List.of("1"), follower.machine.texts());
    assertEquals(1, follower.raft.commitIndex());
  }

  @Test
  void guardedRejectsStaleSnapshot() throws Exception {
    RaftHarness follower = guarded();
    append(follower, b, 1, 0, 0, 2, entry(1, "1"), entry(1, "2"));
    follower.sent.clear();
    follower.receive(
        b,
        new BytesMessage(null, new byte[4])
            .putHeader(
                ID,
                new RaftSignal(RaftSignal.SignalType.SNAPSHOT_CHUNK, 1).entry(1, 1).part(0, 4)));
    assertEquals(List.of("1", "2"), follower.machine.texts());
    AppendEntriesResponse response = follower.sent.get(0).getHeader(ID);
    assertTrue(response.result.success());
    assertEquals(2, response.result.index());
  }

  @Test
  void guardedIgnoresStaleAndForeignResponses() throws Exception {
    RaftHarness leader = guardedLeader(entry(1, "old"));
    long last = leader.raft.lastAppended();
    acknowledge(leader, RaftHarness.address("d"), last);
    acknowledge(leader, RaftHarness.address("b"), last); // Another process of the same member.
    AppendResult result = new AppendResult(Result.OK, last);
    leader.receive(b, new EmptyMessage().putHeader(ID, new AppendEntriesResponse(1, result)));
    assertEquals(0, leader.raft.commitIndex());
    acknowledge(leader, b, last);
    acknowledge(leader, b, 1); // A late response changes nothing.
    propose(leader, "next");
    acknowledge(leader, c, last + 1);
    assertEquals(last + 1, leader.raft.commitIndex());
  }

  // Fault 7: catching up.

  private static LogEntry[] megabytes(int count) {
    LogEntry[] entries = new LogEntry[count];
    for (int i = 0; i < count; i++) {
      entries[i] = new LogEntry(1, new byte[1 << 20]);
    }
    return entries;
  }

  private static long bytesTo(RaftHarness node, Address address) {
    return node.sent.stream()
        .filter(m -> m.dest() == null || m.dest().equals(address))
        .mapToLong(RaftFaultsTest::bytes)
        .sum();
  }

  private static long bytes(Message message) {
    return message instanceof ObjectMessage m && m.getObject() instanceof LogEntries e
        ? e.totalSize()
        : 0;
  }

  @Test
  void stockSendsTheWholeGapInOneMessage() throws Exception {
    RaftHarness leader = stockLeader(megabytes(20));
    leader.receive(
        b,
        new EmptyMessage()
            .putHeader(
                ID,
                new AppendEntriesResponse(
                    leader.raft.currentTerm(), new AppendResult(Result.FAIL_ENTRY_NOT_FOUND, 0))));
    acknowledge(leader, b, 0);
    leader.sent.clear();
    leader.raft.flushCommitTable(); // The library calls this only after an idle resend_interval.
    long largest = leader.sent.stream().mapToLong(RaftFaultsTest::bytes).max().orElse(0);
    assertEquals(20 << 20, largest);
  }

  @Test
  void guardedSendsChunksAsFastAsTheyAreAcknowledged() throws Exception {
    RaftHarness leader = guardedLeader(megabytes(20));
    leader.sent.clear();
    leader.receive(
        b,
        new EmptyMessage()
            .putHeader(
                ID,
                new AppendEntriesResponse(
                    leader.raft.currentTerm(), new AppendResult(Result.FAIL_ENTRY_NOT_FOUND, 0))));
    assertEquals(0, bytesTo(leader, b), "the leader probes first");
    for (int index = 0; index <= 20; index += 2) {
      acknowledge(leader, b, index);
    }
    assertEquals(20 << 20, bytesTo(leader, b));
    for (Message message : leader.sent) {
      assertTrue(bytes(message) <= GuardedLeader.CHUNK_BYTES);
    }
  }

  // Fault 8: a hung follower.

  @Test
  void stockSendsUnboundedToHungFollower() throws Exception {
    RaftHarness leader = stockLeader();
    for (int i = 1; i <= 32; i++) {
      leader.raft.setAsync(new byte[1 << 20], 0, 1 << 20, null);
      acknowledge(leader, c, i);
    }
    assertTrue(bytesTo(leader, b) >= 32 << 20, "all entries are queued for b");
  }

  @Test
  void guardedBoundsHungFollowerAndKeepsCommitting() throws Exception {
    RaftHarness leader = guardedLeader();
    for (int i = 1; i <= 32; i++) {
      assertTrue(leader.guarded().propose(new byte[1 << 20], leader.raft.currentTerm()));
      acknowledge(leader, c, 1 + i);
    }
    assertEquals(33, leader.raft.commitIndex());
    assertTrue(bytesTo(leader, b) <= FollowerProgress.WINDOW_BYTES);
    assertEquals(32 << 20, bytesTo(leader, c));
  }

  // Fault 9: pending requests during a leader change.

  @Test
  void stockFailsARequestThatIsCommittedLater() throws Exception {
    RaftHarness leader = stockLeader();
    var future = leader.raft.setAsync("write".getBytes(UTF_8), 0, 5, null);
    append(leader, b, leader.raft.currentTerm() + 1, 1, 1, 1);
    assertTrue(future.isCompletedExceptionally());
    assertEquals(List.of("write"), leader.machine.texts());
  }

  @Test
  void guardedRejectsProposalsOfAnotherTerm() throws Exception {
    RaftHarness leader = guardedLeader();
    long term = leader.raft.currentTerm();
    propose(leader, "write");
    append(leader, b, term + 1, 2, term, 2);
    assertEquals(List.of("write"), leader.machine.texts());
    assertFalse(leader.guarded().propose(POISON, term));
    assertFalse(leader.guarded().propose(POISON, term + 1), "it does not lead");
  }

  // Fault 15: elections.

  @Test
  void stockElectionCountsVotesOfEarlierRounds() {
    ELECTION election = new ELECTION();
    election.raft(new RAFT());
    election.getVotes().reset(a, b, c);
    var late = new org.jgroups.protocols.raft.election.VoteResponse(1, 0, 0);
    election.up(
        new EmptyMessage()
            .setSrc(b)
            .putHeader(election.getId(), late)); // The vote counts regardless of its term.
    assertEquals(1, election.getVotes().numberOfValidResponses());
  }

  @Test
  void guardedVotesOncePerTermAcrossRestart() throws Exception {
    RaftHarness member = guarded();
    member.signal(b, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 5));
    assertEquals(1, votes(member));
    member.signal(c, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 5));
    member.signal(c, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 4));
    assertEquals(1, votes(member));
    nodes.remove(member);
    member.close();
    RaftHarness again = guarded();
    again.signal(c, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 5));
    assertEquals(0, votes(again));
    again.signal(c, new RaftSignal(RaftSignal.SignalType.LEADER_ELECTED, 4).leader(c));
    assertNull(again.raft.leader(), "of an old term");
    again.signal(c, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 6));
    assertEquals(1, votes(again));
  }

  private static long votes(RaftHarness node) {
    return node.sent.stream()
        .filter(
            m -> m.getHeader(ID) instanceof RaftSignal s && s.type == RaftSignal.SignalType.VOTE)
        .count();
  }
}
