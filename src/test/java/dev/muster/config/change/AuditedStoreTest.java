package dev.muster.config.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.Releases;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AuditedStoreTest {
  private static final String CONFIGS = "namespaces/shop/configs";

  private final LocalStore local = new LocalStore(() -> 1, Runnable::run);
  private final List<String> late = new ArrayList<>();
  private final AuditedStore store = new AuditedStore(local, (revision, all) -> late.addAll(all));

  @AfterEach
  void close() {
    local.close();
  }

  private void write(String item, Guard... guards) {
    Change change = new Change.Ensure(Releases.path("shop", item), NodeLifetime.persistent());
    store.submit(new Command.Transact(List.of(guards), List.of(change))).join();
  }

  @Test
  void namesTheItemsOfAllBatchesThatWereNotRejected() {
    write("rejected", new Guard.Exists(Path.of("/missing")));
    assertFalse(store.hasCommitted());
    write("web/a");
    write("b");
    assertTrue(store.hasCommitted());
    assertEquals(List.of(CONFIGS + "/b", CONFIGS + "/web/a"), store.itemsForRecord(CONFIGS));
    assertEquals(List.of(), late);
  }

  @Test
  void reportsWritesAfterTheRecordUnlessItNamesThem() {
    assertEquals(List.of(), store.itemsForRecord(CONFIGS + "/a"));
    write("a");
    write("b");
    assertEquals(List.of(CONFIGS + "/b"), late);
  }
}
