package dev.muster.config;

import static dev.muster.format.parse.Documents.NO_LINE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.RolloutWriter;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.SchemaWriter;
import dev.muster.config.schema.Schemas;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a concurrent write between the planning of a write and its submission. Each test fails
 * without the guard that it covers.
 */
class RacesTest {
  private static final Precondition NONE = new Precondition.None();
  private static final String PORT =
      "{\"properties\":{\"port\":{\"type\":\"integer\",\"maximum\":65535}}}";

  private final LocalStore store = new LocalStore();
  private final Deque<Runnable> inBetween = new ArrayDeque<>();
  private final ReplicatedStore slow = OvertakenStore.over(store, inBetween);

  private final ItemWriter configs = new ItemWriter(store);
  private final ItemWriter slowConfigs = new ItemWriter(slow);
  private final Namespaces namespaces = new Namespaces(store);
  private final SchemaWriter schemas = new SchemaWriter(store);

  @BeforeEach
  void namespace() {
    namespaces.put("n", "", NONE).join();
  }

  /** Kafka, for example, stores its topic settings under {@code /config/topics}. */
  @ParameterizedTest
  @ValueSource(strings = {"/config/topics", "/services/topics"})
  void aNamespaceDoesNotTakeWhatAClientOfZooKeeperHas(String path) {
    Change taken = new Change.Ensure(Path.of(path), Life.persistent());
    inBetween.add(() -> store.submit(new Command.Transact(List.of(), List.of(taken))).join());
    Outcome refused = new Namespaces(slow).put("topics", "", NONE).join();
    assertTrue(
        refused.toString().contains(path + " belongs to a ZooKeeper client"), refused::toString);
  }

  /** Curator leaves such a node when it queries services before the namespace exists. */
  @Test
  void anEmptyContainerIsInNoNamespacesWay() {
    Path services = NamespaceNodes.services("prod");
    Change looked = new Change.Ensure(services, Life.container());
    inBetween.add(() -> store.submit(new Command.Transact(List.of(), List.of(looked))).join());
    Outcome created = new Namespaces(slow).put("prod", "", NONE).join();
    Node node = store.local().tree().find(services);
    assertEquals(Life.persistent(), node == null ? null : node.stat().life(), created::toString);
  }

  private void roll(String content) {
    Audience some = new Audience(5, Selector.all(), new TreeSet<>(), List.of());
    Content first = new Content("text/plain", Bytes.utf8(content));
    RolloutPlan plan = RolloutPlan.of(some, RolloutSteps.NONE, 0);
    Outcome begun =
        new RolloutWriter(store).put("n", "x", first, plan, 0, Publication.ANONYMOUS, NONE).join();
    assertInstanceOf(Outcome.Written.class, begun);
  }

  @Test
  void nothingIsPublishedPastARolloutThatHasJustBegun() {
    put(configs, "x", "1");
    for (int i = 0; i < 2; i++) {
      inBetween.add(() -> roll("2"));
      Outcome refused =
          i == 0
              ? put(slowConfigs, "x", "3")
              : slowConfigs.delete("n", "x", Publication.ANONYMOUS, NONE).join();
      assertEquals(
          ErrorCode.ROLLOUT_UNDER_WAY, assertInstanceOf(Outcome.Refused.class, refused).code());
      new RolloutWriter(store).drop("n", "x", NONE).join();
    }
  }

  /** A promotion must not publish a canary that was replaced a moment ago. */
  @Test
  void whatIsPromotedIsWhatWasSeen() {
    put(configs, "x", "1");
    roll("2");
    inBetween.add(() -> roll("3"));
    Outcome refused = new RolloutWriter(slow).promote("n", "x", Publication.ANONYMOUS, NONE).join();
    assertEquals(ErrorCode.REVISION_CONFLICT, reason(refused));
    assertEquals(Bytes.utf8("1"), item("x").data());
    new RolloutWriter(slow).promote("n", "x", Publication.ANONYMOUS, NONE).join();
    assertEquals(Bytes.utf8("3"), item("x").data());
    assertNull(Rollouts.find(store.local(), "n", "x"));
  }

  @AfterEach
  void close() {
    assertEquals(0, inBetween.size(), "every concurrent write ran");
    store.close();
  }

  private static Outcome put(ItemWriter by, String item, String content, MetadataChange metadata) {
    return by.put(
            "n",
            item,
            Content.of(Content.TYPE_DEFAULT, item, Bytes.utf8(content)),
            metadata,
            Publication.ANONYMOUS,
            NONE)
        .join();
  }

  private static Outcome put(ItemWriter by, String item, String content) {
    return put(by, item, content, MetadataChange.NONE);
  }

  private static Outcome patch(ItemWriter by, String item, String patch) {
    byte[] json = patch.getBytes(StandardCharsets.UTF_8);
    return by.patch("n", item, json, NO_LINE, Publication.ANONYMOUS, NONE).join();
  }

  private static void describe(ItemWriter by, String item, String label) {
    ItemMetadata metadata = new ItemMetadata("", "", new TreeMap<>(Map.of("l", label)));
    Outcome outcome = by.describe("n", item, metadata, Publication.ANONYMOUS, NONE).join();
    assertInstanceOf(Outcome.Written.class, outcome);
  }

  private static Outcome schema(SchemaWriter by, String target, Schemas.Scope scope) {
    return by.put("n", target, scope, Bytes.utf8(PORT), false, NONE).join();
  }

  private static ErrorCode reason(Outcome outcome) {
    return assertInstanceOf(Outcome.Refused.class, outcome).code();
  }

  private Node item(String item) {
    return Configs.find(store.local(), "n", item);
  }

