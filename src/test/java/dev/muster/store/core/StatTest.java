package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.deleteSubtree;
import static dev.muster.store.core.Edits.ensure;
import static dev.muster.store.core.Edits.put;
import static dev.muster.store.core.Edits.setAttributes;
import static dev.muster.store.core.Edits.setData;
import static dev.muster.store.core.Edits.ttl;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks a node's stat after each kind of change. ZooKeeper clients rely on every field. */
class StatTest {

  /**
   * Revision 1 creates {@code /a} and {@code /a/b} at time 10, and the change is revision 2 at time
   * 20. The expected stat lists the created, modified, children and subtree revisions, followed by
   * the version, the attributes version and the number of children created.
   */
  static Stream<Arguments> scenarios() {
    return Stream.of(
        //        change                                  node      stat afterwards
        Arguments.of(setData("/a/b", "x"), "/a/b", "1 2 1 2 / 1 0 0"),
        Arguments.of(setData("/a/b", "x"), "/a", "1 1 1 2 / 0 0 1"),
        Arguments.of(setData("/a/b", "x"), "/", "0 0 1 2 / 0 0 1"),
        Arguments.of(setData("/a", "x"), "/a", "1 2 1 2 / 1 0 1"),
        Arguments.of(setData("/a", "x"), "/a/b", "1 1 1 1 / 0 0 0"),
        Arguments.of(setData("/", "x"), "/", "0 2 1 2 / 1 0 1"),
        Arguments.of(setAttributes("/a/b", Map.of("k", "v")), "/a/b", "1 2 1 2 / 0 1 0"),
        Arguments.of(setAttributes("/a/b", Map.of()), "/a/b", "1 2 1 2 / 0 1 0"),
        Arguments.of(put("/a/b", "x"), "/a/b", "1 2 1 2 / 1 0 0"),
        Arguments.of(put("/a/b", "x", Map.of("k", "v")), "/a/b", "1 2 1 2 / 1 1 0"),
        Arguments.of(put("/a/c", "x", Map.of("k", "v")), "/a/c", "2 2 2 2 / 0 0 0"),
        Arguments.of(put("/a/c", "x"), "/a", "1 1 2 2 / 0 0 2"),
        Arguments.of(createNode("/a/c"), "/a/c", "2 2 2 2 / 0 0 0"),
        Arguments.of(createNode("/a/c"), "/a", "1 1 2 2 / 0 0 2"),
        Arguments.of(createNode("/a/b/c"), "/a/b", "1 1 2 2 / 0 0 1"),
        Arguments.of(createNode("/a/b/c"), "/a", "1 1 1 2 / 0 0 1"),
        Arguments.of(createNode("/a/b/c"), "/", "0 0 1 2 / 0 0 1"),
        Arguments.of(ensure("/a/c/d"), "/a/c", "2 2 2 2 / 0 0 1"),
        Arguments.of(ensure("/a/c/d"), "/a", "1 1 2 2 / 0 0 2"),
        Arguments.of(delete("/a/b"), "/a", "1 1 2 2 / 0 0 1"),
        Arguments.of(delete("/a/b"), "/", "0 0 1 2 / 0 0 1"),
        Arguments.of(deleteSubtree("/a"), "/", "0 0 2 2 / 0 0 1"));
  }

  @ParameterizedTest(name = "{0} makes {1} [{2}]")
  @MethodSource("scenarios")
  void statReflectsChange(Change change, String path, String expected) {
    StateFixture fixture = new StateFixture();
    fixture.at(10).commit(createNode("/a"), createNode("/a/b"));
    fixture.at(20).commit(change);
    Stat stat = fixture.stat(path);
    assertEquals(
        expected,
        "%d %d %d %d / %d %d %d"
            .formatted(
                stat.createdRevision(),
                stat.modifiedRevision(),
                stat.childrenRevision(),
                stat.subtreeRevision(),
                stat.version(),
                stat.attributesVersion(),
                stat.childrenCreated()));
    // Each revision's time is ten times its number.
    assertEquals(stat.createdRevision() * 10, stat.createdMillis());
    assertEquals(stat.modifiedRevision() * 10, stat.modifiedMillis());
    assertEquals(stat.childrenRevision() * 10, stat.childrenMillis());
  }

