package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.change.IncludeRewrites;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.Rename;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.RollbackHarms;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.history.HistoryReaper;
import dev.muster.config.history.ItemDates;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Past;
import dev.muster.config.history.Point;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Renaming;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.schema.Schemas;
import dev.muster.config.schema.Schemas.Scope;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows an item to its new name: its history, retention, dates, schemas and includes. */
class RenamedItemTest extends PipelineFixture {
  private static final MetadataChange SECRET = new MetadataChange(null, null, null, true);
  private static final long DAY = TimeUnit.DAYS.toMillis(1);

  private long rename(String from, String to) {
    var renaming = new Renaming(from, to);
    List<ItemChange> changes = new ArrayList<>(Rename.changes(store.local(), "n", renaming));
    changes.addAll(IncludeRewrites.ofOtherItems(store.local(), "n", renaming, secrets));
    return run(
        new ChangeSet("n", changes, ANN)
            .withOrigin(Origin.DIRECT.withRenaming(renaming))
            .withReveal(item -> true));
  }

  private long undo(long revision) {
    List<ItemChange> changes = new Rollback(store.local(), "n").undo(revision);
    return run(new ChangeSet("n", changes, ANN).withRule(RollbackHarms.ofUndo()));
  }

  private long run(ChangeSet changeSet) {
    var outcome = pipeline.prepare(store.local(), changeSet, DIRECT).run().join();
    assertNull(outcome.rejection());
    return outcome.revision();
  }

  private void write(String item, String... contents) {
    for (String content : contents) {
      put(item, content);
    }
  }

  private void putFile(String item, String text, MetadataChange metadata) {
    put(item, Content.inferType(item).orElseThrow(), text, metadata);
  }

  private WriteResult rollBack(String item, long number) {
    return items.withRevealPermission().rollback("n", item, number, ANN, ANY).join();
  }

  /** Returns each release as "number name content". */
  private List<String> past(String item) {
    return Past.of(store.local(), "n", item).stream()
        .map(at -> "%d %s %s".formatted(at.number(), at.name(), at.node().data().utf8()).strip())
        .toList();
  }

  private List<String> timeline() {
    return new ChangeTimeline(store.local(), "n", item -> true, null, null)
        .page(Long.MAX_VALUE, 100).entries().stream().map(at -> at.outcome().text()).toList();
  }

  private void retain(Integer releasesMax, Integer days) {
    var retention = new Retention.Update(releasesMax, days, null);
    var update = new Namespaces.NamespaceUpdate("", retention, null, NamespaceQuota.Update.NONE);
    new Namespaces(store).put("n", update, ANY).join();
  }

  private void reapAfter(long millis) {
    skippedMillis += millis;
    List<Change> claim =
        List.of(
            new Change.Ensure(LeaderTerm.PATH, NodeLifetime.persistent()),
            new Change.SetData(LeaderTerm.PATH, Bytes.EMPTY));
    store.submit(new Command.Transact(List.of(), claim)).join();
    var reaper =
        new JobRunner(store, Runnable::run, leader -> new HistoryReaper(leader, store.clock()));
    reaper.begin(new LeaderTerm(store.local().revision()));
    reaper.tick(0);
  }

  private List<Long> dates(String item) {
    return List.of(
        ItemDates.createdMillis(store.local(), "n", item, node(item)),
        ItemDates.modifiedMillis(store.local(), "n", item, node(item)));
  }

  private void schema(String target, Scope scope, String json) {
    var result = new SchemaWriter(store).put("n", target, scope, Bytes.utf8(json), false, ANY);
    assertInstanceOf(WriteResult.Written.class, result.join());
  }

  private List<String> schemas() {
    return Schemas.page(store.local(), "n", "", 100, any -> true).entries().stream()
        .map(Schemas.Schema::target)
        .toList();
  }

  @Test
  void theNumbersGoOnThroughAChainAndBack() {
    write("a", "x", "y");
    rename("a", "b");
    write("b", "z");
    rename("b", "c");
    rename("c", "a");
    write("a", "w");
    assertEquals(List.of("7 a w", "6 a z", "5 c z", "4 b z", "3 b y", "2 a y", "1 a x"), past("a"));
  }

