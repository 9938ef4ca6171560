package dev.muster.store.core;

import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.deleteSubtree;
import static dev.muster.store.core.Edits.ensure;
import static dev.muster.store.core.Edits.ephemeral;
import static dev.muster.store.core.Edits.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class InstanceIndexTest {
  private final StateFixture fixture = new StateFixture();

  @BeforeEach
  void register() {
    fixture.commit(
        ensure("/services/a/web/h1:x"),
        ensure("/services/a/db/h1:x"),
        ensure("/services/a/db/h1:xy/h1:below"),
        ensure("/services/a/db/h10:x"),
        ensure("/services/a/db/h1"),
        ensure("/services/b/web/h1:x"),
        ensure("/other/a/web/h1:x"));
  }

  @Test
  void findsInstancesOfOneNamespaceByIdOrPrefix() {
    assertEquals(
        List.of("/services/a/db/h1:x", "/services/a/web/h1:x"), texts(index().withId("a", "h1:x")));
    assertEquals(
        List.of("/services/a/db/h1:x", "/services/a/web/h1:x", "/services/a/db/h1:xy"),
        texts(index().withIdPrefix("a", "h1:")));
    assertEquals(List.of(), texts(index().withIdPrefix("a", "h2:")));
    assertEquals(List.of(), texts(index().withIdPrefix("c", "h1:")));
  }

  @Test
  void followsEveryKindOfRemoval() {
    fixture.openSessions(7).commit(ephemeral("/services/b/web/h1:leased", 7));
    assertEquals(2, index().withIdPrefix("b", "h1:").count());

    fixture.commit(
        setData("/services/b/web/h1:x", "changed"),
        delete("/services/a/web/h1:x"),
        deleteSubtree("/services/a/db"));
    fixture.closeSessions(7L);

    assertEquals(List.of("/services/b/web/h1:x"), texts(index().paths().stream()));
  }

  /** Returns the maintained index, which must equal one that is rebuilt as after a restart. */
  private InstanceIndex index() {
    Tree tree = fixture.state().tree();
    assertEquals(new Tree(tree.root(), tree.expirable()).instances(), tree.instances());
    return tree.instances();
  }

  private static List<String> texts(Stream<Path> paths) {
    return paths.map(Path::toString).toList();
  }
}
