package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.Rename;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.RollbackHarms;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.change.request.ChangePipeline.Route;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.history.FormerNames;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Point;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.history.Renaming;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Renames on the path that all changes take, and the links between the histories. */
class RenameTest extends PipelineFixture {
  private static final MetadataChange SECRET = new MetadataChange(null, null, null, true);
  private static final Route CANARY =
      new Route(
          ReviewMode.ALWAYS,
          RolloutPlan.of(RolloutSteps.parse("50:1h,100"), Selector.all(), 0),
          "ann",
          0);

  private ChangeSet changeSet(String from, String to) {
    var renaming = new Renaming(from, to);
    return new ChangeSet("n", Rename.changes(store.local(), "n", renaming), ANN)
        .withOrigin(Origin.DIRECT.withRenaming(renaming));
  }

  private Submission.Outcome rename(String from, String to, Route route) {
    ChangeSet changeSet = changeSet(from, to).withReveal(item -> true);
    return pipeline.prepare(store.local(), changeSet, route).run().join();
  }

  private long rename(String from, String to) {
    return rename(from, to, DIRECT).revision();
  }

  private long undo(long revision) {
    List<ItemChange> changes = new Rollback(store.local(), "n").undo(revision);
    var changeSet = new ChangeSet("n", changes, ANN).withRule(RollbackHarms.ofUndo());
    return pipeline.prepare(store.local(), changeSet, DIRECT).run().join().revision();
  }

  private Release latest(String item) {
    return Objects.requireNonNull(Releases.latest(store.local(), "n", item));
  }

  private Set<String> formerNames(String item) {
    return FormerNames.of(store.local(), "n", item);
  }

  private String reveal(String item) {
    return secrets.decrypt(store.local(), "n", item, node(item).data()).utf8();
  }

  private void purge(String item) {
    assertInstanceOf(WriteResult.Deleted.class, items.purgeHistory("n", item, ANY).join());
  }

  private void assertLinked(String from, String to) {
    assertEquals(to, latest(from).renamedTo());
    assertEquals(from, latest(to).renamedFrom());
    assertEquals(latest(from).revision(), latest(to).revision());
    assertTrue(formerNames(to).contains(from));
  }

  private void assertRebaseRefused(long request, String reason) {
    WriteResult result = requests.rebase("n", request, new Actor("ann", any -> {})).join();
    var rejected = assertInstanceOf(WriteResult.Rejected.class, result);
    assertEquals(ErrorCode.BASE_MOVED, rejected.code());
    assertTrue(rejected.detail().contains(reason), rejected::detail);
  }

  @Test
  void aFolderMovesInOneRevisionWithAllThatItsItemsHave() {
    var labels = new TreeMap<>(Map.of("consul.flags", "42", "team", "pay"));
    var metadata = new MetadataChange("team-pay", "limits", labels, null);
    put("cart", "itself");
    put("cart/eu/a.properties", "text/x-java-properties; charset=GBK", "a=1", metadata);
    put("cart/db.txt", "text/plain", "hunter2", SECRET);
    put("carts/other.txt", "stays");
    Node before = node("cart/eu/a.properties");

    long revision = rename("cart", "shop/basket");

    assertEquals(
        Set.of(
            "carts/other.txt", "shop/basket", "shop/basket/db.txt", "shop/basket/eu/a.properties"),
        contents().keySet());
    Node after = node("shop/basket/eu/a.properties");
    assertEquals(before.attributes(), after.attributes());
    assertEquals(before.data(), after.data());
    assertEquals("hunter2", reveal("shop/basket/db.txt"));
    assertEquals(6, Releases.createdBy(store.local(), "n", revision).size());
    assertLinked("cart/db.txt", "shop/basket/db.txt");

    undo(revision);
    assertEquals(before.attributes(), node("cart/eu/a.properties").attributes());
    assertEquals("hunter2", reveal("cart/db.txt"));
    assertEquals(4, contents().size());
    assertLinked("shop/basket/db.txt", "cart/db.txt");
  }

  @ParameterizedTest
  @CsvSource({
    "cart.yaml, Cart.yaml",
    "cart.yaml, cart.yml",
    "cart.yaml, cart.yaml.bak",
    "cart.yaml, team/cart.yaml",
    "team/eu/pay.yaml, team/eu/Pay.yaml",
    "good.txt, good.json"
  })
  void acceptsOrdinaryNames(String from, String to) {
    putExamples();
    String content = contents().get(from);
    rename(from, to);
    assertEquals(content, contents().get(to));
    assertNull(contents().get(from));
  }

  @Test
  void aFolderCanJoinAnotherOrItsParent() {
    putExamples();
    rename("team/eu", "team");
    assertTrue(contents().keySet().containsAll(Set.of("team/pay.yaml", "team/us/pay.yaml")));
  }

  @ParameterizedTest
  @CsvSource({
    "cart.yaml, good.txt, INAPPLICABLE_CHANGE",
    "team/eu, team/us, INAPPLICABLE_CHANGE",
    "team, cart.yaml, INAPPLICABLE_CHANGE",
    "cart.yaml, team, INAPPLICABLE_CHANGE",
    "cart.yaml, cart.properties, INAPPLICABLE_CHANGE",
    "bad.txt, bad.json, INVALID_CONTENT",
    "team, team, INVALID_PARAMETER",
    "team, team/old, INVALID_PARAMETER",
    "tea, other, UNKNOWN_ITEM"
  })
  void refusesAndWritesNothing(String from, String to, ErrorCode code) {
    putExamples();
    long revision = store.local().revision();
    assertEquals(code, assertThrows(MusterException.class, () -> rename(from, to)).code());
    assertEquals(revision, store.local().revision());
  }