  @Test
  void aPatchKeepsWhatAnotherOneSet() {
    put(configs, "x.yaml", "a: 1\n");
    inBetween.add(() -> patch(configs, "x.yaml", "{\"b\":2}"));
    patch(slowConfigs, "x.yaml", "{\"c\":3}");
    assertEquals("a: 1\nb: 2\nc: 3\n", item("x.yaml").data().utf8());
  }

  @Test
  void aPropertyKeepsWhatAnotherOneSet() {
    put(configs, "x.properties", "a=1\n");
    inBetween.add(() -> patchProperty(configs, "b", "2"));
    patchProperty(slowConfigs, "c", "3");
    assertEquals("a=1\nb=2\nc=3\n", item("x.properties").data().utf8());
  }

  private static void patchProperty(ItemWriter by, String key, String value) {
    Outcome outcome =
        by.setProperty("n", "x.properties", key, value, NO_LINE, Publication.ANONYMOUS, NONE)
            .join();
    assertInstanceOf(Outcome.Written.class, outcome);
  }

  @Test
  void aContentKeepsTheLabelsThatAnotherOneSet() {
    put(configs, "x", "1");
    inBetween.add(() -> describe(configs, "x", "new"));
    put(slowConfigs, "x", "2");
    assertEquals("2", item("x").data().utf8());
    assertEquals(Map.of("l", "new"), ItemMetadata.of(item("x").attributes()).labels());
    Releases.Release newest = Releases.find(store.local(), "n", "x", 3);
    assertEquals(Map.of("l", "new"), newest.metadata().labels(), "the release has the labels too");
  }

  @Test
  void aContentOfAnItemThatWasMadeAnewHasNoOldLabels() {
    put(configs, "x", "1", MetadataChange.to(new ItemMetadata("ann", "", new TreeMap<>())));
    inBetween.add(
        () -> {
          configs.delete("n", "x", Publication.ANONYMOUS, NONE).join();
          put(configs, "x", "2");
        });
    put(slowConfigs, "x", "3");
    assertEquals("", ItemMetadata.of(item("x").attributes()).owner());
  }

  @Test
  void aDescriptionBelongsToTheContentThatItsReleaseTells() {
    put(configs, "x", "1");
    inBetween.add(() -> put(configs, "x", "2"));
    describe(slowConfigs, "x", "new");
    assertEquals("2", item("x").data().utf8());
    assertEquals("2", Releases.find(store.local(), "n", "x", 3).content().utf8());
  }

  /** Full replacements do not conflict, so the second one needs no retry. */
  @Test
  void aContentDoesNotMindAnotherContent() {
    put(configs, "x", "1");
    inBetween.add(() -> put(configs, "x", "2"));
    inBetween.add(() -> {}); // A retry would consume this entry.
    put(slowConfigs, "x", "3");
    assertEquals(1, inBetween.size());
    inBetween.clear();
    assertEquals("3", item("x").data().utf8());
  }

  @Test
  void aContentIsCheckedBySchemasThatComeInBetween() {
    inBetween.add(() -> schema(schemas, "a", Schemas.Scope.PREFIX));
    Outcome first = put(slowConfigs, "a/x.yaml", "port: 70000\n");
    assertEquals(ErrorCode.SCHEMA_VIOLATION, reason(first));
    inBetween.add(
        () ->
            schema(
                schemas,
                "b/x.yaml",
                Schemas.Scope.ITEM)); // This time the namespace already has a schema.
    Outcome second = put(slowConfigs, "b/x.yaml", "port: 70000\n");
    assertEquals(ErrorCode.SCHEMA_VIOLATION, reason(second));
    assertNull(item("a/x.yaml"));
    assertNull(item("b/x.yaml"));
  }

  @Test
  void aSchemaIsCheckedAgainstItemsThatComeInBetween() {
    SchemaWriter slowSchemas = new SchemaWriter(slow);
    inBetween.add(() -> put(configs, "a/x.yaml", "port: 70000\n"));
    Outcome first = schema(slowSchemas, "a", Schemas.Scope.PREFIX);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, reason(first));
    put(configs, "a/x.yaml", "port: 80\n");
    inBetween.add(() -> put(configs, "a/b.yaml", "port: 70000\n"));
    Outcome second = schema(slowSchemas, "a", Schemas.Scope.PREFIX);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, reason(second));
    inBetween.add(() -> put(configs, "c.yaml", "port: 70000\n"));
    Outcome third = schema(slowSchemas, "c.yaml", Schemas.Scope.ITEM);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, reason(third));
    put(configs, "d.yaml", "port: 80\n");
    inBetween.add(() -> put(configs, "d.yaml", "port: 70000\n"));
    Outcome fourth = schema(slowSchemas, "d.yaml", Schemas.Scope.ITEM);
    assertEquals(ErrorCode.ITEMS_VIOLATE_SCHEMA, reason(fourth));
  }

  @Test
  void nothingOutlivesItsNamespace() {
    inBetween.add(() -> put(configs, "x", "1"));
    inBetween.add(() -> schema(schemas, "y", Schemas.Scope.ITEM));
    Outcome outcome = new Namespaces(slow).delete("n", true, NONE).join();
    assertInstanceOf(Outcome.Deleted.class, outcome);
    assertNull(store.local().tree().find(Releases.of("n")));
    assertNull(store.local().tree().find(Schemas.of("n")));
  }

  @Test
  void aRefusedContentIsPublishedOnceItsSchemaHasGone() {
    schema(schemas, "x.yaml", Schemas.Scope.ITEM);
    assertEquals(ErrorCode.SCHEMA_VIOLATION, reason(put(configs, "x.yaml", "port: 70000\n")));
    schemas.delete("n", "x.yaml", NONE).join();
    put(configs, "x.yaml", "port: 70000\n");
    assertNotNull(item("x.yaml"));
  }
}
