package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.path;
import static dev.muster.store.core.Edits.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link Change.Merge}, {@link Change.Prune} and {@link Guard.Attribute}. */
class CommutingChangesTest {
  private State state = State.EMPTY;

  private Reply transact(Change... changes) {
    long index = state.applied() + 1;
    Command command = new Command.Transact(List.of(), List.of(changes));
    ApplyResult result = state.apply(index, new Entry(index, "a", 0, index, List.of(command)));
    state = result.state();
    return result.replies().get(0);
  }

  private static Change merge(String target, boolean sequential, String... replaced) {
    var base = new Change.Merge.Base(path("/item"), List.of(replaced));
    return new Change.Merge(
        path(target),
        Bytes.utf8("new"),
        Change.attributes(Map.of("type", "new")),
        base,
        sequential);
  }

  private Node node(String path) {
    return state.tree().find(path(path));
  }

  private List<String> children(String path) {
    return List.copyOf(node(path).children().keySet());
  }

  @Test
  void mergeTakesTheAttributesThatItDoesNotReplace() {
    transact(
        put("/item", "old", Map.of("type", "old", "owner", "ann", "owners", "2", "label.a", "1")),
        createNode("/h"));

    transact(merge("/h/r", true, "owner"), merge("/item", false, "label."));

    assertEquals(
        Map.of("type", "new", "owners", "2", "label.a", "1"), node("/h/r0000000000").attributes());
    assertEquals(Map.of("type", "new", "owner", "ann", "owners", "2"), node("/item").attributes());
    assertEquals("new", node("/item").data().utf8());
  }

  @Test
  void mergeNeedsItsBase() {
    var rejected = assertInstanceOf(Reply.Rejected.class, transact(merge("/item", false)));
    assertEquals(RejectionReason.NO_NODE, rejected.reason());
  }

  @Test
  void pruneDeletesEarlierSiblingsAndCanBeRepeated() {
    transact(createNode("/h"), createNode("/h/1"), createNode("/h/2"), createNode("/h/4"));

    Reply reply =
        transact(
            new Change.Prune(path("/h/2")),
            new Change.Prune(path("/h/2")),
            new Change.Prune(path("/h/5")),
            new Change.Prune(path("/none/1")),
            new Change.Prune(Path.ROOT));

    assertEquals(5, assertInstanceOf(Reply.Done.class, reply).results().size());
    assertEquals(List.of("4"), children("/h"));
  }

  @Test
  void pruneStopsAtASiblingWithChildren() {
    transact(
        createNode("/h"),
        createNode("/h/1"),
        createNode("/h/2"),
        createNode("/h/2/x"),
        createNode("/h/3"));
    transact(new Change.Prune(path("/h/3")));
    assertEquals(List.of("2", "3"), children("/h"));
  }

  @Test
  void pruneStopsAtTheLimitOfATransaction() {
    transact(createNode("/h"));
    transact(
        IntStream.range(0, Limits.SUBTREE_DELETE_NODES_MAX + 2)
            .mapToObj(i -> createNode("/h/" + (100_000 + i)))
            .toArray(Change[]::new));
    List<String> all = children("/h");

    assertInstanceOf(
        Reply.Done.class, transact(new Change.Prune(path("/h/" + all.get(all.size() - 1)))));

    assertEquals(all.subList(all.size() - 2, all.size()), children("/h"));
  }

  @ParameterizedTest
  @CsvSource({
    "/item, a, true, true",
    "/item, a, false, false",
    "/item, b, true, false",
    "/item, b, false, true",
    "/none, a, false, false"
  })
  void attributeGuardNeedsTheNode(String node, String name, boolean present, boolean holds) {
    transact(put("/item", "", Map.of("a", "")));
    Reply reply = transact(new Change.Require(new Guard.Attribute(path(node), name, present)));
    assertEquals(holds, reply instanceof Reply.Done);
  }
}
