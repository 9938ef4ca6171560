package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.deleteSubtree;
import static dev.muster.store.core.Edits.ensure;
import static dev.muster.store.core.Edits.ephemeral;
import static dev.muster.store.core.Edits.increment;
import static dev.muster.store.core.Edits.path;
import static dev.muster.store.core.Edits.put;
import static dev.muster.store.core.Edits.sequential;
import static dev.muster.store.core.Edits.setAttributes;
import static dev.muster.store.core.Edits.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks which commands are rejected, and that a rejection changes nothing. */
class RejectionReasonTest {

  /** Revision 1 opens session 7, revision 2 creates the tree, and revision 3 sets {@code /a/b}. */
  private static StateFixture sampleState() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.commit(createNode("/a"), createNode("/a/b"), ephemeral("/e", 7));
    fixture.commit(setData("/a/b", "x"));
    return fixture;
  }

  static Stream<Arguments> changes() {
    return Stream.of(
        // change, rejection reason, actual value, part of the message
        Arguments.of(createNode("/"), RejectionReason.ROOT, -1, "root"),
        Arguments.of(sequential("/"), RejectionReason.ROOT, -1, "root"),
        Arguments.of(createNode("/a"), RejectionReason.NODE_EXISTS, 2, "/a exists"),
        Arguments.of(createNode("/a/b"), RejectionReason.NODE_EXISTS, 3, "/a/b exists"),
        Arguments.of(ephemeral("/a", 7), RejectionReason.NODE_EXISTS, 2, "/a exists"),
        Arguments.of(createNode("/x/y"), RejectionReason.NO_PARENT, -1, "/x does not exist"),
        Arguments.of(sequential("/x/y"), RejectionReason.NO_PARENT, -1, "/x does not exist"),
        Arguments.of(put("/x/y", ""), RejectionReason.NO_PARENT, -1, "/x does not exist"),
        Arguments.of(createNode("/e/x"), RejectionReason.EPHEMERAL_PARENT, -1, "/e is ephemeral"),
        Arguments.of(put("/e/x", ""), RejectionReason.EPHEMERAL_PARENT, -1, "/e is ephemeral"),
        Arguments.of(ensure("/e/x"), RejectionReason.EPHEMERAL_PARENT, -1, "/e is ephemeral"),
        Arguments.of(ephemeral("/x", 8), RejectionReason.NO_SESSION, -1, "session 8"),
        Arguments.of(setData("/x", ""), RejectionReason.NO_NODE, -1, "/x does not exist"),
        Arguments.of(
            setAttributes("/x", Map.of()), RejectionReason.NO_NODE, -1, "/x does not exist"),
        Arguments.of(
            increment("/a/b", 1), RejectionReason.NOT_A_NUMBER, -1, "/a/b is no whole number"),
        Arguments.of(increment("/", 0), RejectionReason.NOT_A_NUMBER, -1, "/ is no whole number"),
        Arguments.of(increment("/x/y", 1), RejectionReason.NO_PARENT, -1, "/x does not exist"),
        Arguments.of(increment("/e/x", 1), RejectionReason.EPHEMERAL_PARENT, -1, "/e is ephemeral"),
        Arguments.of(delete("/x"), RejectionReason.NO_NODE, -1, "/x does not exist"),
        Arguments.of(delete("/x/y/z"), RejectionReason.NO_NODE, -1, "/x/y/z does not exist"),
        Arguments.of(deleteSubtree("/x"), RejectionReason.NO_NODE, -1, "/x does not exist"),
        Arguments.of(delete("/a"), RejectionReason.NOT_EMPTY, -1, "/a has 1 children"),
        Arguments.of(delete("/"), RejectionReason.ROOT, -1, "root"),
        Arguments.of(deleteSubtree("/"), RejectionReason.ROOT, -1, "root"));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("changes")
  void rejectsChange(Change change, RejectionReason reason, long actual, String detail) {
    StateFixture fixture = sampleState();
    Reply.Rejected rejected = fixture.assertRejected(reason, change);
    assertEquals(actual, rejected.actual());
    assertTrue(rejected.detail().contains(detail), rejected.detail());

    // The rejection also undoes the transaction's earlier changes.
    Reply.Rejected third =
        fixture.assertRejected(reason, put("/new", ""), setData("/a/b", "y"), change);
    assertEquals(2, third.index());
  }

  static Stream<Arguments> guards() {
    Path b = path("/a/b");
    Path x = path("/x");
    return Stream.of(
        // guard, rejection reason or null, actual value
        Arguments.of(new Guard.Exists(b), null, 0),
        Arguments.of(new Guard.Exists(Path.ROOT), null, 0),
        Arguments.of(new Guard.Exists(x), RejectionReason.NO_NODE, -1),
        Arguments.of(new Guard.Absent(x), null, 0),
        Arguments.of(new Guard.Absent(path("/x/y/z")), null, 0),
        Arguments.of(new Guard.Absent(b), RejectionReason.NODE_EXISTS, 3),
        Arguments.of(new Guard.Version(b, 1), null, 0),
        Arguments.of(new Guard.Version(b, 0), RejectionReason.VERSION_CONFLICT, 1),
        Arguments.of(new Guard.Version(b, 2), RejectionReason.VERSION_CONFLICT, 1),
        Arguments.of(new Guard.Version(x, 0), RejectionReason.NO_NODE, -1),
        Arguments.of(new Guard.AttributesVersion(b, 0), null, 0),
        Arguments.of(new Guard.AttributesVersion(b, 1), RejectionReason.VERSION_CONFLICT, 0),
        Arguments.of(new Guard.AttributesVersion(x, 0), RejectionReason.NO_NODE, -1),
        Arguments.of(new Guard.Modified(b, 3), null, 0),
        Arguments.of(new Guard.Modified(b, 2), RejectionReason.REVISION_CONFLICT, 3),
        Arguments.of(new Guard.Modified(b, 4), RejectionReason.REVISION_CONFLICT, 3),
        Arguments.of(new Guard.Modified(x, 0), RejectionReason.NO_NODE, -1),
        Arguments.of(new Guard.Created(b, 2), null, 0),
        Arguments.of(new Guard.Created(b, 3), RejectionReason.REVISION_CONFLICT, 2),
        Arguments.of(new Guard.Created(x, 2), RejectionReason.NO_NODE, -1),
        Arguments.of(new Guard.Unchanged(path("/a"), 3), null, 0),
        Arguments.of(new Guard.Unchanged(path("/a"), 9), null, 0),
        Arguments.of(new Guard.Unchanged(path("/a"), 2), RejectionReason.SUBTREE_CHANGED, 3),
        Arguments.of(new Guard.Unchanged(path("/e"), 2), null, 0),
        Arguments.of(new Guard.Unchanged(path("/a/b/none/at/all"), 3), null, 0),
        Arguments.of(
            new Guard.Unchanged(path("/a/b/none/at/all"), 2), RejectionReason.SUBTREE_CHANGED, 3),
        Arguments.of(new Guard.SessionAlive(7), null, 0),
        Arguments.of(new Guard.SessionAlive(8), RejectionReason.NO_SESSION, -1));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("guards")
  void checksGuard(Guard guard, RejectionReason reason, long actual) {
    StateFixture fixture = sampleState();
    Guard holds = new Guard.Exists(path("/a"));
    Command check = new Command.Transact(List.of(holds, guard), List.of());
    Command change = new Command.Transact(List.of(holds, guard), List.of(put("/new", "")));
    if (reason == null) {
      State before = fixture.state();
      assertEquals(new Reply.Done(before.revision(), List.of()), fixture.commit(check));
      fixture.assertSameContent(before);
      fixture.commit(change);
      assertTrue(fixture.has("/new"));
    } else {
      assertEquals(1, fixture.assertRejected(reason, check).index());
      Reply.Rejected rejected = fixture.assertRejected(reason, change);
      assertEquals(1, rejected.index());
      assertEquals(actual, rejected.actual());
    }
  }

  @Test
  void checksGuardsBeforeFirstChange() {
    StateFixture fixture = sampleState();
    List<Change> changes = List.of(setData("/a/b", "y"), createNode("/new"));
    fixture.commit(new Command.Transact(List.of(new Guard.Absent(path("/new"))), changes));
    assertEquals(2, fixture.stat("/a/b").version());
  }

  @Test
  void rejectionIndexCountsGuardsFirst() {
    StateFixture fixture = sampleState();
    List<Guard> guards = List.of(new Guard.Exists(path("/a")), new Guard.SessionAlive(7));
    List<Change> changes = List.of(createNode("/n"), createNode("/n"));
    Reply.Rejected rejected =
        fixture.assertRejected(RejectionReason.NODE_EXISTS, new Command.Transact(guards, changes));
    assertEquals(3, rejected.index());
  }

  @Test
  void createdGuardDetectsRecreatedNode() {
    StateFixture fixture = sampleState();
    Guard token = new Guard.Created(path("/a/b"), fixture.stat("/a/b").createdRevision());
    fixture.commit(delete("/a/b"), createNode("/a/b"));
    fixture.assertRejected(
        RejectionReason.REVISION_CONFLICT,
        new Command.Transact(List.of(token), List.of(setData("/a/b", ""))));
  }

  @Test
  void anUnchangedGuardSeesDeletions() {
    StateFixture fixture = sampleState();
    long read = fixture.revision();
    fixture.commit(deleteSubtree("/a/b"));
    fixture.assertRejected(
        RejectionReason.SUBTREE_CHANGED,
        new Command.Transact(List.of(new Guard.Unchanged(path("/a"), read)), List.of()));
    fixture.assertRejected(
        RejectionReason.SUBTREE_CHANGED,
        new Command.Transact(List.of(new Guard.Unchanged(path("/a/b"), read)), List.of()));
  }

  @Test
  void anEnsuredNodeCannotBeEphemeral() {
    assertThrows(IllegalArgumentException.class, () -> ensure("/a", new NodeLifetime.Ephemeral(7)));
  }

  /** The numbers are stored in snapshots and sent between nodes. */
  @Test
  void numbersArePermanent() {
    assertEquals(List.of(1, 2, 3, 4), numbers(Event.Type.values(), Event.Type::number));
    assertEquals(List.of(1, 2, 3, 4), numbers(Proposer.Verdict.values(), Proposer.Verdict::number));
    assertEquals(
        List.of(
            1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24,
            25, 26),
        numbers(Feature.values(), Feature::number));
    List<Integer> reasons = numbers(RejectionReason.values(), RejectionReason::number);
    Set<Integer> distinct = new HashSet<>(reasons);
    assertEquals(reasons.size(), distinct.size(), "two reasons share a number");
    assertEquals(1, RejectionReason.NODE_EXISTS.number());
    assertEquals(16, RejectionReason.PATH_TOO_LONG.number());
  }

  private static <T> List<Integer> numbers(T[] values, java.util.function.ToIntFunction<T> number) {
    return Arrays.stream(values).mapToInt(number).boxed().toList();
  }
}
