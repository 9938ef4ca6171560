package dev.muster.config.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.RecentChanges.Filter;
import dev.muster.config.history.RecentChanges.Position;
import dev.muster.config.history.RecentChanges.Selection;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** Compares the paged search with a full scan of randomly written histories. */
class RecentChangesTest {
  private static final Precondition.None ANY = new Precondition.None();
  private static final List<String> NAMESPACES = List.of("a", "b", "c", "d");
  private static final List<String> ITEMS = List.of("x", "x/y", "x%2Fy", "x/z.yaml", "y", "é");
  private static final List<String> AUTHORS = List.of("", "ann", "bob");

  private final LocalStore store = new LocalStore();
  private final DirectChanges configs = new DirectChanges(store);

  @AfterEach
  void close() {
    store.close();
  }

  private void createNamespaces() {
    for (String namespace : NAMESPACES) {
      Retention.Update few = new Retention.Update(3, null, null);
      new Namespaces(store)
          .put(
              namespace,
              new Namespaces.NamespaceUpdate("", few, null, NamespaceQuota.Update.NONE),
              ANY)
          .join();
    }
  }

  private static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void write(Random random) {
    String namespace = pick(random, NAMESPACES);
    String item = pick(random, ITEMS);
    Publication publication =
        new Publication(pick(random, AUTHORS), "change " + random.nextInt(20));
    switch (random.nextInt(8)) {
      case 0 -> configs.delete(namespace, item, publication, ANY).join();
      case 1 -> writeInOneRevision(random, publication);
      case 2 -> dropOldest(namespace, item);
      default -> {
        Bytes content = Bytes.utf8("" + random.nextInt());
        configs.put(namespace, item, "text/plain", content, publication, ANY).join();
      }
    }
  }

  /** Creates several releases in one revision, like an import but across namespaces. */
  private void writeInOneRevision(Random random, Publication publication) {
    List<Change> changes = new ArrayList<>();
    for (String namespace : NAMESPACES) {
      for (String item : ITEMS) {
        if (random.nextInt(3) == 0) {
          Releases.Action deleted = Releases.Action.DELETED;
          Releases.prepare(store.local(), namespace, item, deleted, 0, changes);
          changes.add(
              Releases.create(
                  namespace, item, deleted, Bytes.EMPTY, TreePMap.empty(), 0, publication));
        }
      }
    }
    submit(changes);
  }

  /** Changes a history's node without adding a release. */
  private void dropOldest(String namespace, String item) {
    Node history = store.local().tree().find(Releases.path(namespace, item));
    if (history != null && history.children().size() > 1) {
      String oldest = history.children().firstKey();
      submit(List.of(new Change.Delete(Releases.path(namespace, item).child(oldest))));
    }
  }

  private void submit(List<Change> changes) {
    assertInstanceOf(
        Reply.Done.class, store.submit(new Command.Transact(List.of(), changes)).join());
  }

  private static List<Position> scan(State state, Selection selection) {
    TreeSet<Position> positions = new TreeSet<>();
    for (Map.Entry<String, Node> namespace :
        Objects.requireNonNull(state.tree().find(Releases.ALL)).children().entrySet()) {
      String name = namespace.getKey();
      if (!NamespaceNodes.exists(state, name)
          || (selection.namespace() != null && !name.equals(selection.namespace()))) {
        continue;
      }
      for (String segment : namespace.getValue().children().keySet()) {
        String item = Segments.decode(segment);
        Filter filter = selection.filter();
        for (Releases.Release release :
            Releases.page(state, name, item, Long.MAX_VALUE, Integer.MAX_VALUE).entries()) {
          if (item.startsWith(selection.prefix())
              && (filter == null || filter.test(item, release.publication()))) {
            positions.add(new Position(release.revision(), name, item, release.number()));
          }
        }
      }
    }
    return List.copyOf(positions);
  }

  private static Selection after(Position position, Selection selection) {
    return new Selection(
        selection.namespace(),
        selection.prefix(),
        selection.filter(),
        position,
        selection.limit(),
        selection.scanMax());
  }

  /**
   * Reads all pages.
   *
   * @param between runs after each page
   */
  private List<Position> pages(Selection selection, Runnable between) {
    List<Position> read = new ArrayList<>();
    Position next = null;
    do {
      RecentChanges.Page page = RecentChanges.page(store.local(), after(next, selection));
      assertTrue(page.changes().size() <= selection.limit());
      for (RecentChanges.Change change : page.changes()) {
        Releases.Release release = change.release();
        read.add(
            new Position(release.revision(), change.namespace(), change.item(), release.number()));
      }
      next = page.next();
      between.run();
    } while (next != null);
    return read;
  }

  private static Selection selection(Random random) {
    String author = pick(random, AUTHORS);
    Filter filter =
        random.nextBoolean()
            ? null
            : (item, publication) -> publication.author().equals(author) || item.equals("y");
    return new Selection(
        random.nextInt(3) == 0 ? pick(random, NAMESPACES) : null,
        pick(random, List.of("", "", "x", "x/", "x%", "zz")),
        filter,
        null,
        1 + random.nextInt(7),
        1 + random.nextInt(12));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void pagesMatchFullScan(long seed) {
    Random random = new Random(seed);
    createNamespaces();
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 10; i++) {
        write(random);
      }
      Selection selection = selection(random);
      assertEquals(
          scan(store.local(), selection), pages(selection, () -> {}), selection.toString());
    }
    new Namespaces(store).delete("a", true, ANY).join();
    Selection all = new Selection(null, "", null, null, 3, 100);
    assertEquals(scan(store.local(), all), pages(all, () -> {}));
  }

  /** Each release is listed once, newest first. Releases created after the first page are not. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void listsEachReleaseOnceDuringConcurrentWrites(long seed) {
    Random random = new Random(seed);
    createNamespaces();
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 10; i++) {
        write(random);
      }
      Selection selection = selection(random);
      List<Position> before = scan(store.local(), selection);
      List<Position> read = pages(selection, () -> write(random));
      assertEquals(List.copyOf(new TreeSet<>(read)), read, selection.toString());
      assertTrue(new HashSet<>(before).containsAll(read), selection.toString());
      List<Position> stillPresent = new ArrayList<>(before);
      stillPresent.retainAll(scan(store.local(), selection));
      assertTrue(new HashSet<>(read).containsAll(stillPresent), selection.toString());
    }
  }
}
