package org.jgroups.protocols.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.raft.spi.RaftStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests members that start on an empty disk, in scripted schedules. Each process has its own clock,
 * which stands still while it is not scheduled, as in a suspended virtual machine.
 */
class ReplacedDiskTest {
  private static final Configuration THREE = founders("a", "b", "c");
  private static final Configuration FIVE = founders("a", "b", "c", "d", "e");

  @TempDir Path directory;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Message> delayed = new ArrayList<>();
  private Predicate<Message> delays = message -> false;
  private UnaryOperator<Message> wire = message -> message;
  private int started;

  @AfterEach
  void close() {
    List.copyOf(nodes).forEach(Node::stop);
  }

  @Test
  void twoProcessesWithOneNameDoNotCompleteDifferentMajorities() throws Exception {
    Node a = new Node("a", THREE);
    Node b = new Node("b", THREE);
    Node original = new Node("c", THREE);
    awaitVoters(a, b, original);
    Node replacement = new Node("c", THREE);
    awaitVoters(a, b, replacement);

    a = a.restart();
    commit("acknowledged", b, replacement);
    run(10_000, a, original);
    assertNull(a.harness.raft.leader(), "neither has the acknowledged entry");

    replacement.stop();
    original = original.restart();
    awaitVoters(a, b, original);
    commit("later", a, original);
    assertEquals(List.of("acknowledged", "later"), original.harness.machine.texts());
  }

  @Test
  void aVoteFromALostDiskDoesNotCountHoweverSlowTheCoordinatorsClockIs() throws Exception {
    Node a = new Node("a", FIVE);
    Node b = new Node("b", FIVE);
    Node c = new Node("c", FIVE);
    Node d = new Node("d", FIVE);
    Node e = new Node("e", FIVE);
    awaitVoters(a, b, c, d, e);
    var unused =
        a.harness.guarded().change(new MembershipChange(MembershipChange.ChangeType.TRANSFER, "b"));
    run(1_000, a, b, c, d, e);
    assertTrue(b.status().leader());

    // a holds an election. It has the vote of c, and its request to d is still in flight.
    delays =
        message ->
            d.harness.getAddress().equals(message.dest())
                && is(RaftSignal.SignalType.VOTE_REQUEST, message);
    runUntil(() -> !delayed.isEmpty(), a, c, d);
    c.stop();
    Node emptied = new Node("c", FIVE);
    awaitVoters(b, emptied, d, e);
    commit("acknowledged", b, emptied, e);

    d.harness.receive(a.harness.getAddress(), delayed.get(0));
    deliver(a, d);
    assertEquals(a.status().term(), d.status().term());
    assertNull(a.harness.raft.leader(), "neither a nor d has the acknowledged entry");

    a = a.restart();
    commit("later", a, b, emptied, d, e);
    assertEquals(List.of("acknowledged", "later"), a.harness.machine.texts());
  }

  @Test
  void aDiskIsReplacedWhileAnotherOfFiveVotersIsDown() throws Exception {
    Node a = new Node("a", FIVE);
    Node b = new Node("b", FIVE);
    Node c = new Node("c", FIVE);
    Node d = new Node("d", FIVE);
    awaitVoters(a, b, c, d, new Node("e", FIVE));
    for (int i = 0; i < 2; i++) {
      c.stop();
      c = new Node("c", FIVE);
      awaitVoters(a, b, c, d);
    }
    commit("written", b, c, d);
  }

  @Test
  void aDiskIsReplacedAmongMembersThatSendNoGenerations() throws Exception {
    wire = ReplacedDiskTest::withoutGenerations;
    Node a = new Node("a", THREE);
    Node b = new Node("b", THREE);
    Node c = new Node("c", THREE);
    awaitVoters(a, b, c);
    c.stop();
    Node emptied = new Node("c", THREE);
    awaitVoters(a, b, emptied);
    commit("before the upgrade", b, emptied);

    wire = message -> message;
    commit("after the upgrade", a, b, emptied);
    run(2_000, a, b, emptied);
    wire = ReplacedDiskTest::withoutGenerations;
    commit("after a downgrade", a, emptied.restart());
  }

  @Test
  void theEmptiedFirstNodeOfAGrownClusterRejoinsInsteadOfFoundingAnother() throws Exception {
    Node[] grown = growFromOneNode();
    Node emptied = new Node("a", founders("a"));
    run(8_000, emptied);
    assertFalse(emptied.status().leader(), "discovery takes up to 8 s");
    awaitVoters(emptied, grown[1], grown[2]);
    assertEquals(List.of("before"), emptied.harness.machine.texts());
  }

  @Test
  void aFirstNodeThatFoundedAnotherClusterStopsWhenAMemberReachesIt() throws Exception {
    Node[] grown = growFromOneNode();
    Node emptied = new Node("a", founders("a"));
    commit("in the second cluster", emptied);
    runUntil(() -> !emptied.harness.halts.isEmpty(), emptied, grown[1], grown[2]);
    assertEquals(List.of(Halt.Reason.DIVERGED), emptied.harness.halts);
    emptied.harness.halts.clear();
    commit("after", grown[1], grown[2]);
    assertEquals(List.of("before", "after"), grown[1].harness.machine.texts());
  }

  @Test
  void anEmptiedFounderThatListsOnlyItselfRejoinsAnUnchangedCluster() throws Exception {
    Node a = new Node("a", THREE);
    Node b = new Node("b", THREE);
    Node c = new Node("c", THREE);
    commit("before", a, b, c);
    a.stop();
    Node emptied = new Node("a", founders("a"));
    awaitVoters(emptied, b, c);
    assertEquals(List.of("before"), emptied.harness.machine.texts());
  }

