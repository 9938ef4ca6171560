package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.put;
import static dev.muster.store.core.Edits.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.simulation.Invariants;
import dev.muster.store.core.Proposer.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that each proposer's entries are applied once and in order. */
class ApplyTest {
  private State state = State.EMPTY;

  private ApplyResult apply(String proposer, long incarnation, long sequence, Command... commands) {
    return apply(state.applied() + 1, 1_000, proposer, incarnation, sequence, commands);
  }

  private ApplyResult apply(
      long position,
      long timeMillis,
      String proposer,
      long incarnation,
      long sequence,
      Command... commands) {
    ApplyResult result =
        state.apply(
            position, new Entry(timeMillis, proposer, incarnation, sequence, List.of(commands)));
    Invariants.checkTransition(state, result);
    state = result.state();
    return result;
  }

  @Test
  void evictsOldestProposerAtLimit() {
    for (int i = 0; i < Limits.PROPOSERS_MAX; i++) {
      apply("node" + (i * 7 % Limits.PROPOSERS_MAX), 1_000 - i, 1);
    }
    assertEquals(Limits.PROPOSERS_MAX, state.proposers().size());
    String first = "node" + ((Limits.PROPOSERS_MAX - 1) * 7 % Limits.PROPOSERS_MAX);
    // The lowest incarnation is evicted, unless it is the current proposer. An entry that is not
    // applied evicts no proposer.
    assertEquals(Verdict.OUT_OF_ORDER, apply("another", 1, 2).verdict());
    assertNotNull(state.proposers().get(first));
    apply("another", 1, 1);
    assertEquals(Limits.PROPOSERS_MAX, state.proposers().size());
    assertNull(state.proposers().get(first));
    assertNotNull(state.proposers().get("another"));
    assertEquals(Verdict.OUT_OF_ORDER, apply(first, 937, 2).verdict());
    assertEquals(Verdict.APPLIED, apply(first, 938, 1).verdict());
    assertNull(state.proposers().get("another"));
  }

  private static Command transact(Change... changes) {
    return new Command.Transact(List.of(), List.of(changes));
  }

  /** Applies a series of entries from one proposer, and checks each verdict. */
  @Test
  void deduplicatesByIncarnationAndSequence() {
    Object[][] entries = {
      // incarnation, sequence, verdict
      {5, 2, Verdict.OUT_OF_ORDER}, // the first sequence number must be 1
      {5, 1, Verdict.APPLIED},
      {5, 1, Verdict.REPEATED},
      {5, 3, Verdict.OUT_OF_ORDER},
      {5, 2, Verdict.APPLIED},
      {5, 3, Verdict.APPLIED},
      {5, 2, Verdict.REPEATED},
      {5, 1, Verdict.REPEATED},
      {4, 1, Verdict.STALE},
      {4, 4, Verdict.STALE},
      {7, 4, Verdict.OUT_OF_ORDER}, // a new incarnation starts at 1 again
      {5, 4, Verdict.APPLIED}, // so the old one is still current
      {7, 1, Verdict.APPLIED},
      {5, 5, Verdict.STALE},
      {7, 2, Verdict.APPLIED},
    };
    for (int i = 0; i < entries.length; i++) {
      int incarnation = (int) entries[i][0];
      int sequence = (int) entries[i][1];
      State before = state;
      ApplyResult result = apply("n", incarnation, sequence, transact(createNode("/" + i)));
      assertEquals(entries[i][2], result.verdict(), "entry " + i);
      boolean applied = result.verdict() == Verdict.APPLIED;
      assertEquals(applied, state.tree().find(Path.of("/" + i)) != null);
      if (!applied) {
        assertSame(before.tree(), state.tree());
        assertSame(before.proposers(), state.proposers());
        assertEquals(before.revision(), state.revision());
        assertEquals(before.applied() + 1, state.applied());
      }
    }
  }

  @Test
  void tracksProposersIndependently() {
    assertEquals(Verdict.APPLIED, apply("a", 5, 1).verdict());
    assertEquals(Verdict.APPLIED, apply("b", 1, 1).verdict());
    assertEquals(Verdict.APPLIED, apply("a", 5, 2).verdict());
    assertEquals(Verdict.APPLIED, apply("b", 1, 2).verdict());
  }

