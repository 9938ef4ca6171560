package dev.muster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeCacheTest {
  @Test
  void recomputesOnlyChangedNodes() {
    List<Node> counted = new ArrayList<>();
    NodeCache<Integer> counts =
        new NodeCache<>(
            1 << 10,
            node -> {
              counted.add(node);
              return node.children().size();
            });
    try (LocalStore store = new LocalStore()) {
      put(store, "/a", "/a/1");
      Node before = store.local().tree().find(Path.of("/a"));
      assertEquals(1, counts.get(before));
      put(store, "/b");
      assertEquals(1, counts.get(store.local().tree().find(Path.of("/a"))));
      assertEquals(1, counted.size());
      put(store, "/a/2");
      assertEquals(2, counts.get(store.local().tree().find(Path.of("/a"))));
      assertEquals(1, counts.get(before));
    }
  }

  private static void put(LocalStore store, String... paths) {
    for (String path : paths) {
      Change create = Change.Create.persistent(Path.of(path), Bytes.EMPTY);
      store.submit(new Command.Transact(List.of(), List.of(create))).join();
    }
  }
}