  @Test
  void putWithSameAttributesKeepsAttributesVersion() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "x", Map.of("k", "v")));
    fixture.commit(put("/a", "y", Map.of("k", "v")));
    assertEquals(0, fixture.stat("/a").attributesVersion());
    fixture.commit(put("/a", "z", Map.of()));
    assertEquals(1, fixture.stat("/a").attributesVersion());
  }

  @Test
  void dataAndAttributesAreSetIndependently() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "x", Map.of("k", "v")));
    fixture.commit(setData("/a", "y"));
    assertEquals(Map.of("k", "v"), fixture.node("/a").attributes());
    fixture.commit(setAttributes("/a", Map.of("l", "w")));
    assertEquals(Bytes.utf8("y"), fixture.node("/a").data());
    assertEquals(Map.of("l", "w"), fixture.node("/a").attributes());
  }

  @Test
  void versionsCountWithinOneTransaction() {
    StateFixture fixture = new StateFixture();
    Reply.Done done = fixture.commit(createNode("/a"), setData("/a", "1"), setData("/a", "2"));
    Stat stat = fixture.stat("/a");
    assertEquals(2, stat.version());
    assertEquals(1, stat.modifiedRevision());
    for (Reply.ChangeResult outcome : done.results()) {
      assertSame(stat, outcome.stat(), "the stat right after the transaction");
    }
  }

  @Test
  void versionsWrapAroundLikeZooKeeper() {
    Stat stat = Stat.ROOT;
    Stat full =
        new Stat(
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            0,
            NodeLifetime.persistent());
    assertEquals(0, stat.version());
    assertEquals(Integer.MIN_VALUE, full.withDataSet(1, 1).version());
    assertEquals(Integer.MIN_VALUE, full.withAttributesSet(1, 1).attributesVersion());
  }

  @Test
  void recreatedNodeGetsNewStat() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "x"));
    fixture.commit(setData("/a", "y"));
    fixture.commit(delete("/a"));
    fixture.commit(createNode("/a", "y"));
    assertEquals(4, fixture.stat("/a").createdRevision());
    assertEquals(0, fixture.stat("/a").version());
  }

  @Test
  void subtreeRevisionNeverDecreasesAfterDeletions() {
    StateFixture fixture = new StateFixture();
    fixture.commit(ensure("/a/b/c"), createNode("/x"));
    fixture.commit(createNode("/a/b/c/d"));
    fixture.commit(setData("/a/b/c/d", "newest"));
    fixture.commit(deleteSubtree("/a/b"));
    assertEquals(4, fixture.stat("/a").subtreeRevision());
    assertEquals(4, fixture.stat("/").subtreeRevision());
    assertEquals(1, fixture.stat("/x").subtreeRevision());
    assertEquals(4, fixture.state().tree().subtreeRevision(Path.of("/a/b/c")));
    assertEquals(1, fixture.state().tree().subtreeRevision(Path.of("/x/y/z")));
  }

  @Test
  void untouchedSubtreesStayTheSameNodes() {
    StateFixture fixture = new StateFixture();
    fixture.commit(ensure("/a/b"), ensure("/a/c"), ensure("/x/y"));
    Node c = fixture.node("/a/c");
    Node x = fixture.node("/x");
    Node a = fixture.node("/a");
    fixture.commit(setData("/a/b", "new"));
    assertSame(c, fixture.node("/a/c"));
    assertSame(x, fixture.node("/x"));
    assertNotSame(a, fixture.node("/a"));
  }

  @Test
  void noOpCommandKeepsSameState() {
    StateFixture fixture = new StateFixture();
    fixture.commit(ensure("/a/b"));
    for (Change change : List.of(ensure("/a/b"), ensure("/a", ttl(5_000)), ensure("/"))) {
      State before = fixture.state();
      Reply.Done done = fixture.commit(change);
      fixture.assertSameContent(before);
      assertEquals(before.revision(), done.revision());
      assertEquals(List.of(), fixture.events());
      assertEquals(fixture.stat(change.path().toString()), done.results().get(0).stat());
    }
    assertEquals(1, fixture.revision());
  }

  @Test
  void subtreeSizeIncludesDescendants() {
    int overhead = Limits.NODE_OVERHEAD_BYTES;
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/ape", "12345"), put("/ape/bat", "123", Map.of("key", "value")));
    assertEquals(overhead + 11, fixture.node("/ape/bat").subtreeBytes());
    assertEquals(2 * overhead + 16 + 3, fixture.node("/ape").subtreeBytes());
    assertEquals(3 * overhead + 16 + 6, fixture.node("/").subtreeBytes());
    assertEquals(3, fixture.node("/").subtreeNodes());
    fixture.commit(setData("/ape/bat", ""), setAttributes("/ape/bat", Map.of()));
    assertEquals(3 * overhead + 5 + 6, fixture.node("/").subtreeBytes());
    fixture.commit(deleteSubtree("/ape"));
    assertEquals(overhead, fixture.node("/").subtreeBytes());
    assertEquals(1, fixture.node("/").subtreeNodes());
  }

  @Test
  void assembledNodeHasSameTotals() {
    StateFixture fixture = new StateFixture();
    fixture.commit(put("/a", "123", Map.of("k", "v")), put("/a/b", "x"), put("/a/c", "yy"));
    Node a = fixture.node("/a");
    assertEquals(a, Node.assemble(a.data(), a.attributes(), a.stat(), a.children()));
  }
}
