package org.jgroups.protocols.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.raft.spi.RaftStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that start on the disk of another cluster, and those that have no identity yet. */
class IdentityCheckTest extends ScriptedCluster {
  private static final String OURS = "cluster-ours";
  private static final String THEIRS = "cluster-theirs";

  @ParameterizedTest
  @CsvSource({"0, cluster-theirs", "2, cluster-theirs", "0, unknown", "2, unknown"})
  void aStrangerStopsAndChangesNothing(int position, String theirs) throws Exception {
    Node leftover = leftovers(theirs)[position];
    Node[] all = found(OURS, THREE);
    all[position].stop();
    Node[] intact = Arrays.stream(all).filter(node -> node != all[position]).toArray(Node[]::new);
    commit("before", intact);
    run(100, intact);
    List<RaftStatus> before = Arrays.stream(intact).map(Node::status).toList();

    Node stranger = leftover.start();
    RaftStatus own = stranger.status();
    all[position] = stranger;
    runUntil(() -> !stranger.harness.halts.isEmpty(), all);

    assertEquals(before, Arrays.stream(intact).map(Node::status).toList());
    assertEquals(own, stranger.status());
    assertStoppedAsStranger(stranger, theirs);
    all[position] = new Node(own.raftId(), THREE);
    awaitVoters(all);
    assertEquals(List.of(OURS, "before"), all[position].harness.machine.texts());
  }

  @ParameterizedTest
  @ValueSource(strings = {THEIRS, "unknown"})
  void aStrangerAndOneMemberNeitherElectNorStopEachOther(String theirs) throws Exception {
    Node leftover = leftovers(theirs)[0];
    Node[] all = found(OURS, THREE);
    all[0].stop();
    Node member = all[1].restart();
    RaftStatus before = member.status();
    run(20_000, leftover.start(), member);
    assertEquals(before, member.status());
  }

  @Test
  void anEmptyMemberTakesNoSideUntilTheStrangerIsEmptied() throws Exception {
    Node leftover = leftovers(THEIRS)[2];
    Node[] all = found(OURS, THREE);
    all[0].stop();
    all[2].stop();
    Node empty = new Node("a", THREE);
    Node stranger = leftover.start();
    run(5_000, empty, stranger);
    run(10_000, empty, all[1], stranger);
    assertEquals(0, empty.status().term());

    stranger.stop();
    awaitVoters(empty, all[1], new Node("c", THREE));
    assertEquals(List.of(OURS), empty.harness.machine.texts());
  }

  @Test
  void aSingleNodeIgnoresOneStrangerThatClaimsItButStopsForAMajority() throws Exception {
    Node[] leftovers = leftovers(THEIRS);
    Node single = found(OURS, founders("a"))[0];
    Node b = leftovers[1].start();
    run(10_000, single, b);
    commit("later", single);
    runUntil(() -> !single.harness.halts.isEmpty(), single, b, leftovers[2].start());
    assertStoppedAsStranger(single, THEIRS);
  }

  @Test
  void anEmptiedFounderThatHearsOnlyOneMemberFoundsNoCluster() throws Exception {
    Node[] all = found(OURS, THREE);
    all[0].stop();
    Node emptied = new Node("a", founders("a"));
    run(20_000, emptied, all[1]);
    assertEquals(0, emptied.status().appendedIndex());
    awaitVoters(emptied, all[1], all[2]);
  }

  @Test
  void aMajorityOfASmallerClusterDoesNotStopTheLargerOne() throws Exception {
    Node[] leftovers = leftovers(THEIRS);
    Node[] all = found(OURS, FIVE);
    for (int i = 0; i < 2; i++) {
      all[i].stop();
      all[i] = leftovers[i].start();
    }
    run(10_000, all);
    assertStoppedAsStranger(all[0], THEIRS);
    assertStoppedAsStranger(all[1], THEIRS);
    commit("later", all[2], all[3], all[4]);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberThatMissedTheIdentityStillCompletesAMajority(boolean hasUncommittedEntry)
      throws Exception {
    Node a = new Node("a", THREE);
    Node b = new Node("b", THREE);
    Node c = new Node("c", THREE);
    awaitVoters(a, b, c);
    long committed = a.status().commitIndex();
    delays =
        message ->
            c.harness.getAddress().equals(message.dest())
                && message.getHeader(RAFT.RAFT_ID) instanceof AppendEntriesRequest request
                && (!hasUncommittedEntry || request.leader_commit > committed);
    assertTrue(a.harness.guarded().propose(OURS.getBytes(UTF_8), a.status().term()));
    deliver(a, b, c);
    assertEquals(committed + (hasUncommittedEntry ? 1 : 0), c.status().appendedIndex());

    Node behind = c.restart();
    assertEquals(Identity.UNKNOWN, behind.harness.guarded().identity.own());
    commit("later", b.restart(), behind);
    assertEquals(List.of(OURS, "later"), behind.harness.machine.texts());
  }

  /** The control: only the identities keep the other cluster's data out. */
  @Test
  void aProcessWhoseIdentityIsHiddenIsAdmitted() throws Exception {
    Node leftover = leftovers(THEIRS)[2];
    Node[] all = found(OURS, THREE);
    all[2].stop();
    Identity ours = all[0].harness.guarded().identity.own();
    Files.writeString(leftover.disk.resolve("identity"), ours.encode());
    runUntil(
        () -> all[1].harness.machine.texts().contains(THEIRS), all[0], all[1], leftover.start());
  }

  @Test
  void theFileHasAPermanentFormatAndIsRebuiltFromTheState() throws Exception {
    Node single = found(OURS, founders("a"))[0];
    Path file = single.disk.resolve("identity");
    assertEquals("cluster-ours 2 1\n", Files.readString(file));
    Files.delete(file);
    single.restart();
    assertEquals("cluster-ours 2 1\n", Files.readString(file));
  }

  private static void assertStoppedAsStranger(Node node, String otherIdentity) {
    assertEquals(List.of(Halt.Reason.WRONG_CLUSTER), node.harness.halts);
    String message = node.harness.causes.get(0).getMessage();
    assertTrue(message.contains(OURS) && message.contains(otherIdentity), message);
    node.harness.halts.clear();
    node.stop();
  }

  private Node[] found(String firstEntry, Configuration members) throws Exception {
    Node[] all = new Node[members.voters().size()];
    for (int i = 0; i < all.length; i++) {
      all[i] = new Node(members.voters().get(i), members);
    }
    commit(firstEntry, all);
    return all;
  }

  /** Returns the stopped members of a cluster with a high term and compacted logs. */
  private Node[] leftovers(String firstEntry) throws Exception {
    Node[] all = found(firstEntry, THREE);
    all[0].harness.guarded().adoptTerm(50);
    for (int i = 0; i < 8; i++) {
      commit(i + "x".repeat(3_000), all);
    }
    for (Node node : all) {
      node.harness.guarded().requestSnapshot();
      node.stop();
    }
    return all;
  }
}