  @Test
  void aUsedNameKeepsItsOwnNumbers() {
    write("b", "earlier");
    items.delete("n", "b", ANN, ANY).join();
    write("a", "x", "y", "z");
    long last = store.local().revision();
    rename("a", "b");
    assertEquals(
        List.of(
            "4 b z", -last + " a z", 1 - last + " a y", 2 - last + " a x", "2 b", "1 b earlier"),
        past("b"));
    rollBack("b", 1 - last);
    assertEquals(Map.of("b", "y"), contents());
  }

  @Test
  void anEarlierReleaseIsRestoredUnderTheNewNameAndTheRenameStands() {
    write("a", "x", "y");
    long rename = rename("a", "b");
    write("b", "z");

    var refusal = assertInstanceOf(WriteResult.Rejected.class, rollBack("a", 1));
    assertTrue(refusal.detail().contains("config rename b a"), refusal::detail);
    assertInstanceOf(WriteResult.Written.class, rollBack("b", 1));

    assertEquals(Map.of("b", "x"), contents());
    assertEquals(List.of("published", "rolled-back", "published"), timeline().subList(0, 3));
    assertEquals(
        ErrorCode.BASE_MOVED, assertThrows(MusterException.class, () -> undo(rename)).code());
  }

  @Test
  void theOldNameCanBeRestoredOnceTheItemIsDeleted() {
    write("a", "x");
    rename("a", "b");
    items.delete("n", "b", ANN, ANY).join();
    rollBack("a", 1);
    assertEquals(Map.of("a", "x"), contents());
  }

  @Test
  void aSecretOfAFormerNameIsEncryptedForTheNewOne() {
    put("a", "text/plain", "first", SECRET);
    put("a", "second");
    rename("a", "b");
    rollBack("b", 1);
    assertEquals("first", secrets.decrypt(store.local(), "n", "b", node("b").data()).utf8());
  }

  @Test
  void anUndoneRenameCanBeRedone() {
    write("a", "x", "y");
    long undo = undo(rename("a", "b"));
    assertEquals(List.of("published", "rolled-back"), timeline().subList(0, 2));
    undo(undo);
    assertEquals(List.of("5 b y", "4 a y", "3 b y", "2 a y", "1 a x"), past("b"));
  }

  @Test
  void anApplicationsRollbackTakesBackARenameToANameThatItDoesNotRead() {
    putFile("cart.yaml", "a: 1", MetadataChange.NONE);
    putFile("cart-prod.yaml", "a: 2", SECRET);
    var start = Point.ofRevision(store.local().revision());
    rename("cart-prod.yaml", "cart-prod.yaml.bak");
    rename("cart-prod.yaml.bak", "attic");

    var changes = new Rollback(store.local(), "n").to(start, "cart", true);
    run(new ChangeSet("n", changes, ANN).withRule(RollbackHarms.toPoint("cart")));

    assertEquals(Set.of("cart.yaml", "cart-prod.yaml"), contents().keySet());
  }

  @Test
  void aReadAtATimeFollowsTheRename() {
    write("a", "x");
    long then = node("a").stat().modifiedMillis();
    skippedMillis += DAY;
    write("a", "y");
    rename("a", "b");
    assertEquals(1, Past.at(store.local(), "n", "b", then).number());
    assertNull(Past.at(store.local(), "n", "b", then - 1));
  }

  @Test
  void thePastOutlivesTheOldNameAndEndsWithTheItem() {
    write("a", "x", "y");
    rename("a", "b");
    rename("b", "c");
    reapAfter(100 * DAY);
    assertEquals(List.of("4 c y", "3 b y", "2 a y", "1 a x"), past("c"));

    items.delete("n", "c", ANN, ANY).join();
    reapAfter(DAY);
    assertEquals(5, past("c").size());
    reapAfter(100 * DAY);
    assertEquals(Map.of(), store.local().tree().children(Releases.path("n")));
  }

