package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.MembershipException.Reason;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the safety rules of membership changes, and shows where unmodified ("stock") jgroups-raft
 * breaks them (fault 13 in docs/internals/raft.md).
 */
class ReconfigurationTest {
  private static final List<String> FOUNDERS = List.of("a", "b", "c");
  private static final Configuration INITIAL = Configuration.initial(FOUNDERS, name -> name + ":1");
  private static final Configuration WITH_LEARNER =
      Configuration.decode("version=1 VOTER:a@a:1 VOTER:b@b:1 VOTER:c@c:1 LEARNER:d@d:1");
  private static final MembershipChange PROMOTE = new MembershipChange(ChangeType.PROMOTE, "d");
  private static final Configuration PROMOTED = PROMOTE.applyTo(WITH_LEARNER);
  private static final LogEntry PROMOTION =
      ConfigurationCommand.entry(1, "d", WITH_LEARNER, PROMOTED);

  private final Address a = RaftHarness.address("a");
  private final Address b = RaftHarness.address("b");
  private final Address c = RaftHarness.address("c");
  private final Address d = RaftHarness.address("d");
  @TempDir Path directory;
  private RaftHarness node;
  private long now;

  @AfterEach
  void close() {
    node.close();
    assertEquals(List.of(), node.causes);
  }

  @Test
  void stockAppendsAnAbsentVoterBeforeCommittingInItsTerm() throws Exception {
    stock().setLeaderAndTerm(a, 1).addServer("absent");
    assertEquals(0, node.raft.commitIndex());
    assertTrue(node.raft.log().get(1).internal());
    acknowledge(b);
    assertTrue(node.raft.members().contains("absent"));
  }

  @Test
  void aChangeWaitsForACommitInTheLeadersTermAndThenNeedsTheNewMajority() throws Exception {
    lead(PROMOTED);
    var removal = node.raft.removeServer("d");
    acknowledge(b);
    signal(d, new RaftSignal(RaftSignal.SignalType.LEAVING, 1));
    assertEquals(PROMOTED, latest(), "a and b are a majority only of the new voters");
    acknowledge(c);
    assertEquals(FOUNDERS, latest().voters());
    assertFalse(removal.isDone());
    acknowledge(b);
    assertNotNull(removal.getNow(null));
  }

  @Test
  void stockReadsOurEntriesButKeepsTheOldMajorityUntilTheyCommit() throws Exception {
    stock();
    append(b, 1, 0, PROMOTION);
    assertEquals(2, node.raft.majority());
    append(b, 1, 1, PROMOTION);
    assertEquals(Set.copyOf(PROMOTED.voters()), Set.copyOf(node.raft.members()));
  }

  @Test
  void aChangeTakesEffectOnAppendSurvivesARestartAndIsRevertedByTruncation() throws Exception {
    start(WITH_LEARNER);
    append(b, 1, 0, PROMOTION);
    assertEquals(3, node.raft.majority());
    node.close();
    start(WITH_LEARNER);
    assertEquals(PROMOTED, latest());
    append(c, 2, 1, ConfigurationCommand.noop(2));
    assertEquals(WITH_LEARNER, latest());
    assertEquals(2, node.raft.majority());
  }

  @Test
  void stockKeepsAStaleMajorityAfterASnapshot() throws Exception {
    PersistentState five = new PersistentState();
    five.setMembers(List.of("a", "b", "c", "d", "e"));
    var snapshot = new ByteArrayDataOutputStream();
    five.writeTo(snapshot);
    stock().stateMachine().writeContentTo(snapshot);
    receive(
        b,
        new BytesMessage(null, snapshot.buffer(), 0, snapshot.position()),
        new InstallSnapshotRequest(1, b, 9, 1));
    assertEquals(5, node.raft.members().size());
    assertEquals(2, node.raft.majority());
  }

  @Test
  void aSnapshotRestoresTheConfigurationAndTheMajority() throws Exception {
    start(WITH_LEARNER);
    append(b, 1, 1, PROMOTION);
    assertEquals(1, node.guarded().requestSnapshot().getNow(0L));
    node.close();
    start(INITIAL);
    assertEquals(PROMOTED, latest());
    assertEquals(3, node.raft.majority());
  }

