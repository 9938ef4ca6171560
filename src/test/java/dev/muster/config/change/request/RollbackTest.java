package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.InterleavingStore;
import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.PastStates;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.HistoryReaper;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Point;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Roster;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Going back to a revision or a time, and the records that this needs. */
class RollbackTest extends PipelineFixture {
  /** Publishes names and contents as one import. */
  private long publishFiles(String... files) {
    List<ItemChange> changes = new ArrayList<>();
    for (int i = 0; i < files.length; i += 2) {
      String text = files[i + 1];
      changes.add(
          new ItemChange(
              files[i],
              text == null
                  ? ItemEdits.DELETE
                  : ItemEdits.put(
                      new Content("application/yaml", Bytes.utf8(text)),
                      MetadataChange.NONE,
                      ItemVersion.Validation.STRICT)));
    }
    var changeSet = new ChangeSet("n", changes, ANN).withOrigin(Origin.of(Origin.Kind.IMPORT));
    return pipeline.prepare(store.local(), changeSet, DIRECT).run().join().revision();
  }

  private Rollback rollback() {
    return new Rollback(store.local(), "n");
  }

  private long run(List<ItemChange> changes) {
    return prepare(changes, DIRECT).run().join().revision();
  }

  private long to(long revision, String app) {
    return run(rollback().to(Point.ofRevision(revision), app, true));
  }

  private static void assertRefused(ErrorCode code, Executable rollback) {
    assertEquals(code, assertThrows(MusterException.class, rollback).code());
  }

  private void purge(String item) {
    assertInstanceOf(WriteResult.Deleted.class, items.purgeHistory("n", item, ANY).join());
  }

  @Test
  void changesAreRolledBackOneAfterAnotherAndRepeatingThatChangesNothing() {
    publishFiles("till.yml", "pool: 4");
    long bad = publishFiles("till.yml", "pool: 0");
    long later = publishFiles("till.yml", "pool: 0\nlanes: 2");
    assertRefused(ErrorCode.BASE_MOVED, () -> rollback().undo(bad));
    run(rollback().undo(later));
    long last = run(rollback().undo(bad));
    assertEquals(Map.of("till.yml", "pool: 4"), contents());
    assertEquals(List.of(), rollback().undo(bad));
    assertEquals(List.of(), rollback().undo(later));
    assertEquals(List.of(), rollback().to(Point.ofRevision(bad - 1), null, true));

    run(rollback().undo(last));
    assertEquals(Map.of("till.yml", "pool: 0"), contents());
  }

  @Test
  void everyPointOfARandomHistoryCanBeRestored() {
    for (int seed = 0; seed < 10; seed++) {
      Random random = new Random(seed);
      SortedMap<Long, Map<String, String>> past =
          new TreeMap<>(Map.of(store.local().revision(), contents()));
      for (int i = 0; i < 20; i++) {
        if (random.nextInt(3) == 0) {
          long point = List.copyOf(past.keySet()).get(random.nextInt(past.size()));
          to(point, null);
          assertEquals(past.get(point), contents());
        } else {
          String item = seed + "/" + random.nextInt(3) + ".yml";
          publishFiles(
              item,
              random.nextInt(4) == 0 ? null : "v: " + i,
              seed + "/other.yml",
              "v: " + random.nextInt(3));
        }
        past.put(store.local().revision(), contents());
      }
    }
  }

  @Test
  void anApplicationGetsBackItsOwnSharedAndFormerlyIncludedItems() {
    long good =
        publishFiles(
            "application.yml",
            "a: 1",
            "till.yml",
            "muster.include: lib/db.yml",
            "lib/db.yml",
            "db: 1",
            "gate.yml",
            "g: 1");
    publishFiles("till.yml", "t: 2", "lib/db.yml", null, "till-prod.yml", "p: 1");
    publishFiles("gate.yml", "g: 2");
    publishFiles("application.yml", "a: 2");
    to(good, "till");
    assertEquals(
        Map.of(
            "application.yml",
            "a: 1",
            "till.yml",
            "muster.include: lib/db.yml",
            "lib/db.yml",
            "db: 1",
            "gate.yml",
            "g: 2"),
        contents());
    assertRefused(ErrorCode.UNKNOWN_APPLICATION, () -> to(good, "tlil"));
  }

  @Test
  void undoingAnOlderChangeNamesTheApplicationsThatGetAMix() {
    publishFiles("till.yml", "a: 1", "till-prod.yml", "b: 1");
    long older = publishFiles("till.yml", "a: 2");
    long newer = publishFiles("till-prod.yml", "b: 2");
    assertEquals(
        Set.of("till"), PastStates.mixedBy(prepare(rollback().undo(older), DIRECT).plan()));
    assertEquals(Set.of(), PastStates.mixedBy(prepare(rollback().undo(newer), DIRECT).plan()));
  }

