package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.LogOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jgroups.Address;
import org.jgroups.Header;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.RaftSignal.SignalType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how reachability is tracked independently of views, and how it affects elections. */
class LiveMembersTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private final Address a = RaftHarness.address("a");
  private final Address b = RaftHarness.address("b");
  private final Address c = RaftHarness.address("c");
  private final AtomicLong now = new AtomicLong();
  private final List<RaftHarness> nodes = new ArrayList<>();
  @TempDir Path directory;

  @AfterEach
  void close() {
    nodes.forEach(RaftHarness::close);
  }

  private RaftHarness member(String id, Address address) throws Exception {
    Abstention abstention = Abstention.inMemory(false);
    var log = RaftHarness.log(directory.resolve(id));
    RaftHarness node =
        RaftHarness.guarded(log, abstention, address, id, MEMBERS, now::get, (l, t) -> {});
    nodes.add(node);
    return node;
  }

  private RaftHarness follower(long term, Address leader) throws Exception {
    RaftHarness node = member("a", a);
    node.view(1, a, b, c);
    heartbeat(node, leader, term);
    assertEquals(leader, node.raft.leader());
    return node;
  }

  private RaftHarness leader() throws Exception {
    RaftHarness node = member("a", a);
    node.view(1, a, b, c);
    advanceClock(node, 400);
    signal(node, b, SignalType.PRE_VOTE, 0);
    signal(node, b, SignalType.VOTE, 1);
    assertTrue(node.raft.isLeader());
    return node;
  }

  private static void heartbeat(RaftHarness node, Address leader, long term) {
    receive(node, leader, new AppendEntriesRequest(leader, term, 0, 0, term, 0));
  }

  private static void signal(RaftHarness node, Address from, SignalType type, long term) {
    node.signal(from, new RaftSignal(type, term));
  }

  private static void receive(RaftHarness node, Address from, Header header) {
    node.receive(from, new ObjectMessage(null, (Object) null).putHeader(node.raft.getId(), header));
  }

  private void advanceClock(RaftHarness node, long millis) {
    now.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
    node.guarded().post(() -> {});
  }

  private static boolean grantsPreVote(RaftHarness node, Address candidate) {
    node.sent.clear();
    signal(node, candidate, SignalType.PRE_VOTE_REQUEST, 0);
    return !node.signals(candidate, SignalType.PRE_VOTE).isEmpty();
  }

  @Test
  void followerWithLiveLeaderIgnoresPreVote() throws Exception {
    RaftHarness node = follower(5, b);
    assertFalse(grantsPreVote(node, c));
    advanceClock(node, 900);
    assertFalse(grantsPreVote(node, c), "the leader may only be slow");
    advanceClock(node, 200);
    assertTrue(grantsPreVote(node, c), "silent for more than a second");
    assertEquals(b, node.raft.leader(), "a pre-vote request changes nothing");
    assertEquals(5, node.raft.currentTerm());
  }

  @Test
  void leaderWithQuorumIgnoresPreVote() throws Exception {
    RaftHarness node = leader();
    advanceClock(node, 1_500);
    assertFalse(grantsPreVote(node, c));
    assertTrue(node.raft.isLeader());
  }

  @Test
  void aLeaderStepsDownWhenAMajorityIsSilent() throws Exception {
    RaftHarness node = leader();
    advanceClock(node, 1_900);
    assertTrue(node.raft.isLeader());
    signal(node, c, SignalType.PING, 1);
    advanceClock(node, 1_900);
    assertTrue(node.raft.isLeader(), "a and c are a majority");
    advanceClock(node, 200);
    assertNull(node.raft.leader());
  }

  @Test
  void leaderReplicatesToMemberOutsideView() throws Exception {
    RaftHarness node = leader();
    node.view(2, a, b);
    node.sent.clear();
    advanceClock(node, 300);
    assertFalse(receivedAppendEntries(node, c), "c has left the view");
    signal(node, c, SignalType.PING, 0);
    assertTrue(receivedAppendEntries(node, c), "c is reachable again");
    assertEquals(Map.of("a", a, "b", b, "c", c), node.guarded().status().reachable());
  }

  private static boolean receivedAppendEntries(RaftHarness node, Address member) {
    return node.sent.stream()
        .filter(message -> member.equals(message.dest()))
        .anyMatch(message -> message.getHeader(node.raft.getId()) instanceof AppendEntriesRequest);
  }

  @Test
  void dropsLeaderImmediatelyWhenItLeaves() throws Exception {
    RaftHarness node = follower(5, b);
    advanceClock(node, 400);
    node.view(2, a, c);
    assertNull(node.raft.leader());
    assertFalse(node.signals(c, SignalType.PRE_VOTE_REQUEST).isEmpty(), "an election starts");

    heartbeat(node, c, 6);
    assertEquals(c, node.raft.leader());
    signal(node, b, SignalType.PING, 6);
    node.sent.clear();
    signal(node, c, SignalType.LEAVING, 6);
    assertNull(node.raft.leader());
    assertFalse(node.signals(b, SignalType.PRE_VOTE_REQUEST).isEmpty());
  }

  @Test
  void secondMemberCoordinatesAfterFirstFails() throws Exception {
    RaftHarness second = member("b", b);
    second.view(1, a, b, c);
    advanceClock(second, 1_200);
    assertTrue(second.signals(c, SignalType.PRE_VOTE_REQUEST).isEmpty(), "it is a's turn");
    advanceClock(second, 200);
    assertFalse(second.signals(c, SignalType.PRE_VOTE_REQUEST).isEmpty());
  }

  @Test
  void prefersMemberWithFreeSpaceInTie() throws Exception {
    RaftHarness node = member("a", a);
    node.view(1, a, b, c);
    advanceClock(node, 400);
    signal(node, b, SignalType.PRE_VOTE, 0);
    node.signal(b, new RaftSignal(SignalType.VOTE, 1).part(0, 1));
    assertEquals(a, node.raft.leader(), "the first member wins a tie");

    RaftHarness full = memberWithFullDisk("b", b);
    full.view(1, a, b, c);
    advanceClock(full, 1_400);
    signal(full, c, SignalType.PRE_VOTE, 0);
    full.signal(c, new RaftSignal(SignalType.VOTE, 1).part(0, 1));
    assertEquals(c, full.raft.leader());
  }

  private RaftHarness memberWithFullDisk(String id, Address address) throws Exception {
    var options = LogOptions.defaults().withFsync(false).withFreeSpace(directory -> 0);
    var log = DurableLog.open(directory.resolve(id), options);
    Abstention abstention = Abstention.inMemory(false);
    RaftHarness node =
        RaftHarness.guarded(log, abstention, address, id, MEMBERS, now::get, (l, t) -> {});
    nodes.add(node);
    return node;
  }

  @Test
  void ignoresOldProcessOfRestartedMember() throws Exception {
    RaftHarness node = leader();
    Address next = RaftHarness.address("c");
    signal(node, next, SignalType.PING, 0);
    assertEquals(
        c, node.guarded().status().reachable().get("c"), "the old process is still active");
    advanceClock(node, 1_100);
    signal(node, b, SignalType.PING, 1);
    signal(node, next, SignalType.PING, 0);
    assertEquals(next, node.guarded().status().reachable().get("c"));
    signal(node, c, SignalType.PRE_VOTE, 7);
    assertEquals(1, node.raft.currentTerm(), "the replaced process is ignored");
    advanceClock(node, 1_100);
    signal(node, c, SignalType.PING, 1);
    assertEquals(next, node.guarded().status().reachable().get("c"));
  }

  @Test
  void membersOutsideTheViewAreFoundByDiscovery() throws Exception {
    RaftHarness node = member("a", a);
    node.discovered = () -> Map.of(b, "host", RaftHarness.address("stranger"), "host");
    node.view(1, a);
    advanceClock(node, 600);
    assertFalse(node.signals(b, SignalType.PING).isEmpty());
    assertEquals(Set.of(b), node.sent.stream().map(Message::dest).collect(Collectors.toSet()));
    signal(node, b, SignalType.PING, 0);
    advanceClock(node, 400);
    assertFalse(node.signals(b, SignalType.PRE_VOTE_REQUEST).isEmpty(), "two are a majority");
  }

  @Test
  void sendsNothingAfterHandOver() throws Exception {
    RaftHarness node = leader();
    var done = node.guarded().handOver(java.time.Duration.ofMillis(100));
    advanceClock(node, 200);
    assertTrue(done.isDone());
    assertEquals(1, node.signals(b, SignalType.LEAVING).size());
    assertNull(node.raft.leader());
    node.sent.clear();
    node.view(2, a, b, c);
    signal(node, b, SignalType.PING, 1);
    advanceClock(node, 5_000);
    assertEquals(List.of(), node.sent);
  }
}
