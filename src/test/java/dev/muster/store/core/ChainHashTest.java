package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.put;
import static dev.muster.store.core.Edits.ttl;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that nodes that apply different entries get different hashes. */
class ChainHashTest {

  private static Entry entry(String proposer, long incarnation, long sequence, Command... command) {
    return new Entry(1_000, proposer, incarnation, sequence, List.of(command));
  }

  private static Entry entryOf(Command command) {
    return entry("n", 1, 1, command);
  }

  private static Entry entryOf(Change... changes) {
    return entryOf(new Command.Transact(List.of(), List.of(changes)));
  }

  private static Entry openSession(long id, long ttlMillis, String owner, String secret) {
    return entryOf(new Command.OpenSession(id, ttlMillis, owner, Bytes.utf8(secret)));
  }

  static Stream<Arguments> pairs() {
    return Stream.of(
        Arguments.of("a barrier's proposer", entry("a", 1, 1), entry("b", 1, 1)),
        Arguments.of("a barrier's incarnation", entry("a", 1, 1), entry("a", 2, 1)),
        Arguments.of("a barrier or a check", entry("n", 1, 1), entryOf()),
        Arguments.of("a verdict", entry("a", 1, 1), entry("a", 1, 2)),
        Arguments.of("a path", entryOf(createNode("/a")), entryOf(createNode("/b"))),
        Arguments.of("data", entryOf(put("/a", "x")), entryOf(put("/a", "y"))),
        Arguments.of(
            "attributes",
            entryOf(put("/a", "", Map.of("k", "v"))),
            entryOf(put("/a", "", Map.of("v", "k")))),
        Arguments.of(
            "a kind",
            entryOf(createNode("/a")),
            entryOf(createNode("/a", NodeLifetime.container()))),
        Arguments.of(
            "a ttl", entryOf(createNode("/a", ttl(1_000))), entryOf(createNode("/a", ttl(2_000)))),
        Arguments.of("applied or rejected", entryOf(createNode("/a")), entryOf(createNode("/a/b"))),
        Arguments.of("a session", openSession(7, 5_000, "a", "x"), openSession(8, 5_000, "a", "x")),
        Arguments.of(
            "a session's ttl", openSession(7, 5_000, "a", "x"), openSession(7, 6_000, "a", "x")),
        Arguments.of(
            "a session's owner", openSession(7, 5_000, "a", "x"), openSession(7, 5_000, "b", "x")),
        Arguments.of(
            "a session's secret", openSession(7, 5_000, "a", "x"), openSession(7, 5_000, "a", "y")),
        Arguments.of(
            "the budget",
            entryOf(new Command.SetDataBudget(5 << 20)),
            entryOf(new Command.SetDataBudget(6 << 20))),
        Arguments.of(
            "a feature",
            entryOf(new Command.EnableFeature(Feature.BASELINE)),
            openSession(7, 5_000, "", "")),
        Arguments.of(
            "the end of a session",
            entryOf(new Command.CloseSessions(List.of(), List.of(1L))),
            entryOf(new Command.CloseSessions(List.of(), List.of(2L)))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("pairs")
  void differentEntriesGiveDifferentHashes(String difference, Entry one, Entry other) {
    StateFixture fixture = new StateFixture().openSessions(1, 2);
    State before = fixture.state();
    long position = before.applied() + 1;
    long chain = before.apply(position, one).state().chain();
    assertNotEquals(chain, before.apply(position, other).state().chain(), difference);
    assertNotEquals(chain, before.apply(position + 1, one).state().chain(), "another position");
    assertNotEquals(chain, State.EMPTY.apply(position, one).state().chain(), "another history");
    assertEquals(chain, before.apply(position, one).state().chain(), "the same again");
  }

  /** The hash is pinned because nodes of different versions compare it. */
  @Test
  void theHashIsTheSameOnEveryPlatform() {
    StateFixture fixture = new StateFixture().openSessions(7);
    fixture.commit(put("/a", "x", Map.of("k", "v")), createNode("/t", ttl(5_000)));
    fixture.assertRejected(RejectionReason.NO_PARENT, createNode("/x/y"));
    fixture.closeSessions(7L);
    assertEquals(EXPECTED_HASH, Long.toHexString(fixture.state().chain()));
  }

  private static final String EXPECTED_HASH = "b27870098b44e371";
}