  @Test
  void commandsOfAnEntryAreIndependentOfEachOther() {
    ApplyResult result =
        apply(
            "n",
            1,
            1,
            transact(createNode("/a")),
            transact(createNode("/b"), createNode("/a")),
            transact(setData("/a", "x")),
            transact());
    assertEquals(new Reply.Done(1, results("/a", 1, result)), result.replies().get(0));
    assertInstanceOf(Reply.Rejected.class, result.replies().get(1));
    assertEquals(2, ((Reply.Done) result.replies().get(2)).revision());
    assertEquals(
        new Reply.Done(2, List.of()),
        result.replies().get(3),
        "a command sees the earlier commands");
    assertNull(state.tree().find(Path.of("/b")));
    assertEquals(
        List.of(1L, 2L),
        result.events().stream().map(Event::revision).toList(),
        "one revision per command");
  }

  private static List<Reply.ChangeResult> results(String path, long revision, ApplyResult result) {
    Stat stat = Stat.created(revision, result.state().timeMillis(), NodeLifetime.persistent());
    return List.of(new Reply.ChangeResult(Path.of(path), stat, null));
  }

  @Test
  void aBarrierIsAppliedAndChangesNothing() {
    apply("n", 1, 1, transact(createNode("/a")));
    State before = state;
    ApplyResult result = apply("n", 1, 2);
    assertEquals(Verdict.APPLIED, result.verdict());
    assertEquals(List.of(), result.replies());
    assertSame(before.tree(), state.tree());
    assertEquals(before.revision(), state.revision());
    assertEquals(2, state.proposers().get("n").sequence());
  }

  @Test
  void retainsRepliesForEntriesInFlight() {
    List<Reply> first = apply("n", 1, 1, transact(createNode("/a"))).replies();
    List<Reply> second = apply("n", 1, 2, transact(createNode("/a"))).replies();
    Proposer proposer = state.proposers().get("n");
    assertEquals(first, proposer.repliesTo(1));
    assertEquals(second, proposer.repliesTo(2));
    assertNull(proposer.repliesTo(3));

    apply("n", 1, 1, transact(createNode("/a")));
    assertSame(proposer, state.proposers().get("n"), "a repeated entry keeps its replies");

    List<Reply> third = apply("n", 1, 3, transact(put("/a", "x"))).replies();
    proposer = state.proposers().get("n");
    assertEquals(Limits.ENTRIES_IN_FLIGHT_MAX, proposer.recentReplies().size());
    assertNull(proposer.repliesTo(1));
    assertEquals(second, proposer.repliesTo(2));
    assertEquals(third, proposer.repliesTo(3));
  }

  @Test
  void newIncarnationDropsOldReplies() {
    apply("n", 1, 1, transact(createNode("/a")));
    apply("n", 1, 2, transact(createNode("/b")));
    List<Reply> replies = apply("n", 2, 1, transact(createNode("/c"))).replies();
    Proposer proposer = state.proposers().get("n");
    assertEquals(replies, proposer.repliesTo(1));
    assertNull(proposer.repliesTo(2));
    assertEquals(2, proposer.incarnation());
  }

  @Test
  void timeNeverGoesBack() {
    apply(1, 5_000, "a", 1, 1, transact(createNode("/a")));
    apply(2, 3_000, "b", 1, 1, transact(createNode("/b")));
    assertEquals(5_000, state.timeMillis());
    assertEquals(5_000, find("/b").stat().createdMillis());
    apply(3, 6_000, "b", 1, 2);
    assertEquals(6_000, state.timeMillis());
    apply(4, 9_000, "b", 1, 2);
    assertEquals(6_000, state.timeMillis(), "a skipped entry does not advance the time");
  }

  private Node find(String path) {
    Node node = state.tree().find(Path.of(path));
    assertNotNull(node);
    return node;
  }

  @Test
  void positionsGrowWithGaps() {
    apply(3, 1_000, "n", 1, 1, transact(createNode("/a")));
    apply(17, 1_000, "n", 1, 2, transact(createNode("/b")));
    assertEquals(17, state.applied());
    assertEquals(2, state.revision());
    Entry entry = new Entry(1_000, "n", 1, 3, List.of());
    assertThrows(IllegalArgumentException.class, () -> state.apply(17, entry));
    assertThrows(IllegalArgumentException.class, () -> state.apply(3, entry));
  }
}