  @Test
  void aRestoredSingleNodeIgnoresMembersOfTheClusterItReplaces() throws Exception {
    Node[] grown = growFromOneNode();
    Node restored = new Node("a", founders("a"));
    restored.harness.guarded().adoptTerm(Lineage.firstTerm(1));
    commit("restored", restored);
    run(10_000, restored, grown[1], grown[2]);
    assertEquals(List.of(), restored.harness.halts);
    assertTrue(restored.status().leader());
  }

  @Test
  void generationsFromAnOlderTermDoNotDeposeTheLeader() throws Exception {
    Node a = new Node("a", THREE);
    Node c = new Node("c", THREE);
    awaitVoters(a, new Node("b", THREE), c);
    byte[] foreign = new Announcement(THREE, THREE, Map.of("a", 1L << 40)).encode();
    for (long term : List.of(0L, a.status().term())) {
      assertTrue(a.status().leader());
      a.harness.receive(
          c.harness.getAddress(),
          new BytesMessage(null, foreign)
              .putHeader(RAFT.RAFT_ID, new RaftSignal(RaftSignal.SignalType.PING, term)));
    }
    assertFalse(a.status().leader(), "the same report from the current term does");
    assertTrue(a.restart().status().abstaining());
  }

  /** Returns the members a, b and c, of which a is stopped. */
  private Node[] growFromOneNode() throws Exception {
    Node a = new Node("a", founders("a"));
    commit("before", a);
    Node[] all = {a, new Node("b", Configuration.NONE), new Node("c", Configuration.NONE)};
    for (var type :
        List.of(MembershipChange.ChangeType.ADD_LEARNER, MembershipChange.ChangeType.PROMOTE)) {
      for (String name : List.of("b", "c")) {
        var change = a.harness.guarded().change(new MembershipChange(type, name, name + ":1"));
        runUntil(change::isDone, all);
        change.join();
        run(2_000, all);
      }
    }
    a.stop();
    return all;
  }

  /** Returns the message as a version without generations would send it. */
  private static Message withoutGenerations(Message message) {
    if (!(message instanceof BytesMessage) || is(RaftSignal.SignalType.SNAPSHOT_CHUNK, message)) {
      return message;
    }
    String[] lines = new String(message.getArray(), UTF_8).split("\n", -1);
    Message older =
        is(RaftSignal.SignalType.PING, message)
            ? new BytesMessage(null, (lines[0] + "\n" + lines[1]).getBytes(UTF_8))
            : new EmptyMessage();
    return older.putHeader(RAFT.RAFT_ID, message.getHeader(RAFT.RAFT_ID));
  }

  private static boolean is(RaftSignal.SignalType type, Message message) {
    return message.getHeader(RAFT.RAFT_ID) instanceof RaftSignal signal && signal.type == type;
  }

  private static Configuration founders(String... names) {
    return Configuration.initial(List.of(names), name -> name + ":1");
  }

  private void awaitVoters(Node... group) {
    runUntil(() -> Arrays.stream(group).noneMatch(node -> node.status().abstaining()), group);
  }

  private void commit(String text, Node... group) {
    run(3_000, group);
    runUntil(
        () ->
            Arrays.stream(group)
                .anyMatch(
                    node ->
                        node.harness.guarded().propose(text.getBytes(UTF_8), node.status().term())),
        group);
    runUntil(
        () -> Arrays.stream(group).allMatch(node -> node.harness.machine.texts().contains(text)),
        group);
  }

  private void runUntil(BooleanSupplier condition, Node... group) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertTrue(i < 1_000, () -> Arrays.stream(group).map(Node::status).toList().toString());
      run(50, group);
    }
  }

  /** Schedules only these processes. Their messages to any other are lost. */
  private void run(long millis, Node... group) {
    for (long elapsed = 0; elapsed < millis; elapsed += 50) {
      for (Node node : group) {
        node.nanos += TimeUnit.MILLISECONDS.toNanos(50);
        node.harness.guarded().post(() -> {});
      }
      deliver(group);
    }
  }

  private void deliver(Node... group) {
    while (Arrays.stream(group).anyMatch(node -> !node.harness.sent.isEmpty())) {
      for (Node sender : group) {
        List<Message> sent = List.copyOf(sender.harness.sent);
        sender.harness.sent.clear();
        for (Message message : sent) {
          if (delays.test(message)) {
            delayed.add(message);
          } else {
            Arrays.stream(group)
                .filter(node -> node.harness.getAddress().equals(message.dest()))
                .forEach(node -> node.harness.receive(message.src(), wire.apply(message)));
          }
        }
      }
    }
  }

  /** One process of a member. */
  private final class Node {
    final Path disk;
    final RaftHarness harness;
    Configuration stored;
    long nanos;

    /** Starts on an empty disk. */
    Node(String name, Configuration members) throws Exception {
      this(name, members, directory.resolve(name + started));
    }

    private Node(String name, Configuration members, Path disk) throws Exception {
      this.disk = disk;
      stored = members;
      Abstention abstention = Abstention.load(disk, disk.resolve("log"));
      harness =
          RaftHarness.guarded(
              RaftHarness.log(disk.resolve("log")),
              abstention,
              RaftHarness.address(name, ++started),
              name,
              members,
              next -> stored = next,
              () -> nanos,
              (leader, term) -> {});
      harness.discovered =
          () ->
              nodes.stream()
                  .collect(Collectors.toMap(node -> node.harness.getAddress(), node -> ""));
      harness.view(1, harness.getAddress());
      nodes.add(this);
    }

    RaftStatus status() {
      return harness.guarded().status();
    }

    Node restart() throws Exception {
      stop();
      return new Node(harness.raft.raftId(), stored, disk);
    }

    void stop() {
      nodes.remove(this);
      harness.close();
      assertEquals(List.of(), harness.halts, harness.causes::toString);
    }
  }
}
