package org.jgroups.protocols.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.spi.Halt;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendResult.Result;
import org.jgroups.protocols.raft.RaftSignal.SignalType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a member with a lost disk or another cluster's disk cannot harm the others. */
class FaultyMemberTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final short ID = RAFT.RAFT_ID;
  private final Address a = RaftHarness.address("a");
  private final Address b = RaftHarness.address("b");
  private final Address c = RaftHarness.address("c");
  private final AtomicLong now = new AtomicLong(TimeUnit.HOURS.toNanos(1));
  private final List<RaftHarness> nodes = new ArrayList<>();
  @TempDir Path directory;

  @AfterEach
  void close() {
    nodes.forEach(RaftHarness::close);
  }

  private RaftHarness member(String id, Address address, Abstention abstention) throws Exception {
    RaftHarness node =
        RaftHarness.guarded(
            RaftHarness.log(directory.resolve(id)),
            abstention,
            address,
            id,
            MEMBERS,
            now::get,
            (leader, term) -> {});
    nodes.add(node);
    return node;
  }

  private RaftHarness leader() throws Exception {
    RaftHarness node = member("a", a, Abstention.inMemory(false));
    node.view(1, b, a, c);
    node.signal(b, new RaftSignal(SignalType.VOTE_REQUEST, 5));
    node.signal(b, new RaftSignal(SignalType.LEADER_ELECTED, 5).leader(a));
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
    node.receive(
        leader,
        new ObjectMessage(null, entries)
            .putHeader(ID, new AppendEntriesRequest(leader, term, prev, prevTerm, term, commit)));
  }

  private static void acknowledge(RaftHarness node, Address follower, long index) {
    node.receive(
        follower,
        new EmptyMessage()
            .putHeader(
                ID,
                new AppendEntriesResponse(
                    node.raft.currentTerm(), new AppendResult(Result.OK, index))));
  }

  @Test
  void divergedFollowerHaltsWhileLeaderContinues() throws Exception {
    RaftHarness leader = leader();
    RaftHarness stale = member("b", b, Abstention.inMemory(false));
    stale.view(1, b, a, c);
    append(stale, c, 4, 0, 0, 3, entry(4, "1"), entry(4, "2"), entry(4, "3"));
    assertEquals(3, stale.raft.commitIndex());

    acknowledge(leader, b, 3);
    assertEquals(List.of(), leader.halts);
    Message lastEntry = leader.sent.get(leader.sent.size() - 1);
    assertEquals(b, lastEntry.dest());
    stale.receive(a, lastEntry);
    assertEquals(List.of(Halt.Reason.DIVERGED), stale.halts);

    assertTrue(leader.guarded().propose("x".getBytes(UTF_8), 5));
    acknowledge(leader, b, 2);
    assertEquals(0, leader.raft.commitIndex(), "b's responses are ignored");
    acknowledge(leader, c, 2);
    assertEquals(2, leader.raft.commitIndex(), "the other members still commit");
  }

  @Test
  void followerDetectsDivergenceFromHeartbeat() throws Exception {
    RaftHarness stale = member("b", b, Abstention.inMemory(false));
    stale.view(1, b, a, c);
    append(stale, c, 4, 0, 0, 3, entry(4, "1"), entry(4, "2"), entry(4, "3"));
    append(stale, a, 5, 2, 3, 0);
    assertEquals(List.of(Halt.Reason.DIVERGED), stale.halts);
  }

  /** The leader relies on this to find a follower's match index. */
  @Test
  void respondsToHeartbeatRegardlessOfCommitIndex() throws Exception {
    RaftHarness behind = member("b", b, Abstention.inMemory(false));
    behind.view(1, b, a, c);
    append(behind, a, 5, 0, 0, 3);
    assertEquals(0, responseIndex(behind));
    append(behind, a, 5, 0, 0, 3, entry(5, "1"), entry(5, "2"));
    assertEquals(2, responseIndex(behind));
    append(behind, a, 5, 2, 5, 3);
    assertEquals(2, responseIndex(behind));
    append(behind, a, 5, 3, 5, 3);
    assertEquals(2, responseIndex(behind), "it lacks the third");
  }

  /** Returns the index in the only response since the last call. */
  private static long responseIndex(RaftHarness node) {
    List<AppendEntriesResponse> responses = new ArrayList<>();
    for (Message message : node.sent) {
      if (message.getHeader(ID) instanceof AppendEntriesResponse response) {
        responses.add(response);
      }
    }
    node.sent.clear();
    assertEquals(1, responses.size());
    return responses.get(0).result.index();
  }

  @Test
  void ignoresSecondLeaderInTerm() throws Exception {
    RaftHarness leader = leader();
    append(leader, c, 5, 0, 0, 1, entry(5, "another"));
    leader.signal(c, new RaftSignal(SignalType.LEADER_ELECTED, 5).leader(c));
    assertTrue(leader.raft.isLeader());
    assertEquals(List.of(), leader.halts);
    assertEquals(0, leader.raft.commitIndex());
  }

  @Test
  void abstainsWithoutLogDespiteOtherFiles() throws Exception {
    Path home = Files.createDirectories(directory.resolve("home"));
    Path log = home.resolve("log");
    Files.writeString(home.resolve("incarnation"), "1");
    assertTrue(Abstention.load(home, log).isAbstaining());
    RaftHarness.log(log).close();
    Abstention halfway = Abstention.load(home, log);
    assertTrue(halfway.isAbstaining(), "a restart changes nothing");
    halfway.end();
    assertFalse(Abstention.load(home, log).isAbstaining());
  }

  @Test
  void emptyMemberAbstainsUntilCaughtUp() throws Exception {
    RaftHarness empty = member("a", a, Abstention.inMemory(true));
    empty.view(1, b, a, c);
    reportTerm(empty, 0);
    append(empty, b, 1, 0, 0, 3, entry(1, "1"), entry(1, "2"));
    assertEquals(2, empty.raft.commitIndex());
    assertTrue(
        empty.guarded().status().abstaining(), "the lost disk may have acknowledged entry 3");
    append(empty, b, 1, 2, 1, 4, entry(1, "3"));
    assertFalse(empty.guarded().status().abstaining());
  }

  @Test
  void anEmptyMemberWaitsForAnEntryOfTheLeadersOwnTerm() throws Exception {
    RaftHarness empty = member("a", a, Abstention.inMemory(true));
    empty.view(1, b, a, c);
    reportTerm(empty, 0);
    append(empty, b, 2, 0, 0, 1, entry(1, "1"));
    assertTrue(empty.guarded().status().abstaining());
    append(empty, b, 2, 1, 1, 2, entry(2, "2"));
    assertFalse(empty.guarded().status().abstaining());
  }

  @Test
  void emptyMemberDoesNotVoteInTermOfItsLostDisk() throws Exception {
    RaftHarness empty = member("a", a, Abstention.inMemory(true));
    empty.view(1, b, a, c);
    reportTerm(empty, 0);
    append(empty, b, 7, 0, 0, 1, entry(7, "1"));
    assertFalse(empty.guarded().status().abstaining());
    advanceClock(empty, 2_100);
    assertNull(empty.raft.leader());
    empty.signal(c, new RaftSignal(SignalType.VOTE_REQUEST, 7));
    assertEquals(List.of(), empty.signals(c, SignalType.VOTE));
    empty.signal(c, new RaftSignal(SignalType.VOTE_REQUEST, 8));
    assertEquals(1, empty.signals(c, SignalType.VOTE).size());
  }

  /** The member helped to elect c in term 7, then lost its disk. Meanwhile b still leads term 6. */
  @Test
  void emptyMemberRejectsEntriesUntilItKnowsLatestTerm() throws Exception {
    RaftHarness empty = member("a", a, Abstention.inMemory(true));
    empty.view(1, b, a, c);
    empty.signal(b, new RaftSignal(SignalType.PING, 6));
    empty.sent.clear();
    append(empty, b, 6, 0, 0, 1, entry(6, "1"));
    assertEquals(0, empty.raft.lastAppended());
    assertEquals(List.of(), empty.sent, "a response would complete a majority");
    empty.signal(c, new RaftSignal(SignalType.PING, 7));
    append(empty, b, 6, 0, 0, 1, entry(6, "1"));
    assertEquals(0, empty.raft.lastAppended());
    append(empty, c, 7, 0, 0, 1, entry(7, "1"));
    assertEquals(1, empty.raft.commitIndex());
    assertFalse(empty.guarded().status().abstaining());
  }

  @Test
  void abstainingMembersDoNotEstablishLatestTerm() throws Exception {
    RaftHarness empty = member("a", a, Abstention.inMemory(true));
    empty.view(1, b, a, c);
    empty.signal(c, new RaftSignal(SignalType.PING, 0).flag(true));
    append(empty, b, 6, 0, 0, 1, entry(6, "1"));
    assertEquals(0, empty.raft.lastAppended());
    empty.signal(b, new RaftSignal(SignalType.PING, 6));
    append(empty, b, 6, 0, 0, 1, entry(6, "1"));
    assertEquals(1, empty.raft.lastAppended(), "all other voters have reported");
  }

  private void reportTerm(RaftHarness empty, long term) {
    for (Address other : List.of(b, c)) {
      empty.signal(other, new RaftSignal(SignalType.PING, term));
    }
  }

  @Test
  void firstElectionNeedsAllMembersAndNamesMissingOnes() throws Exception {
    RaftHarness first = member("a", a, Abstention.inMemory(true));
    first.view(1, a, b);
    grantPreVote(first, b, true);
    advanceClock(first, 500);
    assertEquals(0, first.raft.currentTerm(), "no term is used up while it waits");
    assertEquals(
        "first start: waiting for all members, missing c",
        first.guarded().election.describeBlocker());
    first.view(2, a, b, c);
    assertNull(first.guarded().election.describeBlocker());
    grantPreVote(first, b, true);
    first.signal(c, new RaftSignal(SignalType.PRE_VOTE, 0).flag(true));
    assertEquals(1, first.raft.currentTerm());
    first.signal(b, new RaftSignal(SignalType.VOTE, 1).flag(true));
    assertNull(first.raft.leader());
    first.signal(c, new RaftSignal(SignalType.VOTE, 1).flag(true));
    assertEquals(a, first.raft.leader());
  }

  @Test
  void intactMemberNamesAbstainingMembers() throws Exception {
    RaftHarness intact = member("a", a, Abstention.inMemory(false));
    intact.view(1, a, b);
    grantPreVote(intact, b, true);
    assertEquals(0, intact.raft.currentTerm());
    assertEquals(
        "b cannot vote because its data was lost or not yet received: waiting for all members,"
            + " missing c",
        intact.guarded().election.describeBlocker());
    grantPreVote(intact, b, false);
    intact.signal(b, new RaftSignal(SignalType.VOTE, 1));
    assertEquals(a, intact.raft.leader());
  }

  /** Waits for the coordinator's pre-vote request and grants it. */
  private void grantPreVote(RaftHarness coordinator, Address voter, boolean abstains) {
    coordinator.sent.clear();
    for (int i = 0; i < 50 && !hasRequestedPreVote(coordinator, voter); i++) {
      advanceClock(coordinator, 100);
    }
    assertTrue(hasRequestedPreVote(coordinator, voter));
    long term = coordinator.raft.currentTerm();
    coordinator.signal(voter, new RaftSignal(SignalType.PRE_VOTE, term).flag(abstains));
  }

  private static boolean hasRequestedPreVote(RaftHarness coordinator, Address voter) {
    return !coordinator.signals(voter, SignalType.PRE_VOTE_REQUEST).isEmpty();
  }

  private void advanceClock(RaftHarness node, long millis) {
    now.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    node.guarded().post(() -> {});
  }
}