  @Test
  void stockReplicatesToAnyNodeInTheView() throws Exception {
    stock().setLeaderAndTerm(a, 1).setAsync(new byte[1], 0, 1, null);
    node.raft.flushCommitTable();
    assertTrue(node.sent.stream().anyMatch(message -> d.equals(message.dest())));
  }

  @Test
  void aRemovedMemberGetsNoEntriesCannotRaiseTheTermAndIsInformed() throws Exception {
    lead(PROMOTED);
    node.raft.removeServer("d");
    acknowledge(b);
    node.sent.clear();
    acknowledge(c);
    acknowledge(b);
    assertFalse(
        node.sent.stream()
            .anyMatch(message ->
                d.equals(message.dest())
                    && message instanceof ObjectMessage
                    && message.getObject() != null));
    signal(d, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 9));
    assertTrue(node.raft.isLeader());
    node.sent.clear();
    ping(d, PROMOTED, PROMOTED);
    Message reply = node.sent.get(0);
    assertTrue(Announcement.from(reply, reply.getHeader(RAFT.RAFT_ID)).committed().excludes("d"));
  }

  @Test
  void aLearnerDoesNotCountTowardACommit() throws Exception {
    lead(WITH_LEARNER);
    acknowledge(d);
    assertEquals(0, node.raft.commitIndex());
    acknowledge(b);
    assertEquals(1, node.raft.commitIndex());
  }

  @Test
  void aLaggingLearnerAndAConcurrentChangeAreRejected() throws Exception {
    lead(WITH_LEARNER);
    var promotion = node.raft.addServer("d");
    assertRejected(Reason.CHANGE_IN_PROGRESS, node.raft.removeServer("c"));
    acknowledge(b);
    passCatchUpTime();
    assertRejected(Reason.NOT_CAUGHT_UP, promotion);
  }

  @Test
  void aCoordinatorDoesNotElectACandidateWithOtherVoters() throws Exception {
    start(WITH_LEARNER);
    long same = node.guarded().configurations.votersHash();
    assertEquals(b, VoteTally.winner(Map.of(a, vote(5, same), b, vote(6, same)), node.guarded()));
    assertNull(VoteTally.winner(Map.of(a, vote(5, same), b, vote(6, same + 1)), node.guarded()));
    assertEquals(
        a, VoteTally.winner(Map.of(a, vote(5, same), b, vote(4, same + 1)), node.guarded()));
  }

  @Test
  void aJoiningNodeDoesNotHelpAnEmptyFounder() throws Exception {
    open(INITIAL, true);
    Message foundersPing = node.sent.get(0);
    assertEquals(
        INITIAL, Announcement.from(foundersPing, foundersPing.getHeader(RAFT.RAFT_ID)).latest());
    node.close();
    open(Configuration.NONE, true);
    node.receive(b, foundersPing);
    assertEquals(Configuration.NONE, latest());
  }

  @Test
  void anEmptyNodeWithAVotersNameVotesOnlyIfItIsNotJoining() throws Exception {
    open(Configuration.NONE, true);
    ping(b, PROMOTED, PROMOTED);
    for (boolean joining : List.of(true, false)) {
      node.guarded().joining(joining);
      signal(b, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 1));
      assertEquals(joining, node.signals(b, RaftSignal.SignalType.VOTE).isEmpty());
    }
  }

  @Test
  void anEmptiedSoleVoterDoesNotFoundANewCluster() throws Exception {
    open(Configuration.NONE, true);
    Configuration sole = Configuration.decode("version=1 VOTER:a@a:1 REPLICA:b@b:1");
    ping(b, sole, sole);
    passCatchUpTime();
    assertEquals(sole, latest());
    assertFalse(node.raft.isLeader());
  }

  @Test
  void anEmptiedVoterAlsoWaitsForAMajorityOfAPendingConfiguration() throws Exception {
    open(INITIAL, true);
    ping(b, WITH_LEARNER, PROMOTED);
    ping(c, WITH_LEARNER, WITH_LEARNER);
    assertTrue(node.guarded().recovery.isTermUnknown());
    ping(d, WITH_LEARNER, PROMOTED);
    assertFalse(node.guarded().recovery.isTermUnknown());
  }

  @Test
  void aTransferWaitsForTheSuccessorAndElectsIt() throws Exception {
    lead(INITIAL);
    node.guarded().change(new MembershipChange(ChangeType.TRANSFER, "c"));
    assertTrue(node.guarded().propose(new byte[1], 1));
    acknowledge(c, node.raft.lastAppended() - 1);
    assertFalse(node.guarded().propose(new byte[1], 1));
    assertTrue(node.raft.isLeader());
    acknowledge(c);
    signal(c, vote(node.raft.lastAppended(), node.guarded().configurations.votersHash()));
    assertEquals(c, node.raft.leader());
  }

  private RAFT stock() throws Exception {
    node = RaftHarness.stock(a, "a", FOUNDERS);
    node.view(1, a, b, c, d);
    return node.raft;
  }

  private void open(Configuration members, boolean abstaining) throws Exception {
    node =
        RaftHarness.guarded(
            RaftHarness.log(directory),
            Abstention.inMemory(abstaining),
            a,
            "a",
            members,
            stored -> {},
            () -> now,
            (leader, term) -> {});
    node.view(1, a, b, c, d);
  }

  private void start(Configuration members) throws Exception {
    open(members, false);
    List.of(b, c, d).forEach(member -> ping(member, members, members));
  }

  private void lead(Configuration members) throws Exception {
    start(members);
    signal(b, new RaftSignal(RaftSignal.SignalType.VOTE_REQUEST, 1));
    signal(b, new RaftSignal(RaftSignal.SignalType.LEADER_ELECTED, 1).leader(a));
    assertTrue(node.raft.isLeader());
  }

  private Configuration latest() {
    return node.guarded().status().configuration();
  }

  private static RaftSignal vote(long index, long votersHash) {
    return new RaftSignal(RaftSignal.SignalType.VOTE, 2).entry(index, 1).part(votersHash, 1);
  }

  /** Lets the time pass that a reachable member gets to catch up. */
  private void passCatchUpTime() {
    for (int second = 0; second < 4; second++) {
      now += TimeUnit.SECONDS.toNanos(1);
      node.guarded().liveMembers.live().forEach(node.guarded()::onSlowMessage);
    }
  }

  /** Pings twice, because the second ping confirms a generation that the first has caused. */
  private void ping(Address from, Configuration committed, Configuration latest) {
    for (int i = 0; i < 2; i++) {
      var announcement =
          new Announcement(committed, latest, node.guarded().generations.all(), Identity.UNKNOWN);
      receive(
          from,
          new BytesMessage(null, announcement.encode()),
          new RaftSignal(RaftSignal.SignalType.PING, 0));
    }
  }

  private void append(Address leader, long term, long commit, LogEntry first) {
    receive(
        leader,
        new ObjectMessage(null, LogEntries.create(first)),
        new AppendEntriesRequest(leader, term, 0, 0, term, commit));
  }

  private void acknowledge(Address from) {
    acknowledge(from, node.raft.lastAppended());
  }

  private void acknowledge(Address from, long index) {
    signal(from, new AppendEntriesResponse(1, new AppendResult(AppendResult.Result.OK, index)));
    if (node.raft instanceof GuardedRaft guarded) {
      guarded.post(() -> {});
    }
  }

  private void signal(Address from, RaftHeader header) {
    receive(from, new EmptyMessage(), header);
  }

  private void receive(Address from, Message message, RaftHeader header) {
    node.receive(from, message.putHeader(RAFT.RAFT_ID, header));
  }

  private static void assertRejected(Reason reason, CompletableFuture<?> request) {
    Throwable cause =
        assertThrows(CompletionException.class, () -> request.getNow(null)).getCause();
    assertEquals(reason, assertInstanceOf(MembershipException.class, cause).reason());
  }
}