  @Test
  void theLimitsApplyToTheWholePast() {
    retain(3, 10);
    write("a", "x", "y", "z");
    rename("a", "b");
    reapAfter(0);
    assertEquals(List.of("4 b z", "3 a z", "2 a y"), past("b"));
    reapAfter(11 * DAY);
    assertEquals(List.of("4 b z"), past("b"));
    assertEquals(List.of(), past("a"));
  }

  @Test
  void theNextItemOfTheOldNameDisplacesOnlyItsOwnReleases() {
    retain(3, null);
    write("a", "x", "y");
    rename("a", "b");
    for (int i = 0; i < 60; i++) {
      write("a", "other " + i);
    }
    assertTrue(past("a").size() < 25, () -> past("a").toString());
    reapAfter(0);
    assertEquals(List.of("3 b y", "2 a y", "1 a x"), past("b"));
    assertEquals(6, past("a").size());
  }

  @Test
  void aPurgeCoversTheFormerNamesButNotTheirNextItems() {
    write("a", "x");
    rename("a", "b");
    rename("b", "c");
    write("a", "other", "another");
    items.purgeHistory("n", "c", ANY).join();
    assertEquals(List.of("3 c x"), past("c"));
    assertEquals(List.of(), past("b"));
    assertEquals(List.of("4 a another", "3 a other"), past("a"));
  }

  @Test
  void theDatesStayUntilTheItemChangesOrIsDeleted() {
    put("a", "text/plain", "first", SECRET);
    skippedMillis += DAY;
    put("a", "second");
    List<Long> dates = dates("a");
    skippedMillis += DAY;
    rename("a", "b");
    undo(rename("b", "c"));
    items.purgeHistory("n", "b", ANY).join();
    assertEquals(dates, dates("b"));

    put("b", "third");
    assertEquals(List.of(dates.getFirst(), node("b").stat().modifiedMillis()), dates("b"));
    items.delete("n", "b", ANN, ANY).join();
    put("b", "new");
    long now = node("b").stat().createdMillis();
    assertEquals(List.of(now, now), dates("b"));
  }

  @Test
  void schemasFollowAndReturn() {
    putFile("old/eu/a.json", "{\"a\": 1}", MetadataChange.NONE);
    schema("old", Scope.PREFIX, "{\"required\": [\"a\"]}");
    schema("old/eu/a.json", Scope.ITEM, "{\"maxProperties\": 1}");
    long rename = rename("old", "new");
    assertEquals(List.of("new", "new/eu/a.json"), schemas());
    undo(rename);
    assertEquals(List.of("old", "old/eu/a.json"), schemas());
  }

  @Test
  void aFoldersSchemaStaysIfOnlyItsItemMoves() {
    putFile("x/a.json", "{}", MetadataChange.NONE);
    schema("x", Scope.PREFIX, "{}");
    undo(rename("x/a.json", "y/a.json"));
    rename("x/a.json", "y/a.json");
    assertEquals(List.of("x"), schemas());
    rename("y/a.json", "x/a.json");
    assertEquals(List.of("x"), schemas());
  }

  @ParameterizedTest
  @CsvSource({"used, would also cover", "strict, has another schema"})
  void aSchemaThatCannotFollowRefusesTheRename(String to, String reason) {
    putFile("old/a.json", "{}", MetadataChange.NONE);
    putFile("used/b.json", "{}", MetadataChange.NONE);
    schema("old", Scope.PREFIX, "{}");
    schema("strict", Scope.PREFIX, "{\"maxProperties\": 1}");
    String detail = assertThrows(MusterException.class, () -> rename("old", to)).detail();
    assertTrue(detail.contains(reason), detail);
  }

