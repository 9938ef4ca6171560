package dev.muster.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.muster.simulation.Invariants;
import java.util.List;

/** Applies commands to a state, one per entry, and checks the {@link Invariants} after each. */
final class StateFixture {
  private State state;
  private ApplyResult last;
  private long clockMillis = 1_000;
  private final long incarnation;
  private long sequence;

  StateFixture() {
    this(State.EMPTY);
  }

  /** Starts from a state that would take long to reach, such as a counter about to wrap. */
  StateFixture(State state) {
    Proposer known = state.proposers().get("test");
    this.incarnation = known == null ? 1 : known.incarnation() + 1;
    this.state = state;
    this.last = new ApplyResult(state, Proposer.Verdict.APPLIED, List.of(), List.of(), List.of());
  }

  /** Sets the proposer's clock for later commands. */
  StateFixture at(long millis) {
    clockMillis = millis;
    return this;
  }

  ApplyResult apply(Command... commands) {
    Entry entry = new Entry(clockMillis, "test", incarnation, ++sequence, List.of(commands));
    ApplyResult result = state.apply(state.applied() + 1, entry);
    assertEquals(Proposer.Verdict.APPLIED, result.verdict());
    Invariants.checkTransition(state, result);
    state = result.state();
    last = result;
    return result;
  }

  Reply run(Command command) {
    return apply(command).replies().get(0);
  }

  /** Applies the changes in one transaction, and asserts that it succeeds. */
  Reply.Done commit(Change... changes) {
    return commit(new Command.Transact(List.of(), List.of(changes)));
  }

  Reply.Done commit(Command command) {
    return assertInstanceOf(Reply.Done.class, run(command));
  }

  /**
   * Applies the changes in one transaction, and asserts that it is rejected and changes nothing.
   */
  Reply.Rejected assertRejected(RejectionReason reason, Change... changes) {
    return assertRejected(reason, new Command.Transact(List.of(), List.of(changes)));
  }

  Reply.Rejected assertRejected(RejectionReason reason, Command command) {
    State before = state;
    Reply.Rejected rejected = assertInstanceOf(Reply.Rejected.class, run(command));
    assertEquals(reason, rejected.reason(), rejected.detail());
    assertSameContent(before);
    assertEquals(List.of(), last.events());
    return rejected;
  }

  void assertSameContent(State before) {
    assertEquals(before.revision(), state.revision());
    assertSame(before.tree(), state.tree());
    assertSame(before.sessions(), state.sessions());
    assertSame(before.settings(), state.settings());
  }

  StateFixture openSessions(long... sessions) {
    for (long session : sessions) {
      commit(new Command.OpenSession(session, 10_000, "owner", Bytes.utf8("secret")));
    }
    return this;
  }

  StateFixture closeSessions(Long... sessions) {
    commit(new Command.CloseSessions(List.of(), List.of(sessions)));
    return this;
  }

  State state() {
    return state;
  }

  ApplyResult last() {
    return last;
  }

  long revision() {
    return state.revision();
  }

  boolean has(String path) {
    return state.tree().find(Path.of(path)) != null;
  }

  Node node(String path) {
    Node node = state.tree().find(Path.of(path));
    if (node == null) {
      throw new AssertionError(path + " does not exist");
    }
    return node;
  }

  Stat stat(String path) {
    return node(path).stat();
  }

  Session session(long id) {
    Session session = state.sessions().get(id);
    if (session == null) {
      throw new AssertionError("session " + id + " does not exist");
    }
    return session;
  }

  /** Returns the last entry's events, formatted like {@code "3 CREATED /a"}. */
  List<String> events() {
    return last.events().stream()
        .map(event -> event.revision() + " " + event.type() + " " + event.path())
        .toList();
  }

  /** Returns all paths, parents before children. */
  List<String> paths() {
    return Invariants.paths(state.tree()).stream().map(Path::toString).toList();
  }
}
