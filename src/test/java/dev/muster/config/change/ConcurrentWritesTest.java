package dev.muster.config.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.InterleavingStore;
import dev.muster.config.WriteResult;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Roster;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.supervision.controller.CanaryProgress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a concurrent write between the planning of a write and its submission. Each test fails
 * without the guard that it covers.
 */
class ConcurrentWritesTest {
  private static final Precondition NO_PRECONDITION = new Precondition.None();

  /** A write of this size replaces the item without a merge, and so has other guards. */
  private static final int UNMERGED_BYTES = Limits.NODE_DATA_BYTES_MAX;

  private static final String PORT_SCHEMA =
      "{\"properties\":{\"port\":{\"type\":\"integer\",\"maximum\":65535}}}";

  private final LocalStore store = new LocalStore();
  private final Deque<Runnable> concurrentWrites = new ArrayDeque<>();
  private final ReplicatedStore interleaving = InterleavingStore.wrap(store, concurrentWrites);

  private final DirectChanges configs = new DirectChanges(store);
  private final DirectChanges racingConfigs = new DirectChanges(interleaving);
  private final Namespaces namespaces = new Namespaces(store);
  private final SchemaWriter schemas = new SchemaWriter(store);

  @BeforeEach
  void createNamespace() {
    namespaces.put("n", "", NO_PRECONDITION).join();
  }

  /** Kafka, for example, stores its topic settings under {@code /config/topics}. */
  @ParameterizedTest
  @ValueSource(strings = {"/config/topics", "/services/topics"})
  void rejectsNamespaceWhosePathBelongsToZooKeeperClient(String path) {
    Change createForeignNode = new Change.Ensure(Path.of(path), NodeLifetime.persistent());
    concurrentWrites.add(
        () -> store.submit(new Command.Transact(List.of(), List.of(createForeignNode))).join());
    WriteResult rejected = new Namespaces(interleaving).put("topics", "", NO_PRECONDITION).join();
    assertTrue(
        rejected.toString().contains(path + " belongs to a ZooKeeper client"), rejected::toString);
  }

  /** Curator leaves such a node when it queries services before the namespace exists. */
  @Test
  void emptyContainerDoesNotBlockNamespaceCreation() {
    Path services = NamespaceNodes.services("prod");
    Change container = new Change.Ensure(services, NodeLifetime.container());
    concurrentWrites.add(
        () -> store.submit(new Command.Transact(List.of(), List.of(container))).join());
    WriteResult created = new Namespaces(interleaving).put("prod", "", NO_PRECONDITION).join();
    Node node = store.local().tree().find(services);
    assertEquals(
        NodeLifetime.persistent(), node == null ? null : node.stat().lifetime(), created::toString);
  }

  private void startRollout(String content) {
    Audience audience = new Audience(5, Selector.all(), new TreeSet<>(), List.of());
    Content first = new Content("text/plain", Bytes.utf8(content));
    RolloutPlan plan = RolloutPlan.of(audience, RolloutSteps.NONE, 0);
    WriteResult started =
        new RolloutWriter(store)
            .put("n", "x", first, plan, 0, Publication.ANONYMOUS, NO_PRECONDITION)
            .join();
    assertInstanceOf(WriteResult.Written.class, started);
  }

  @Test
  void concurrentRolloutBlocksPublishAndDelete() {
    put(configs, "x", "1");
    for (int i = 0; i < 2; i++) {
      concurrentWrites.add(() -> startRollout("2"));
      WriteResult rejected =
          i == 0
              ? put(racingConfigs, "x", "3")
              : racingConfigs.delete("n", "x", Publication.ANONYMOUS, NO_PRECONDITION).join();
      assertEquals(
          ErrorCode.ROLLOUT_UNDER_WAY,
          assertInstanceOf(WriteResult.Rejected.class, rejected).code());
      new RolloutWriter(store).abort("n", "x", Publication.ANONYMOUS, NO_PRECONDITION).join();
    }
  }