  @Test
  void aRollbackIsRefusedIfOneOfItsItemsHasLostItsHistory() {
    long first = publishFiles("till.yml", "a: 1", "till-prod.yml", "b: 1", "gate.yml", "c: 1");
    long second = publishFiles("till.yml", "a: 2", "till-prod.yml", "b: 2");
    publishFiles("till-prod.yml", "b: 3", "gate.yml", "c: 2");
    purge("till-prod.yml");
    assertRefused(ErrorCode.UNKNOWN_RELEASE, () -> rollback().undo(second));
    assertRefused(ErrorCode.UNKNOWN_RELEASE, () -> to(first, null));
    assertRefused(ErrorCode.UNKNOWN_RELEASE, () -> to(first, "till"));
    to(first, "gate");
    assertEquals("c: 1", contents().get("gate.yml"));
  }

  @Test
  void aDeletedItemWithoutAHistoryIsNotSilentlyLeftOut() {
    long first = publishFiles("till.yml", "a: 1", "till-prod.yml", "b: 1", "gate.yml", "c: 1");
    long deletion = publishFiles("till-prod.yml", null);
    purge("till-prod.yml");
    publishFiles("till.yml", "a: 2", "gate.yml", "c: 2");
    assertRefused(ErrorCode.UNKNOWN_RELEASE, () -> to(first, "till"));
    to(first, "gate");
    to(deletion, null);
    assertEquals(Map.of("till.yml", "a: 1", "gate.yml", "c: 1"), contents());
  }

  @Test
  void aRecordIsDeletedWithTheLastOfItsReleases() {
    long first = publishFiles("a.yml", "a: 1", "b.yml", "b: 1");
    publishFiles("a.yml", "a: 2", "b.yml", "b: 2");
    var reaper =
        new JobRunner(
            store, Runnable::run, leadership -> new HistoryReaper(leadership, store.clock()));
    var claim =
        List.<Change>of(
            new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
            new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())));
    var term =
        new LeaderTerm(
            ((Reply.Done) store.submit(new Command.Transact(List.of(), claim)).join()).revision());
    for (String item : List.of("a.yml", "b.yml")) {
      assertEquals(1, ChangeRecord.at(store.local(), "n", first).count());
      purge(item);
      reaper.begin(term);
      reaper.tick(0);
    }
    Await.until(
        "the record is gone", () -> ChangeRecord.newestFirst(store.local(), "n").count() == 1);
  }

  @Test
  void goingBackEndsACanaryEvenIfNothingElseHasChanged() {
    long before = publishFiles("till.yml", "a: 1", "gate.yml", "b: 1");
    var plan = RolloutPlan.of(RolloutSteps.parse("10:1h,100"), Selector.all(), 0);
    for (String item : List.of("till.yml", "gate.yml")) {
      new RolloutWriter(store)
          .put("n", item, new Content("application/yaml", Bytes.utf8("c: 2")), plan, 0, ANN, ANY)
          .join();
    }
    to(before, "till");
    assertEquals(
        List.of("gate.yml"),
        ChangeRollout.list(store.local(), "n").stream().map(at -> at.first().item()).toList());
    assertEquals(
        List.of("aborted [till.yml]", "rolling-out [gate.yml]", "published [gate.yml, till.yml]"),
        new ChangeTimeline(store.local(), "n", any -> true, null, null)
            .page(Long.MAX_VALUE, 5).entries().stream()
                .map(at -> at.outcome().text() + " " + at.record().items())
                .toList());
    var aborted =
        new ChangeTimeline(store.local(), "n", any -> true, null, null)
            .page(Long.MAX_VALUE, 1)
            .entries()
            .get(0);
    assertTrue(aborted.record().canary().reason().contains("rollback"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manyStartingCanariesDoNotDefeatARollback(boolean isOfOneItem) {
    long before = publishFiles("till.yml", "a: 1");
    long latest = publishFiles("till.yml", "a: 2");
    var plan = RolloutPlan.of(RolloutSteps.parse("10:1h,100"), Selector.all(), 0);
    new RolloutWriter(store)
        .put(
            "n", "till.yml", new Content("application/yaml", Bytes.utf8("a: 3")), plan, 0, ANN, ANY)
        .join();
    for (int i = 0; i < 50; i++) {
      concurrentWrites.add(() -> {
        List<Change> seat =
            ChangeRollout.find(store.local(), "n", "till.yml").setRoster(Roster.EMPTY);
        store.submit(new Command.Transact(List.of(), seat)).join();
      });
    }
    if (isOfOneItem) {
      new DirectChanges(InterleavingStore.wrap(store, concurrentWrites))
          .rollback("n", "till.yml", 1, ANN, new Precondition.Modified(latest))
          .join();
    } else {
      to(before, null);
    }
    assertEquals(Map.of("till.yml", "a: 1"), contents());
    assertEquals(List.of(), ChangeRollout.list(store.local(), "n"));
  }
}
