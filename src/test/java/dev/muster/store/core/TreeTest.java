package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.deleteSubtree;
import static dev.muster.store.core.Edits.ensure;
import static dev.muster.store.core.Edits.path;
import static dev.muster.store.core.Edits.put;
import static dev.muster.store.core.Edits.sequential;
import static dev.muster.store.core.Edits.setData;
import static dev.muster.store.core.Edits.ttl;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Tests node lifetimes, deletions, events and the data budget. */
class TreeTest {

  @Test
  void putCreatesOrUpdates() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/a", ttl(5_000)));
    fixture.commit(put("/a", "x", Map.of("k", "v")), put("/b", "y"));
    assertEquals(ttl(5_000), fixture.stat("/a").lifetime(), "a node's lifetime never changes");
    assertEquals(NodeLifetime.persistent(), fixture.stat("/b").lifetime());
    assertEquals(List.of("2 DATA_CHANGED /a", "2 CREATED /b"), fixture.events());
  }

  @Test
  void ensureCreatesOnlyMissingNodes() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/a", "kept"));
    Reply.Done done = fixture.commit(ensure("/a/b/c", NodeLifetime.container()));
    assertEquals(List.of("2 CREATED /a/b", "2 CREATED /a/b/c"), fixture.events());
    assertEquals(1, done.results().size(), "one result per change");
    assertEquals(path("/a/b/c"), done.results().get(0).path());
    assertSame(fixture.stat("/a/b/c"), done.results().get(0).stat());
    assertEquals(NodeLifetime.persistent(), fixture.stat("/a").lifetime());
    assertEquals(NodeLifetime.container(), fixture.stat("/a/b").lifetime());
    assertEquals(Bytes.utf8("kept"), fixture.node("/a").data());
  }

  @Test
  void indexesExpirableNodesUntilDeleted() {
    StateFixture fixture = new StateFixture();
    fixture.commit(
        createNode("/c", NodeLifetime.container()),
        createNode("/c/t", ttl(5_000)),
        createNode("/p"));
    fixture.commit(sequential("/c/s", ttl(5_000)), ensure("/p/q", NodeLifetime.container()));
    Set<Path> all = Set.of(path("/c"), path("/c/t"), path("/c/s0000000001"), path("/p/q"));
    assertEquals(all, fixture.state().tree().expirable());
    fixture.commit(setData("/c/t", "still"));
    assertEquals(all, fixture.state().tree().expirable());
    fixture.commit(delete("/p/q"));
    assertEquals(3, fixture.state().tree().expirable().size());
    fixture.commit(deleteSubtree("/c"));
    assertEquals(Set.of(), fixture.state().tree().expirable());
  }

  @Test
  void persistentReplacementIsNotExpirable() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/a", ttl(5_000)));
    fixture.commit(delete("/a"), createNode("/a"));
    assertEquals(Set.of(), fixture.state().tree().expirable());
  }

  @Test
  void aSubtreeIsDeletedChildrenFirst() {
    StateFixture fixture = new StateFixture();
    fixture.commit(ensure("/a/b/c"), createNode("/a/b/d"), createNode("/a/e"), createNode("/f"));
    Reply.Done done = fixture.commit(deleteSubtree("/a"));
    assertEquals(
        List.of(
            "2 DELETED /a/b/c",
            "2 DELETED /a/b/d",
            "2 DELETED /a/b",
            "2 DELETED /a/e",
            "2 DELETED /a"),
        fixture.events());
    assertNull(done.results().get(0).stat());
    assertEquals(List.of("/", "/f"), fixture.paths());
  }

  @Test
  void anEventShowsTheNodeAsItWasAtThatMoment() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "1"), put("/a", "2"), delete("/a"));
    assertEquals(List.of("1 CREATED /a", "1 DATA_CHANGED /a", "1 DELETED /a"), fixture.events());
    assertEquals(
        List.of("1", "2", "2"),
        fixture.last().events().stream().map(event -> event.node().data().utf8()).toList());
  }

  @Test
  void attributeChangeHasItsOwnEventType() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "1"));
    fixture.commit(Edits.setAttributes("/a", Map.of("k", "v")));
    assertEquals(List.of("2 ATTRIBUTES_CHANGED /a"), fixture.events());
  }

  @Test
  void rejectsDeletingOversizedSubtree() {
    StateFixture fixture =
        new StateFixture(stateWithChildren("/big", Limits.SUBTREE_DELETE_NODES_MAX));
    Reply.Rejected rejected =
        fixture.assertRejected(RejectionReason.SUBTREE_TOO_LARGE, deleteSubtree("/big"));
    assertEquals(Limits.SUBTREE_DELETE_NODES_MAX + 1L, rejected.actual());
    fixture.commit(delete("/big/0"));
    fixture.commit(deleteSubtree("/big"));
    assertEquals(Limits.SUBTREE_DELETE_NODES_MAX, fixture.last().events().size());
  }

  @Test
  void aSequenceSkipsOnlyForwardAndNeedsItsFeature() {
    Path parent = Path.of("/big");
    State state = stateWithChildren("/big", 3);
    new StateFixture(state)
        .assertRejected(RejectionReason.NOT_PERMITTED, new Change.SkipSequence(parent, 9));
    Draft draft = new Draft(state);
    draft.enable(Feature.FULL_HISTORY);
    assertNull(new Change.SkipSequence(parent, 9).applyTo(draft));
    assertNull(new Change.SkipSequence(parent, 5).applyTo(draft));
    assertEquals(9, draft.find(parent).stat().childrenCreated());
  }

  @Test
  void dropNeedsItsFeature() {
    StateFixture fixture = new StateFixture(stateWithChildren("/big", 1));
    fixture.assertRejected(RejectionReason.NOT_PERMITTED, new Change.Drop(Path.of("/big")));
  }

  @Test
  void dropWithoutEventsLeavesNoPathInSessionsOrIndexes() {
    Draft draft = new Draft(stateWithChildren("/services", Limits.DROP_EVENTS_MAX));
    draft.enable(Feature.SAFE_DEFAULTS);
    draft.openSession(new Command.OpenSession(7, 30_000, "", Bytes.EMPTY));
    Path service = Path.of("/services/0/cart");
    assertNull(new Change.Ensure(service, NodeLifetime.container()).applyTo(draft));
    var lifetime = new NodeLifetime.Ephemeral(7);
    assertNull(
        new Change.Create(service.child("host:1"), Bytes.EMPTY, TreePMap.empty(), lifetime, false)
            .applyTo(draft));
    assertEquals(1, draft.tree().instances().paths().size());
    Command drop = new Command.Transact(List.of(), List.of(new Change.Drop(Path.of("/services"))));

    ApplyResult result = draft.toState().apply(1, new Entry(1, "n1", 1, 1, List.of(drop)));

    State after = result.state();
    assertTrue(result.omitsEvents());
    assertEquals(1, result.events().size());
    assertEquals(State.EMPTY.tree().root().subtreeBytes(), after.tree().root().subtreeBytes());
    assertTrue(after.tree().expirable().isEmpty());
    assertTrue(after.tree().instances().paths().isEmpty());
    assertTrue(Objects.requireNonNull(after.sessions().get(7L)).ephemerals().isEmpty());
  }

  @Test
  void deleteLimitAppliesToWholeTransaction() {
    StateFixture fixture =
        new StateFixture(stateWithChildren("/big", Limits.SUBTREE_DELETE_NODES_MAX - 1));
    fixture.commit(ensure("/small/child"));
    Reply.Rejected rejected =
        fixture.assertRejected(
            RejectionReason.SUBTREE_TOO_LARGE, deleteSubtree("/small"), deleteSubtree("/big"));
    assertEquals(1, rejected.index());
    fixture.commit(deleteSubtree("/small"));
    fixture.commit(deleteSubtree("/big"));
  }

  @Test
  void rejectsGrowthBeyondBudgetButAllowsShrinking() {
    StateFixture fixture = new StateFixture();
    String half = "x".repeat(1 << 19);
    fixture.commit(put("/a", half), put("/b", half));
    long treeBytes = fixture.node("/").subtreeBytes();
    fixture.commit(new Command.SetDataBudget(treeBytes));
    Reply.Rejected rejected = fixture.assertRejected(RejectionReason.DATA_BUDGET, createNode("/c"));
    assertEquals(treeBytes + Limits.NODE_OVERHEAD_BYTES + 1, rejected.actual());
    fixture.assertRejected(RejectionReason.DATA_BUDGET, setData("/a", half + "y"));
    fixture.assertRejected(
        RejectionReason.DATA_BUDGET, Edits.setAttributes("/a", Map.of("k", "v")));
    fixture.assertRejected(RejectionReason.DATA_BUDGET, ensure("/c/d"));
    fixture.commit(put("/a", half.replace('x', 'y')));

    fixture.commit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN));
    fixture.commit(put("/a", "small"));
    fixture.assertRejected(RejectionReason.DATA_BUDGET, put("/a", half));
    fixture.commit(new Command.SetDataBudget(1));
    fixture.commit(put("/a", "less"), delete("/b"));
    fixture.assertRejected(RejectionReason.DATA_BUDGET, createNode("/c"));
    fixture.commit(delete("/a"));
    fixture.commit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT));
    fixture.commit(createNode("/c"));
  }

  @Test
  void laterChangeCanUseFreedSpace() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "1234"));
    fixture.commit(new Command.SetDataBudget(fixture.node("/").subtreeBytes()));
    fixture.commit(delete("/a"), put("/b", "1234"));
    fixture.assertRejected(RejectionReason.DATA_BUDGET, put("/c", ""), delete("/b"));
  }

  @Test
  void withTheReserveOnlyNetGrowthCounts() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "1234"), put("/b", ""));
    fixture.commit(new Command.SetDataBudget(1));
    fixture.assertRejected(RejectionReason.DATA_BUDGET, put("/c", "1234"), delete("/a"));
    fixture.commit(new Command.EnableFeature(Feature.BUDGET_RESERVE));
    fixture.commit(put("/c", "1234"), delete("/a"));
    Reply.Rejected rejected =
        fixture.assertRejected(
            RejectionReason.DATA_BUDGET, delete("/b"), put("/d", ""), put("/e", ""), put("/f", ""));
    assertEquals(2, rejected.index());
  }

  @Test
  void aFullClusterOfTheFirstReleaseCanBeRestored() {
    StateFixture fixture = new StateFixture();
    fixture.commit(new Command.SetDataBudget(1));
    State restored = fixture.state().restoredAt(1_000, 1_000, put("/a", "paused"));
    assertEquals("paused", restored.tree().find(Path.of("/a")).data().utf8());
    assertEquals(1, restored.settings().dataBudgetBytes());
  }

  @Test
  void reserveRequiresFeatureAndEnforcesLimit() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", ""));
    long size = fixture.node("/").subtreeBytes();
    fixture.commit(new Command.SetDataBudget(size));
    Command.Transact grow = new Command.Transact(List.of(), List.of(setData("/a", "12")));
    assertEquals(
        "the tree would weigh 515 bytes; the cluster's data budget is 513 bytes:"
            + " delete something or raise the budget",
        fixture
            .assertRejected(RejectionReason.DATA_BUDGET, new Command.UseReserve(grow, size + 2))
            .detail());
    fixture.commit(new Command.EnableFeature(Feature.BUDGET_RESERVE));
    fixture.assertRejected(RejectionReason.DATA_BUDGET, grow);
    fixture.assertRejected(RejectionReason.DATA_BUDGET, new Command.UseReserve(grow, size + 1));
    fixture.commit(new Command.UseReserve(grow, size + 2));
  }

  @Test
  void unchangedSettingsCreateNoRevision() {
    StateFixture fixture = new StateFixture();
    Reply.Done first = fixture.commit(new Command.EnableFeature(Feature.BASELINE));
    assertEquals(1, first.revision());
    assertEquals(true, fixture.state().settings().has(Feature.BASELINE));
    State before = fixture.state();
    fixture.commit(new Command.EnableFeature(Feature.BASELINE));
    fixture.commit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT));
    fixture.assertSameContent(before);
    assertEquals(2, fixture.commit(new Command.SetDataBudget(5 << 20)).revision());
    assertEquals(true, fixture.state().settings().has(Feature.BASELINE));
  }

  @Test
  void supportsStoredNamesThatAreNowInvalid() {
    Path strange = Path.trusted("/a/" + "\u0007".repeat(Limits.PATH_BYTES_MAX));
    Path below = Path.trusted(strange + "/..");
    Path odd = Path.trusted("/a/\u0007");
    Draft draft = new Draft(State.EMPTY);
    assertNull(createNode("/a").applyTo(draft));
    for (Path path : List.of(strange, below, odd)) {
      boolean sequential = path.equals(odd);
      assertNull(
          new Change.Create(
                  path, Bytes.EMPTY, TreePMap.empty(), NodeLifetime.persistent(), sequential)
              .applyTo(draft));
    }
    Draft deleting = new Draft(draft.toState());
    assertNull(deleteSubtree("/a").applyTo(deleting));
    assertEquals(
        List.of("..", strange.name(), "\u00070000000001", "a"),
        deleting.events().stream().map(event -> event.path().name()).toList());
  }

  /** Returns a state with one node that has the given number of children. */
  private static State stateWithChildren(String parent, int children) {
    Draft draft = new Draft(State.EMPTY);
    assertNull(createNode(parent).applyTo(draft));
    for (int i = 0; i < children; i++) {
      assertNull(createNode(parent + "/" + i).applyTo(draft));
    }
    return draft.toState();
  }
}
