package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.deleteSubtree;
import static dev.muster.store.core.Edits.ensure;
import static dev.muster.store.core.Edits.ephemeral;
import static dev.muster.store.core.Edits.path;
import static dev.muster.store.core.Edits.sequential;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Tests sessions and their ephemeral nodes. */
class SessionTest {

  @Test
  void openingStoresSessionInNewRevision() {
    StateFixture fixture = new StateFixture().at(5_000);
    Command open = new Command.OpenSession(7, 10_000, "billing-1", Bytes.utf8("secret"));
    Reply.Done done = fixture.commit(open);
    assertEquals(1, done.revision());
    assertEquals(List.of(), done.results());
    assertEquals(List.of(), fixture.events());
    Session session =
        new Session(7, 10_000, "billing-1", Bytes.utf8("secret"), 5_000, 0, TreePSet.empty());
    assertEquals(session, fixture.session(7));
    assertFalse((open.toString() + session).contains("secret"), "secrets stay out of logs");
  }

  @Test
  void rejectsDuplicateId() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.assertRejected(
        RejectionReason.SESSION_EXISTS, new Command.OpenSession(7, 20_000, "other", Bytes.EMPTY));
    assertEquals("owner", fixture.session(7).owner());
    fixture.closeSessions(7L).openSessions(7);
  }

  @Test
  void tracksEphemeralNodes() {
    StateFixture fixture = new StateFixture().openSessions(7, 8);
    fixture.commit(ephemeral("/a", 7), ephemeral("/b", 8));
    fixture.commit(ephemeral("/c", 7));
    assertEquals(Set.of(path("/a"), path("/c")), fixture.session(7).ephemerals());
    assertEquals(new NodeLifetime.Ephemeral(7), fixture.stat("/a").lifetime());
  }

  @Test
  void aSequentialEphemeralIsOwnedByItsFullName() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.commit(sequential("/n-", new NodeLifetime.Ephemeral(7)));
    assertEquals(Set.of(path("/n-0000000000")), fixture.session(7).ephemerals());
    fixture.closeSessions(7L);
    assertEquals(List.of("/"), fixture.paths());
  }

  @Test
  void aDeletedNodeIsNoLongerOwned() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.commit(
        ephemeral("/a", 7), createNode("/d"), ephemeral("/d/b", 7), ephemeral("/d/c", 7));
    fixture.commit(delete("/a"));
    assertEquals(Set.of(path("/d/b"), path("/d/c")), fixture.session(7).ephemerals());
    fixture.commit(deleteSubtree("/d"));
    assertEquals(Set.of(), fixture.session(7).ephemerals());
  }

  @Test
  void recreatedNodeSurvivesFormerOwner() {
    StateFixture fixture = new StateFixture().openSessions(7, 8);
    fixture.commit(ephemeral("/a", 7), ephemeral("/b", 7));
    fixture.commit(delete("/a"), createNode("/a"), delete("/b"), ephemeral("/b", 8));
    fixture.closeSessions(7L);
    assertEquals(List.of("/", "/a", "/b"), fixture.paths());
    assertEquals(Set.of(path("/b")), fixture.session(8).ephemerals());
  }

  @Test
  void closingDeletesEphemeralsInOneRevision() {
    StateFixture fixture = new StateFixture().openSessions(7, 8, 9);
    fixture.commit(
        createNode("/d"), ephemeral("/d/z", 7), ephemeral("/d/a", 7), ephemeral("/d/m", 8));
    fixture.commit(ephemeral("/kept", 9));
    long revision = fixture.revision() + 1;
    fixture.closeSessions(8L, 7L);
    assertEquals(
        List.of(revision + " DELETED /d/m", revision + " DELETED /d/a", revision + " DELETED /d/z"),
        fixture.events(),
        "ordered by the command's session list, then by path");
    assertEquals(revision, fixture.revision());
    assertEquals(revision, fixture.stat("/d").childrenRevision());
    assertEquals(List.of("/", "/d", "/kept"), fixture.paths());
    assertEquals(Set.of(9L), fixture.state().sessions().keySet());
  }

  @Test
  void closingEmptySessionCreatesRevisionWithoutEvents() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.closeSessions(7L);
    assertEquals(2, fixture.revision());
    assertEquals(List.of(), fixture.events());
  }

  @Test
  void closingSkipsUnknownSessions() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.closeSessions(99L, 7L, 7L);
    assertEquals(Set.of(), fixture.state().sessions().keySet());
    State before = fixture.state();
    fixture.closeSessions(7L, 99L).closeSessions();
    fixture.assertSameContent(before);
  }

  @Test
  void failedGuardKeepsSessionsOpen() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.commit(createNode("/term"));
    Guard stale = new Guard.Version(path("/term"), 3);
    Guard holds = new Guard.Version(path("/term"), 0);
    Command close = new Command.CloseSessions(List.of(holds, stale), List.of(7L));
    assertEquals(1, fixture.assertRejected(RejectionReason.VERSION_CONFLICT, close).index());
    fixture.commit(new Command.CloseSessions(List.of(holds), List.of(7L)));
    assertEquals(Set.of(), fixture.state().sessions().keySet());
  }

  @Test
  void anEphemeralNodeNeedsItsSession() {
    StateFixture fixture = new StateFixture().openSessions(7).closeSessions(7L);
    fixture.assertRejected(RejectionReason.NO_SESSION, ephemeral("/a", 7));
    fixture.assertRejected(RejectionReason.NO_SESSION, ephemeral("/a", 8));
  }

  @Test
  void anEphemeralNodeHasNoChildren() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.commit(ephemeral("/a", 7));
    fixture.assertRejected(RejectionReason.EPHEMERAL_PARENT, createNode("/a/b"));
    fixture.assertRejected(RejectionReason.EPHEMERAL_PARENT, ephemeral("/a/b", 7));
    fixture.assertRejected(RejectionReason.EPHEMERAL_PARENT, sequential("/a/b"));
    fixture.assertRejected(RejectionReason.EPHEMERAL_PARENT, ensure("/a/b/c"));
    fixture.commit(ensure("/a"));
  }

  @Test
  void limitsEphemeralsPerSession() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.commit(createNode("/d"));
    List<Change> batch = new ArrayList<>();
    Draft draft = new Draft(fixture.state());
    for (int i = 0; i < Limits.SESSION_EPHEMERALS_MAX; i++) {
      assertEquals(null, ephemeral("/d/" + i, 7).applyTo(draft));
    }
    StateFixture full = new StateFixture(draft.toState());
    full.assertRejected(RejectionReason.TOO_MANY_EPHEMERALS, ephemeral("/one-more", 7));
    batch.add(delete("/d/0"));
    batch.add(ephemeral("/d/new", 7));
    full.commit(batch.toArray(Change[]::new));
    full.closeSessions(7L);
    assertEquals(List.of("/", "/d"), full.paths());
  }

  @Test
  void limitsSessionCount() {
    TreeMap<Long, Session> many = new TreeMap<>();
    for (long id = 1; id <= Limits.SESSIONS_MAX; id++) {
      many.put(id, new Session(id, 2_000, "", Bytes.EMPTY, 0, 0, TreePSet.empty()));
    }
    PSortedMap<Long, Session> sessions = TreePMap.from(many);
    State empty = State.EMPTY;
    State full = empty.withChanges(1, 0, empty.tree(), sessions, empty.settings());
    Draft draft = new Draft(full);
    Command oneMore = new Command.OpenSession(1L << 40, 2_000, "", Bytes.EMPTY);
    Reply reply = oneMore.applyTo(draft);
    assertTrue(
        reply instanceof Reply.Rejected rejected
            && rejected.reason() == RejectionReason.TOO_MANY_SESSIONS,
        reply::toString);
    assertSame(full, draft.toState());
  }
}