  @Test
  void includesAreRewrittenInEveryFormatAndNothingElseIs() {
    Map<String, String> files = new TreeMap<>();
    files.put("@/db.yaml", "muster.include: @/pool.yaml # not old/pool.yaml");
    files.put("@/pool.yaml", "pool: 1");
    files.put("older/db.yaml", "path: old/db.yaml # no include");
    files.put(
        "a.yaml",
        "path: old/db.yaml\r\nmuster:\r\n  include:\r\n  - older/db.yaml\r\n  - '@/db.yaml'\r\n---\r\nmuster.include: [@/pool.yaml, '@/no.yaml?']");
    files.put("b.properties", "%prod.muster.include=@/db.yaml, \\\n  @/pool.yaml\n");
    files.put("c.json", "{\"muster\": {\"include\": [\"@/db.yaml\"]}}");
    files.put("d.toml", "[muster]\ninclude = \"@/db.yaml\"");
    files.put("e.conf", "muster { \"include\" = \"@/db.yaml\" }");
    files.forEach((name, text) ->
        putFile(name.replace("@", "old"), text.replace("@", "old"), MetadataChange.NONE));
    Map<String, String> before = contents();

    long rename = rename("old", "new");

    Map<String, String> expected = new TreeMap<>();
    files.forEach((name, text) -> expected.put(name.replace("@", "new"), text.replace("@", "new")));
    assertEquals(expected, contents());
    undo(rename);
    assertEquals(before, contents());
  }

  @Test
  void aSecretsIncludeIsRewritten() {
    putFile("db.yaml", "a: 1", MetadataChange.NONE);
    putFile("cart.yaml", "muster.include: db.yaml", SECRET);
    rename("db.yaml", "shared/db.yaml");
    Bytes text = secrets.decrypt(store.local(), "n", "cart.yaml", node("cart.yaml").data());
    assertEquals("muster.include: shared/db.yaml", text.utf8());
  }

  @ParameterizedTest
  @CsvSource({
    "'name: &db db.yaml\nmuster.include: *db', new.yaml",
    "'muster.include: db.yaml', 'a #b.yaml'"
  })
  void anIncludeThatCannotBeRewrittenRefusesTheRename(String text, String to) {
    putFile("db.yaml", "a: 1", MetadataChange.NONE);
    putFile("cart.yaml", text, MetadataChange.NONE);
    var refusal = assertThrows(MusterException.class, () -> rename("db.yaml", to));
    assertEquals(ErrorCode.INAPPLICABLE_CHANGE, refusal.code());
  }

  @ParameterizedTest
  @CsvSource({
    "db/pool.yaml, app/db/pool.yaml, app/db/size.yaml, true",
    "optional:db/pool.yaml, app/db, app/store, true",
    "db/, app/db, app/store, true",
    "../app/db/pool.yaml, app, shop, true",
    "db/pool.yaml, app/cart.yaml, cart.yaml, true",
    "db/pool.yaml, app, shop, false",
    "db/pool.yaml, app/cart.yaml, app/till.yaml, false",
    "db/pool.yaml;store/pool.yaml, app/db, app/store, false",
    "'configserver:http://localhost,missing.yaml', app/cart.yaml, cart.yaml, false"
  })
  void aRenameIsRefusedIfASpringImportWouldMissItsFile(
      String imports, String from, String to, boolean isRefused) {
    putFile("app/db/pool.yaml", "a: 1", MetadataChange.NONE);
    putFile("app/cart.yaml", "spring.config.import: " + imports, MetadataChange.NONE);
    if (isRefused) {
      var refusal = assertThrows(MusterException.class, () -> rename(from, to));
      assertEquals(ErrorCode.INAPPLICABLE_CHANGE, refusal.code());
      assertEquals("app/cart.yaml", refusal.member("item"));
    } else {
      rename(from, to);
      assertTrue(contents().keySet().stream().anyMatch(name -> name.startsWith(to)));
    }
  }

  @Test
  void theLargestFolderIsRenamedInOneRevision() {
    Map<String, String> files = new TreeMap<>();
    for (int i = 0; i < ConfigLimits.FOLDER_ITEMS_MAX; i++) {
      files.put("old/file-%d.txt".formatted(i), "x");
    }
    prepare(files, DIRECT).run().join();
    long rename = rename("old", "new");
    assertEquals(2 * files.size(), Releases.createdBy(store.local(), "n", rename).size());
  }
}
