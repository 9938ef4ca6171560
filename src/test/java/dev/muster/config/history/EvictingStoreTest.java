package dev.muster.config.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdit;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Planner;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/**
 * Runs eviction scans only when a write waits for one, to simulate writers that outpace eviction.
 */
@Tag("gate")
class EvictingStoreTest {
  private static final int BUDGET = 1 << 20;
  private static final Precondition ANY = new Precondition.None();

  private final LocalStore store = new LocalStore(() -> 1, Runnable::run);
  private final Queue<Runnable> scans = new ArrayDeque<>();
  private final EvictingStore evicting = new EvictingStore(store, scans::add);
  private final DirectChanges configs = new DirectChanges(evicting);
  private ReplicatedStore publishing = evicting;
  private int scansRun;

  @BeforeEach
  void createNamespace() {
    setBudget(BUDGET);
    new Namespaces(evicting).put("n", "", ANY).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 30000", "1, 300000", "100, 1", "10, 30000"})
  void writingAndDeletingTheSameItemsNeverFillsTheCluster(int keys, int bytes) {
    put("quiet", 1);
    put("quiet", 1);
    for (int i = 0; i < 4 * BUDGET / (bytes + 800); i++) {
      put("key-" + i % keys, bytes);
      assertTrue(size() <= BUDGET * 0.96, "Other writes have no space");
      delete("key-" + i % keys);
    }
    assertEquals(List.of(2L, 1L), releases("quiet"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void largeFilesOfAnotherNamespaceDisplaceNoSmallHistory(int releasesPerFile) {
    put("deleted", 100);
    delete("deleted");
    for (int i = 0; i < 30; i++) {
      put("tiny", 10);
    }
    new Namespaces(evicting).put("large", "", ANY).join();
    WriteResult last = null;
    for (int i = 0; i < 7 * releasesPerFile; i++) {
      last = await(publish("large", "file-" + i / releasesPerFile, 80_000, ItemMetadata.NONE));
      runScans();
    }
    assertEquals(
        ErrorCode.DATA_BUDGET_EXCEEDED, assertInstanceOf(WriteResult.Rejected.class, last).code());
    assertEquals(List.of(2L, 1L), releases("deleted"));
    assertEquals(30, releases("tiny").size());
  }

  @Test
  void manySmallHistoriesOfAnotherNamespaceGoBeforeOneLongHistory() {
    for (int i = 0; i < 30; i++) {
      put("long", 1_000);
    }
    new Namespaces(evicting).put("busy", "", ANY).join();
    for (int i = 0; i < 1_000; i++) {
      assertInstanceOf(
          WriteResult.Written.class,
          await(publish("busy", "key-" + i % 100, 2_000, ItemMetadata.NONE)));
    }
    assertTrue(evicting.evictions() > 0);
    assertEquals(30, releases("long").size());
  }

  @Test
  void deletedItemsKeepTheirLastContentUntilTheyArePurged() {
    int items = 0;
    for (; await(publish("key-" + items, 100_000)) instanceof WriteResult.Written; items++) {
      delete("key-" + items);
    }
    assertEquals(9, items);
    for (int i = 0; i < items; i++) {
      assertEquals(List.of(2L, 1L), releases("key-" + i));
    }
    var refusal = assertInstanceOf(WriteResult.Rejected.class, await(publish("more", 100_000)));
    assertEquals(ErrorCode.DATA_BUDGET_EXCEEDED, refusal.code());
    assertTrue(refusal.detail().contains("history.deletedDays"), refusal.detail());

    Path history = Releases.path("n", "key-0");
    Node node = Objects.requireNonNull(store.local().tree().find(history));
    store.submit(new Command.Transact(List.of(), Histories.purge(history, node))).join();
    put("more", 100_000);
  }

  @Test
  void withoutEvictionTheSameLoopFillsTheCluster() {
    publishing = store;
    for (int i = 0; i < 9; i++) {
      put("key", 100_000);
      delete("key");
    }
    assertInstanceOf(WriteResult.Rejected.class, await(publish("key", 100_000)));
  }

  @Test
  void concurrentWritersAllSucceed() {
    for (int round = 0; round < 20; round++) {
      List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
      store.holdBack();
      for (int i = 0; i < 16; i++) {
        writes.add(publish("key-" + i, 15_000));
      }
      store.catchUp();
      for (int i = 0; i < 16; i++) {
        assertInstanceOf(WriteResult.Written.class, await(writes.get(i)));
        delete("key-" + i);
      }
    }
  }

  @Test
  void aBusyItemLosesItsReleasesBeforeAQuietOne() {
    put("quiet", 10_000);
    put("quiet", 10_000);
    for (int i = 0; i < 100; i++) {
      put("busy", 50_000);
    }
    assertEquals(List.of(2L, 1L), releases("quiet"));
    assertEquals(100, releases("busy").get(0));
    assertTrue(releases("busy").size() > 10);
  }

  @Test
  void aDeletedSecretStaysSecret() {
    await(publish("n", "password", 10, ItemMetadata.NONE.withSecret(true)));
    delete("password");
    for (int i = 0; i < 40; i++) {
      put("busy", 50_000);
    }
    assertTrue(evicting.evictions() > 0);
    assertTrue(Releases.wasSecret(store.local(), "n", "password"));
  }

  @Test
  void evictsHistoryToMakeSpaceForPlainNodes() {
    put("large", 250_000);
    put("large", 1);
    delete("large");
    put("small", 150_000);
    put("small", 1);
    assertTrue(putNode(560_000));
    runScans();
    assertEquals(List.of(3L, 2L), releases("large"));
    assertEquals(List.of(2L, 1L), releases("small"));

    assertFalse(putNode(1_000_000));
    runScans();
    assertTrue(putNode(1_000_000));
    assertEquals(2, evicting.evictions());
  }

  @Test
  void aRollbackSurvivesTheEvictionOfItsRelease() {
    put("a", 60_000);
    put("a", 1);
    assertTrue(putNode(900_000));
    assertInstanceOf(
        WriteResult.Written.class,
        await(configs.rollback("n", "a", 1, Publication.ANONYMOUS, ANY)));
    assertEquals(List.of(3L, 2L), releases("a"));
  }

  @Test
  void aStagedPublicationWaitsForEviction() {
    setBudget(10 * BUDGET);
    for (int i = 0; i < 16; i++) {
      put("busy", 500_000);
    }
    Content content = new Content("text/plain", Bytes.utf8("x".repeat(500_000)));
    ItemEdit edit = ItemEdits.put(content, MetadataChange.NONE, Validation.SCHEMAS);
    var changes = Stream.of("a", "b", "c").map(item -> new ItemChange(item, edit)).toList();
    var changeSet = new ChangeSet("n", changes, Publication.ANONYMOUS);
    var planner = new Planner(new Secrets(MasterKeys.NONE));

    assertInstanceOf(
        WriteResult.Published.class,
        await(
            PlanWriter.run(
                evicting, state -> CheckedPlan.of(planner.plan(state, changeSet)).toWrite())));
  }

  @Test
  void aBudgetFarBelowTheLiveDataEvictsNothing() {
    setBudget(10 * BUDGET);
    put("a", 700_000);
    put("a", 700_000);
    setBudget(BUDGET);
    assertInstanceOf(WriteResult.Rejected.class, await(publish("b", 1)));
    assertEquals(List.of(2L, 1L), releases("a"));
  }

  @Test
  void aClusterFullOfLiveDataRejectsWritesWithoutScanningAgain() {
    int items = 0;
    while (await(publish("key-" + items, 5_000)) instanceof WriteResult.Written) {
      items++;
    }
    int before = scansRun;
    for (int i = 0; i < 10; i++) {
      assertInstanceOf(WriteResult.Rejected.class, await(publish("more", 5_000)));
    }
    assertEquals(before, scansRun);
    assertEquals(0, evicting.evictions());
    delete("key-0");
    delete("key-1");
    delete("key-2");
    put("more", 5_000);
  }

  private CompletableFuture<WriteResult> publish(String item, int bytes) {
    return publish("n", item, bytes, ItemMetadata.NONE);
  }

  /** Skips validation, which would move large contents to another thread. */
  private CompletableFuture<WriteResult> publish(
      String namespace, String item, int bytes, ItemMetadata metadata) {
    Content content = new Content("text/plain", Bytes.utf8("x".repeat(bytes)));
    return PlanWriter.run(
        publishing,
        state -> {
          List<Change> changes = new ArrayList<>();
          Path path = Configs.path(namespace, item);
          var attributes = metadata.addTo(TreePMap.singleton(Configs.CONTENT_TYPE, content.type()));
          var action = Releases.Action.PUBLISHED;
          Releases.prepare(state, namespace, item, action, bytes, changes);
          changes.add(
              Releases.create(
                  namespace, item, action, content.data(), attributes, 0, Publication.ANONYMOUS));
          changes.add(new Change.Put(path, content.data(), attributes));
          return PlannedWrite.put(List.of(), changes, WriteResult.Effect.CREATED)
              .withWhenFull(WhenFull.EVICT);
        });
  }

  private void put(String item, int bytes) {
    assertInstanceOf(WriteResult.Written.class, await(publish(item, bytes)));
  }

  private void delete(String item) {
    assertInstanceOf(
        WriteResult.Deleted.class, await(configs.delete("n", item, Publication.ANONYMOUS, ANY)));
  }

  private boolean putNode(int bytes) {
    Change put = new Change.Put(Path.of("/node"), Bytes.wrap(new byte[bytes]), TreePMap.empty());
    return evicting.submit(new Command.Transact(List.of(), List.of(put))).join()
        instanceof Reply.Done;
  }

  private WriteResult await(CompletableFuture<WriteResult> write) {
    if (!write.isDone()) {
      runScans();
    }
    return write.join();
  }

  private void runScans() {
    for (Runnable scan = scans.poll(); scan != null; scan = scans.poll()) {
      scansRun++;
      scan.run();
    }
  }

  private void setBudget(long bytes) {
    store.submit(new Command.SetDataBudget(bytes)).join();
  }

  private long size() {
    return store.local().tree().root().subtreeBytes();
  }

  private List<Long> releases(String item) {
    return Releases.page(store.local(), "n", item, Long.MAX_VALUE, 1_000).entries().stream()
        .map(Releases.Release::number)
        .toList();
  }
}