  private void putExamples() {
    for (String item : List.of("cart.yaml", "team/eu/pay.yaml", "team/us/pay.yaml")) {
      put(item, "application/yaml", "name: " + item, MetadataChange.NONE);
    }
    put("good.txt", "{}");
    put("bad.txt", "{");
  }

  @Test
  void aSecretMovesOnlyIfItMayBeRevealed() {
    put("a", "text/plain", "hunter2", SECRET);
    Submission submission =
        pipeline.prepare(store.local(), changeSet("a", "b").withReveal("b"::equals), DIRECT);
    assertEquals(List.of(ErrorCode.NOT_ALLOWED), codes(submission.blockers()));
  }

  @ParameterizedTest
  @CsvSource({"d/a, d/a d/b", "e/a, d/a d/b e/a"})
  void aConcurrentWriteOfEitherNameDefeatsTheWholeRename(String written, String expected) {
    put("d/a", "1");
    put("d/b", "2");
    concurrentWrites.add(() -> put(written, "theirs"));
    assertTrue(rename("d", "e", DIRECT).published().isEmpty());
    assertEquals(expected, String.join(" ", contents().keySet()));
    assertEquals("theirs", contents().get(written));
  }

  @Test
  void aNameWithAHistoryContinuesIt() {
    put("b", "earlier");
    prepare(List.of(new ItemChange("b", ItemEdits.DELETE)), DIRECT).run().join();
    put("a", "1");
    long revision = rename("a", "b");
    assertEquals(3, latest("b").number());
    undo(revision);
    assertEquals(Map.of("a", "1"), contents());
  }

  @Test
  void onlyASecretTakesTheNameOfADeletedSecret() {
    put("b", "text/plain", "earlier", SECRET);
    prepare(List.of(new ItemChange("b", ItemEdits.DELETE)), DIRECT).run().join();
    put("a", "1");
    assertEquals(
        ErrorCode.INAPPLICABLE_CHANGE,
        assertThrows(MusterException.class, () -> rename("a", "b")).code());
    put("a", "text/plain", "1", SECRET);
    rename("a", "b");
    assertEquals("1", reveal("b"));
  }

  @Test
  void formerNamesOutliveTheMiddleOfAChain() {
    put("a", "1");
    rename("a", "b");
    rename("b", "c");
    put("a", "another item");
    assertEquals(Set.of("a", "b"), formerNames("c"));
    assertEquals(Set.of(), formerNames("a"));
    purge("b");
    assertEquals(Set.of("a"), formerNames("c"));
    purge("a");
    assertEquals(Set.of(), formerNames("c"));
  }

  @Test
  void renamesInACircleAndBackInTimeNameEachOtherNameOnce() {
    put("a", "1");
    long start = store.local().revision();
    rename("a", "b");
    rename("b", "a");
    assertEquals(Set.of("b"), formerNames("a"));
    rename("a", "c");
    rename("c", "d");
    var changes = new Rollback(store.local(), "n").to(Point.ofRevision(start), null, true);
    prepare(changes, DIRECT).run().join();
    assertEquals(Set.of("b", "c", "d"), formerNames("a"));
  }

  @Test
  void aReviewedRenameKeepsItsLinksThroughACanaryThatIsTriedTwice() {
    put("a", "text/plain", "hunter2", SECRET);
    long request = rename("a", "b", CANARY).request();
    var rollouts = new RolloutWriter(store, secrets);
    publish(request);
    assertInstanceOf(WriteResult.Deleted.class, rollouts.abort("n", "a", ANN, ANY).join());
    assertEquals(Set.of(), formerNames("b"));
    publish(request);
    assertEquals(Set.of("a"), contents().keySet());
    assertEquals(
        ErrorCode.ROLLOUT_UNDER_WAY,
        assertThrows(MusterException.class, () -> rename("a", "c")).code());
    rollouts.promote("n", "b", ANN, ANY, (state, rollout) -> true).join();
    assertEquals("hunter2", reveal("b"));
    assertLinked("a", "b");
  }

  @ParameterizedTest
  @CsvSource({"a", "b"})
  void aRequestedRenameIsNeitherPublishedNorRebasedOnceOneOfItsNamesIsWritten(String written) {
    put("a", "1");
    long request = rename("a", "b", REVIEWED).request();
    put(written, "text/plain", "1", SECRET);
    assertInstanceOf(WriteResult.Rejected.class, publish(request));
    assertRebaseRefused(request, "rename again");
  }

  @Test
  void anOpenRequestDoesNotBringTheOldNameBack() {
    put("a", "1");
    long request = prepare(Map.of("a", "2"), REVIEWED).run().join().request();
    rename("a", "b");
    assertInstanceOf(WriteResult.Rejected.class, publish(request));
    assertRebaseRefused(request, "renamed to 'b'");
  }

  @Test
  void aCorrectedRequestIsStillARename() {
    put("a", "1");
    long request = rename("a", "b", REVIEWED).request();
    var corrected = new Content("text/plain", Bytes.utf8("2"));
    List<Proposal> proposals =
        List.of(
            new Proposal("a", null, MetadataChange.NONE, null, null),
            new Proposal("b", corrected, MetadataChange.NONE, null, null));
    requests.revise("n", request, proposals, new Actor("ann", any -> {}), ANN).join();
    publish(request);
    assertLinked("a", "b");
  }
}
