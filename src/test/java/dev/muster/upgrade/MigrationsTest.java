package dev.muster.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.Planner;
import dev.muster.config.change.Rename;
import dev.muster.config.history.ItemDates;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the real upgrade on the data of 0.9.0 and 0.10.0, and on the states between them. */
class MigrationsTest {
  private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);
  private static final Path INSTANCE = new InstanceKey("n", "cart", "a").path();
  private static final String ITEM = "cart.properties";

  private LocalStore store;
  private long millis = 1_000;

  @AfterEach
  void close() {
    store.close();
  }

  /**
   * The data of 0.9.0 ends at LARGE_CHECKS. So does that of 0.10.0 while a member of 0.9.0 is left.
   * With SAFE_DEFAULTS and no mark, a leader of 0.10.0 has stopped before its last migrations.
   */
  @ParameterizedTest
  @CsvSource({
    "LARGE_CHECKS, true",
    "LARGE_CHECKS, false",
    "SAFE_DEFAULTS, true",
    "SAFE_DEFAULTS, false"
  })
  void anUnfinishedUpgradeToTheSafeDefaultsIsCompleted(Feature last, boolean areAllUpgraded) {
    open(last);
    storeExpiry("not heard of for 15 s");
    storeOpaqueItem();

    Set<Feature> supported = areAllUpgraded ? ALL : Feature.RELEASED;
    upgrade(supported);

    assertEquals(supported, store.local().settings().features());
    assertEquals("no heartbeat for 15 s", expiry());
    assertEquals("city=Köln", item().text());
    assertEquals(areAllUpgraded, MarkAsMigrated.isMarked(store.local(), Feature.SAFE_DEFAULTS));
  }

  @Test
  void theDataOfAFinishedUpgradeStaysAsItsUsersHaveWrittenIt() {
    open(Feature.SAFE_DEFAULTS);
    markAsFinished();
    storeExpiry("no heartbeat for 15 s");
    storeOpaqueItem();
    Content written = item();

    upgrade(ALL);

    assertEquals(ALL, store.local().settings().features());
    assertEquals("no heartbeat for 15 s", expiry());
    assertEquals(written, item());
    assertTrue(MarkAsMigrated.isMarked(store.local(), Feature.NEWEST));
  }

  @ParameterizedTest
  @EnumSource(names = {"LARGE_CHECKS", "SAFE_DEFAULTS"})
  void theHistoriesOfADeletedNamespaceAreDeleted(Feature last) {
    open(last);
    if (last == Feature.SAFE_DEFAULTS) {
      markAsFinished();
    }
    for (int release = 0; release <= Limits.SUBTREE_DELETE_NODES_MAX; release++) {
      ensure(Releases.path("gone", "item-" + release % 20).child("r" + release));
    }
    ensure(Releases.path("n", ITEM));

    upgrade(ALL);

    assertNull(store.local().tree().find(Releases.path("gone")));
    assertNotNull(store.local().tree().find(Releases.path("n", ITEM)));
  }

  @Test
  void anItemThatTheLastReleaseHasRenamedGetsItsPastDatesAndSchema() {
    open(Feature.SAFE_DEFAULTS);
    markAsFinished();
    long first = publish("old/a.json", "{}");
    millis = 2_000;
    long second = publish("old/a.json", "{ }");
    millis = 3_000;
    long rename = rename("old", "mid");
    millis = 4_000;
    rename("mid", "new");
    put(Schemas.path("n", "old"), Bytes.utf8("{}"), Schemas.attributes(Schemas.Scope.PREFIX, true));
    // That release reads these attributes as numbers.
    assertEquals(
        Map.of("former.old/a.json", "" + second, "former.mid/a.json", "" + rename),
        store.local().tree().find(Releases.path("n", "new/a.json")).attributes());

    upgrade(ALL);

    State state = store.local();
    assertEquals(
        List.of(1L, -rename, -second, -first),
        Past.of(state, "n", "new/a.json").stream().map(Past.Entry::number).toList());
    Node item = Configs.find(state, "n", "new/a.json");
    assertEquals(1_000, ItemDates.createdMillis(state, "n", "new/a.json", item));
    assertEquals(2_000, ItemDates.modifiedMillis(state, "n", "new/a.json", item));
    assertEquals(Set.of("new"), state.tree().children(Schemas.path("n")).keySet());
  }

  private long publish(String item, String json) {
    new DirectChanges(store)
        .put(
            "n",
            item,
            "application/json",
            Bytes.utf8(json),
            Publication.ANONYMOUS,
            new Precondition.None())
        .join();
    return store.local().revision();
  }

  private long rename(String from, String to) {
    var renaming = new Renaming(from, to);
    var changeSet =
        new ChangeSet("n", Rename.changes(store.local(), "n", renaming), Publication.ANONYMOUS)
            .withOrigin(Origin.DIRECT.withRenaming(renaming));
    var planner = new Planner(new Secrets(MasterKeys.NONE));
    PlanWriter.run(store, state -> CheckedPlan.of(planner.plan(state, changeSet)).toWrite()).join();
    return store.local().revision();
  }

  private void open(Feature last) {
    var features = EnumSet.range(Feature.BASELINE, last);
    store = new LocalStore(() -> millis, Runnable::run, LocalStore.emptyWith(features));
    new Namespaces(store).put("n", "", new Precondition.None()).join();
  }

  /** Writes the mark as 0.10.0 did. */
  private void markAsFinished() {
    put(Path.of("/muster/migrated"), Bytes.utf8("25"), Map.of());
  }

  private void storeExpiry(String output) {
    String status =
        "{\"lease\":{\"health\":\"critical\",\"sinceMillis\":3,\"output\":\"%s\"}}"
            .formatted(output);
    put(
        INSTANCE,
        Bytes.utf8("{\"address\":\"10.0.0.1\",\"port\":80}"),
        Map.of("health", "critical", "status", status));
  }

  private String expiry() {
    return InstanceStatus.reason(store.local().tree().find(INSTANCE));
  }

  private void storeOpaqueItem() {
    put(
        Configs.path("n", ITEM),
        Bytes.wrap("city=Köln".getBytes(ISO_8859_1)),
        Map.of(Configs.CONTENT_TYPE, Content.TYPE_OPAQUE));
  }

  private Content item() {
    return Content.of(Configs.find(store.local(), "n", ITEM));
  }

  /** Runs the upgrade on a new leader, beside a member that supports these features. */
  private void upgrade(Set<Feature> otherMember) {
    var leader =
        new ForwardingStore(store) {
          @Override
          public ClusterStatus status() {
            var other = new ClusterStatus.Member("n2", null, Role.VOTER, true, null, otherMember);
            return new ClusterStatus("n1", "n1", 1, 0, 0, 0, 0, true, List.of(other));
          }
        };
    put(LeaderTerm.PATH, Bytes.EMPTY, Map.of());
    new Upgrade(leader, new Secrets(MasterKeys.NONE), Runnable::run)
        .run(new LeaderTerm(store.local().revision()))
        .join();
  }

  private void put(Path path, Bytes data, Map<String, String> attributes) {
    ensure(path.parent());
    commit(new Change.Put(path, data, Change.attributes(attributes)));
  }

  private void ensure(Path path) {
    commit(new Change.Ensure(path, NodeLifetime.persistent()));
  }

  private void commit(Change change) {
    assertInstanceOf(
        Reply.Done.class,
        store.submitFromOtherNode(new Command.Transact(List.of(), List.of(change))));
  }
}
