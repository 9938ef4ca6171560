package dev.muster.config.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.delivery.Watchlist.Difference;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchlistTest {
  private static final List<String> NAMES =
      List.of("a", "a/b", "a/b/c", "a-b", "a.b/c", "b", "b/a", "c/d/e", "z");

  /** Compares the differences with reading each item separately, after random writes. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void differencesMatchIndividualReads(long seed) throws Exception {
    Random random = new Random(seed);
    try (LocalStore store = new LocalStore()) {
      DirectChanges configs = new DirectChanges(store);
      new Namespaces(store).put("n", "", new Precondition.None()).get();
      new Namespaces(store).put("n-2", "", new Precondition.None()).get();
      List<State> states = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        write(configs, random);
        states.add(store.local());
      }
      State clientState = states.get(random.nextInt(states.size()));
      SortedMap<Path, Long> known = new TreeMap<>();
      for (String namespace : List.of("n", "n-2", "unknown")) {
        for (String name : NAMES) {
          if (random.nextInt(3) > 0) {
            known.put(Configs.path(namespace, name), revision(clientState, namespace, name));
          }
        }
      }
      known.put(Configs.path("n", "z"), revision(clientState, "n", "z"));
      Watchlist list = Watchlist.of(known);
      assertEquals(List.of(), list.differences(clientState, Recipient.ANONYMOUS));
      State now = store.local();
      List<String> expected = new ArrayList<>();
      known.forEach((path, revision) -> {
        String namespace = path.segment(1);
        long current = revision(now, namespace, Configs.name(path));
        if (current != revision) {
          expected.add(namespace + " " + Configs.name(path) + " " + current);
        }
      });
      List<Difference> found = list.differences(now, Recipient.ANONYMOUS);
      assertEquals(
          expected.stream().sorted().toList(),
          found.stream()
              .map(each -> each.namespace() + " " + each.name() + " " + each.revision())
              .sorted()
              .toList());
      List<Long> order = found.stream().map(Difference::revision).toList();
      assertEquals(order.stream().sorted().toList(), order);
      if (!expected.isEmpty()) {
        Changes changes =
            store
                .changes(Scope.SUBTREE, NamespaceNodes.CONFIG, clientState.revision())
                .getNow(null);
        assertTrue(list.isAffectedBy((Changes.Batch) changes));
      }
      assertFalse(list.isAffectedBy(new Changes.Batch(now.revision(), List.of())));
    }
  }

  private static void write(DirectChanges configs, Random random) throws Exception {
    String namespace = random.nextBoolean() ? "n" : "n-2";
    String name = NAMES.get(random.nextInt(NAMES.size()));
    if (random.nextInt(3) == 0) {
      configs.delete(namespace, name, Publication.ANONYMOUS, new Precondition.None()).get();
    } else {
      configs
          .put(
              namespace,
              name,
              "text/plain",
              Bytes.utf8("" + random.nextInt()),
              Publication.ANONYMOUS,
              new Precondition.None())
          .get();
    }
  }

  private static long revision(State state, String namespace, String name) {
    Node item = Configs.find(state, namespace, name);
    return item == null ? 0 : item.stat().modifiedRevision();
  }

  @Test
  void internsEqualPathArrays() {
    SharedPaths shared = new SharedPaths();
    String[] one = {"/config/n/a", "/config/n/b"};
    assertSame(one, shared.intern(one));
    assertSame(one, shared.intern(one.clone()));
    String[] other = {"/config/n/a"};
    assertSame(other, shared.intern(other));
  }

  @Test
  void equalWatchlistsShareTheirArrays() {
    SharedPaths shared = new SharedPaths();
    SortedMap<Path, Long> known = new TreeMap<>(Map.of(Configs.path("n", "a"), 7L));
    Watchlist one = Watchlist.of(known).shared(shared);
    assertEquals(one.size(), one.unsharedPathCount());
    Watchlist same = Watchlist.of(known).shared(shared);
    assertEquals(0, same.unsharedPathCount());
    assertSame(one.sharedPaths(), same.sharedPaths());
    known.put(Configs.path("n", "a"), 8L);
    Watchlist newer = Watchlist.of(known).shared(shared);
    assertSame(one.sharedPaths(), newer.sharedPaths());
    assertEquals(newer.size(), newer.unsharedPathCount());
    assertEquals(List.of(7L, 8L), List.of(one.revision(0), newer.revision(0)));
  }

  @Test
  void reportsNamespacesAndNewestRevision() {
    SortedMap<Path, Long> known = new TreeMap<>();
    known.put(Configs.path("b", "x/y"), 7L);
    known.put(Configs.path("a", "x"), 9L);
    known.put(Configs.path("b", "x"), 0L);
    Watchlist list = Watchlist.of(known);
    assertEquals(3, list.size());
    assertEquals(9, list.newestRevision());
    assertEquals(List.of(NamespaceNodes.configs("a"), NamespaceNodes.configs("b")), list.folders());
    assertEquals(List.copyOf(known.keySet()), list.items());
  }
}
