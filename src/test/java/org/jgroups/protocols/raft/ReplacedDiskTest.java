package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MembershipChange;
import dev.muster.store.raft.spi.Halt;
import java.util.List;
import java.util.Map;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.junit.jupiter.api.Test;

/** Tests members that start on an empty disk. */
class ReplacedDiskTest extends ScriptedCluster {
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
    assertEquals(List.of(Halt.Reason.WRONG_CLUSTER), emptied.harness.halts);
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
    byte[] foreign =
        new Announcement(THREE, THREE, Map.of("a", 1L << 40), c.harness.guarded().identity.own())
            .encode();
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

  private static boolean is(RaftSignal.SignalType type, Message message) {
    return message.getHeader(RAFT.RAFT_ID) instanceof RaftSignal signal && signal.type == type;
  }
}