  /** A promotion must not publish a canary that was replaced a moment ago. */
  @Test
  void promotionFailsIfCanaryWasReplaced() {
    put(configs, "x", "1");
    startRollout("2");
    concurrentWrites.add(() -> startRollout("3"));
    assertEquals(ErrorCode.REVISION_CONFLICT, errorCode(promote(interleaving)));
    assertEquals(Bytes.utf8("1"), item("x").data());

    promote(interleaving);
    assertEquals(Bytes.utf8("3"), item("x").data());
    assertNull(Rollouts.find(store.local(), "n", "x"));
  }

  @ParameterizedTest
  @CsvSource({"RUNNING,2", "PAUSED,1", "HALTED,1"})
  void promotionFailsOnlyIfAConcurrentUpdateStopsTheRollout(
      RolloutStatus status, String published) {
    put(configs, "x", "1");
    startRollout("2");
    concurrentWrites.add(() ->
        new RolloutWriter(store)
            .updatePlan("n", "x", plan -> plan.withStatus(status, "A reason"), NO_PRECONDITION)
            .join());
    promote(interleaving);
    assertEquals(published, item("x").data().utf8());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manyStartingCanariesDefeatNeitherAPromotionNorAnAbort(boolean promotes) {
    put(configs, "x", "1");
    startRollout("2");
    for (int i = 0; i < 50; i++) {
      concurrentWrites.add(() ->
          store
              .submit(
                  new Command.Transact(
                      List.of(),
                      ChangeRollout.find(store.local(), "n", "x").setRoster(Roster.EMPTY)))
              .join());
    }
    if (promotes) {
      promote(interleaving);
    } else {
      new RolloutWriter(interleaving)
          .abort("n", "x", Publication.ANONYMOUS, NO_PRECONDITION)
          .join();
    }
    assertNull(Rollouts.find(store.local(), "n", "x"));
    assertEquals(promotes ? "2" : "1", item("x").data().utf8());
    assertEquals(49, concurrentWrites.size(), "the first attempt succeeds");
    concurrentWrites.clear();
  }

  @Test
  void aLaggingNodePromotesTheCurrentCanary() {
    put(configs, "x", "1");
    startRollout("2");
    AtomicReference<State> applied = new AtomicReference<>(store.local());
    startRollout("3");
    promote(
        new ForwardingStore(store) {
          @Override
          public State local() {
            return applied.get();
          }

          @Override
          public CompletableFuture<State> linearizable() {
            applied.set(store.local());
            return super.linearizable();
          }
        });
    assertEquals("3", item("x").data().utf8());
  }

  private static WriteResult promote(ReplicatedStore node) {
    return new RolloutWriter(node)
        .promote(
            "n",
            "x",
            Publication.ANONYMOUS,
            NO_PRECONDITION,
            CanaryProgress.trialCheck(new RegisteredInstances()))
        .join();
  }

  @AfterEach
  void close() {
    assertEquals(0, concurrentWrites.size(), "every concurrent write ran");
    store.close();
  }

  private static WriteResult put(
      DirectChanges writer, String item, String content, MetadataChange metadata) {
    return writer
        .put(
            "n",
            item,
            Content.of(Content.TYPE_DEFAULT, item, Bytes.utf8(content)),
            metadata,
            Publication.ANONYMOUS,
            NO_PRECONDITION)
        .join();
  }

  private static WriteResult put(DirectChanges writer, String item, String content) {
    return put(writer, item, content, MetadataChange.NONE);
  }

  private static WriteResult patch(DirectChanges writer, String item, String patch) {
    byte[] json = patch.getBytes(StandardCharsets.UTF_8);
    return writer
        .patch("n", item, json, DocumentChoice.ANY, Publication.ANONYMOUS, NO_PRECONDITION)
        .join();
  }

  private static void setLabel(DirectChanges writer, String item, String label) {
    var metadata = new MetadataChange("", "", new TreeMap<>(Map.of("l", label)), null);
    WriteResult result =
        writer.setMetadata("n", item, metadata, Publication.ANONYMOUS, NO_PRECONDITION).join();
    assertInstanceOf(WriteResult.Written.class, result);
  }

  private static WriteResult putSchema(SchemaWriter writer, String target, Schemas.Scope scope) {
    return writer.put("n", target, scope, Bytes.utf8(PORT_SCHEMA), false, NO_PRECONDITION).join();
  }

  private static ErrorCode errorCode(WriteResult result) {
    return assertInstanceOf(WriteResult.Rejected.class, result).code();
  }

  private Node item(String item) {
    return Configs.find(store.local(), "n", item);
  }

  @Test
  void patchPreservesConcurrentPatch() {
    put(configs, "x.yaml", "a: 1\n");
    concurrentWrites.add(() -> patch(configs, "x.yaml", "{\"b\":2}"));
    patch(racingConfigs, "x.yaml", "{\"c\":3}");
    assertEquals("a: 1\nb: 2\nc: 3\n", item("x.yaml").data().utf8());
  }

  @Test
  void propertyEditPreservesConcurrentEdit() {
    put(configs, "x.properties", "a=1\n");
    concurrentWrites.add(() -> setProperty(configs, "b", "2"));
    setProperty(racingConfigs, "c", "3");
    assertEquals("a=1\nb=2\nc=3\n", item("x.properties").data().utf8());
  }

  private static void setProperty(DirectChanges writer, String key, String value) {
    WriteResult result =
        writer
            .setProperty(
                "n",
                "x.properties",
                key,
                value,
                DocumentChoice.ANY,
                Publication.ANONYMOUS,
                NO_PRECONDITION)
            .join();
    assertInstanceOf(WriteResult.Written.class, result);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, UNMERGED_BYTES})
  void putPreservesConcurrentLabelChange(int bytes) {
    put(configs, "x", "1");
    concurrentWrites.add(() -> setLabel(configs, "x", "new"));
    put(racingConfigs, "x", "2".repeat(bytes));
    assertEquals("2".repeat(bytes), item("x").data().utf8());
    assertEquals(Map.of("l", "new"), ItemMetadata.of(item("x").attributes()).labels());
    Releases.Release newest = Releases.find(store.local(), "n", "x", 3);
    assertEquals(Map.of("l", "new"), newest.metadata().labels(), "the release has the labels too");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, UNMERGED_BYTES})
  void putDoesNotRestoreMetadataOfRecreatedItem(int bytes) {
    put(configs, "x", "1", MetadataChange.replaceAll(new ItemMetadata("ann", "", new TreeMap<>())));
    concurrentWrites.add(() -> {
      configs.delete("n", "x", Publication.ANONYMOUS, NO_PRECONDITION).join();
      put(configs, "x", "2");
    });
    put(racingConfigs, "x", "3".repeat(bytes));
    assertEquals("", ItemMetadata.of(item("x").attributes()).owner());
  }

  @Test
  void metadataReleaseHasConcurrentlyPublishedContent() {
    put(configs, "x", "1");
    concurrentWrites.add(() -> put(configs, "x", "2"));
    setLabel(racingConfigs, "x", "new");
    assertEquals("2", item("x").data().utf8());
    assertEquals("2", Releases.find(store.local(), "n", "x", 3).content().utf8());
  }

  @Test
  void putReplacesOnlyTheMetadataThatItGives() {
    put(configs, "x", "1");
    var first = new ItemMetadata("ann", "first", new TreeMap<>(Map.of("a", "1")));
    concurrentWrites.add(() -> put(configs, "x", "2", MetadataChange.replaceAll(first)));

    put(
        racingConfigs,
        "x",
        "3",
        new MetadataChange(null, "", new TreeMap<>(Map.of("b", "2")), null));

    var expected = new ItemMetadata("ann", "", new TreeMap<>(Map.of("b", "2")));
    assertEquals(expected, ItemMetadata.of(item("x").attributes()));
    assertEquals(expected, Releases.find(store.local(), "n", "x", 3).metadata());
  }

  @Test
  void putEncryptsAnItemThatHasBecomeSecret() {
    DirectChanges encrypting = new DirectChanges(store, new Secrets(TestMasterKeys.of("k")));
    put(encrypting, "x", "1");
    concurrentWrites.add(
        () -> put(encrypting, "x", "2", new MetadataChange(null, null, null, true)));

    assertInstanceOf(WriteResult.Written.class, put(encrypting.withStore(interleaving), "x", "3"));

    assertTrue(ItemMetadata.isSecret(item("x").attributes()));
    assertNotEquals(Bytes.utf8("3"), item("x").data());
  }

  @Test
  void putCreatesAnItemThatHasBecomeAFolder() {
    put(configs, "x", "1");
    put(configs, "x/y", "1");
    concurrentWrites.add(
        () -> configs.delete("n", "x", Publication.ANONYMOUS, NO_PRECONDITION).join());

    assertEquals(
        WriteResult.Effect.CREATED, ((WriteResult.Written) put(racingConfigs, "x", "2")).effect());
  }

  @Test
  void deleteKeepsAFolderThatHasBecomeAnItem() {
    put(configs, "x/y", "1");
    concurrentWrites.add(() -> put(configs, "x", "2"));

    racingConfigs.delete("n", "x/y", Publication.ANONYMOUS, NO_PRECONDITION).join();

    assertNull(item("x/y"));
    assertEquals("2", item("x").data().utf8());
  }

  /** Full replacements do not conflict, so the second one needs no retry. */
  @Test
  void concurrentPutsDoNotConflict() {
    put(configs, "x", "1");
    concurrentWrites.add(() -> put(configs, "x", "2"));
    concurrentWrites.add(() -> {}); // A retry would consume this entry.
    put(racingConfigs, "x", "3");
    assertEquals(1, concurrentWrites.size());
    concurrentWrites.clear();
    assertEquals("3", item("x").data().utf8());
  }

  @Test
  void putIsValidatedAgainstConcurrentlyAddedSchema() {
    concurrentWrites.add(() -> putSchema(schemas, "a", Schemas.Scope.PREFIX));
    WriteResult first = put(racingConfigs, "a/x.yaml", "port: 70000\n");
    assertEquals(ErrorCode.SCHEMA_VIOLATION, errorCode(first));
    concurrentWrites.add(() ->
        putSchema(
            schemas,
            "b/x.yaml",
            Schemas.Scope.ITEM)); // This time the namespace already has a schema.
    WriteResult second = put(racingConfigs, "b/x.yaml", "port: 70000\n");
    assertEquals(ErrorCode.SCHEMA_VIOLATION, errorCode(second));
    assertNull(item("a/x.yaml"));
    assertNull(item("b/x.yaml"));
  }

  @Test
  void schemaIsValidatedAgainstConcurrentlyPublishedItems() {
    SchemaWriter racingSchemas = new SchemaWriter(interleaving);
    concurrentWrites.add(() -> put(configs, "a/x.yaml", "port: 70000\n"));
    WriteResult first = putSchema(racingSchemas, "a", Schemas.Scope.PREFIX);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, errorCode(first));
    put(configs, "a/x.yaml", "port: 80\n");
    concurrentWrites.add(() -> put(configs, "a/b.yaml", "port: 70000\n"));
    WriteResult second = putSchema(racingSchemas, "a", Schemas.Scope.PREFIX);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, errorCode(second));
    concurrentWrites.add(() -> put(configs, "c.yaml", "port: 70000\n"));
    WriteResult third = putSchema(racingSchemas, "c.yaml", Schemas.Scope.ITEM);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, errorCode(third));
    put(configs, "d.yaml", "port: 80\n");
    concurrentWrites.add(() -> put(configs, "d.yaml", "port: 70000\n"));
    WriteResult fourth = putSchema(racingSchemas, "d.yaml", Schemas.Scope.ITEM);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, errorCode(fourth));
  }

  @Test
  void namespaceDeletionRemovesConcurrentWrites() {
    concurrentWrites.add(() -> put(configs, "x", "1"));
    concurrentWrites.add(() -> putSchema(schemas, "y", Schemas.Scope.ITEM));
    WriteResult result = new Namespaces(interleaving).delete("n", true, NO_PRECONDITION).join();
    assertInstanceOf(WriteResult.Deleted.class, result);
    assertNull(store.local().tree().find(Releases.path("n")));
    assertNull(store.local().tree().find(Schemas.path("n")));
  }

  @Test
  void acceptsRejectedContentAfterSchemaIsDeleted() {
    putSchema(schemas, "x.yaml", Schemas.Scope.ITEM);
    assertEquals(ErrorCode.SCHEMA_VIOLATION, errorCode(put(configs, "x.yaml", "port: 70000\n")));
    schemas.delete("n", "x.yaml", NO_PRECONDITION).join();
    put(configs, "x.yaml", "port: 70000\n");
    assertNotNull(item("x.yaml"));
  }
}
