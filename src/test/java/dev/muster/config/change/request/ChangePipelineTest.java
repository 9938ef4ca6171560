package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.change.request.ChangePipeline.Route;
import dev.muster.config.change.request.Submission.Outcome;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.supervision.controller.CanaryProgress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ChangePipelineTest extends PipelineFixture {
  private static final Route AUTO = new Route(ReviewMode.AUTO, null, "ann", 0);
  private static final MetadataChange SECRET = new MetadataChange(null, null, null, true);
  private static final MetadataChange OWNED =
      new MetadataChange("team", "why", new TreeMap<>(Map.of("for.zone", "a")), null);
  private static final RolloutPlan STEPS =
      RolloutPlan.of(RolloutSteps.parse("50:1h,100"), Selector.all(), 0);
  private static final Route CANARY = new Route(ReviewMode.NEVER, STEPS, "ann", 0);

  private static ItemChange change(String item, String text, MetadataChange metadata) {
    Content content = new Content("text/plain", Bytes.utf8(text));
    return new ItemChange(item, ItemEdits.put(content, metadata, Validation.STRICT));
  }

  private Releases.Release release(String item, long number) {
    return Objects.requireNonNull(Releases.find(store.local(), "n", item, number));
  }

  private Rollout rollout(String item) {
    return Objects.requireNonNull(Rollouts.find(store.local(), "n", item));
  }

  private void assertBlocked(Submission submission, ErrorCode... expected) {
    assertEquals(List.of(expected), codes(submission.blockers()));
    long revision = store.local().revision();
    assertEquals(expected[0], assertThrows(MusterException.class, submission::run).code());
    assertEquals(revision, store.local().revision());
  }

  @Test
  void publishesPutsAndDeletionsInOneRevision() {
    put("a/old", "1");
    put("gone/deep/x", "1");
    put("same", "s");
    long before = store.local().revision();
    Map<String, String> files = Map.of("a/new", "2", "gone", "now a file", "same", "s");

    Outcome outcome = prepare(files, AUTO).run().join();

    assertEquals(before + 1, store.local().revision());
    assertEquals(Set.of("a/new", "a/old", "gone", "gone/deep/x"), outcome.published().keySet());
    assertEquals(files, contents());
    assertTrue(node("gone").children().isEmpty());
  }

  @Test
  void leavesAloneWhatFilesDoNotSpecify() {
    put("web.yaml", "text/x-yaml; charset=utf-8", "a: 1", OWNED);
    put("flags.json", Content.TYPE_OPAQUE_VALUE, "{not json", MetadataChange.NONE);
    var attributes = node("web.yaml").attributes();

    assertFalse(prepare(contents(), DIRECT).hasChanges());

    prepare(Map.of("web.yaml", "a: 2", "flags.json", "{}"), DIRECT).run().join();
    assertEquals(attributes, node("web.yaml").attributes());
    assertEquals("application/json", Configs.contentType(node("flags.json")));
  }

  @Test
  void aCharsetBelongsToItsBytes() {
    put("a.txt", "text/plain; charset=ISO-8859-1", "plain", MetadataChange.NONE);
    prepare(Map.of("a.txt", "plain"), DIRECT).run().join();
    assertEquals("text/plain; charset=ISO-8859-1", Configs.contentType(node("a.txt")));
    prepare(Map.of("a.txt", "grüße"), DIRECT).run().join();
    assertEquals("grüße", Content.of(node("a.txt")).text());
  }

  @Test
  void confirmsAnIdenticalSecretOnlyWithTheRevealPermission() {
    put("db", "text/plain", "hunter2", SECRET);
    var changeSet = new ChangeSet("n", List.of(change("db", "hunter2", MetadataChange.NONE)), ANN);
    assertTrue(pipeline.prepare(store.local(), changeSet, DIRECT).hasChanges());
    assertFalse(
        pipeline.prepare(store.local(), changeSet.withReveal(any -> true), DIRECT).hasChanges());
  }

  @Test
  void listsEveryBlockerAndFailsWithTheFirst() {
    put("rolling", "1");
    Content canary = new Content("text/plain", Bytes.utf8("2"));
    new RolloutWriter(store).put("n", "rolling", canary, STEPS, 0, ANN, ANY).join();
    var freeze = new ChangeRule.Freeze(0, Long.MAX_VALUE / 1_000_000, "sale");
    configure(new NamespaceQuota.Update(1L, null), new ChangeRule.Update(1, List.of(freeze)));
    pipeline = new ChangePipeline(new ChangeRequests(store));
    ItemChange plain = change("rolling", "3", MetadataChange.NONE);

    assertBlocked(
        prepare(List.of(plain, change("db", "hunter2", SECRET)), DIRECT),
        ErrorCode.ROLLOUT_UNDER_WAY,
        ErrorCode.NO_MASTER_KEY,
        ErrorCode.NAMESPACE_FULL,
        ErrorCode.REVIEW_NEEDED,
        ErrorCode.FROZEN);

    Submission reviewed = prepare(List.of(plain), AUTO);
    assertEquals(List.of(), reviewed.blockers());
    assertEquals(
        List.of(ErrorCode.ROLLOUT_UNDER_WAY, ErrorCode.FROZEN), codes(reviewed.requestBlockers()));
    assertEquals(1, reviewed.run().join().request());
    assertEquals(List.of(), prepare(contents(), DIRECT).blockers(), "nothing changes");
  }

  @Test
  void countsAllItemsAgainstTheQuota() {
    put("old", "1");
    configure(new NamespaceQuota.Update(1L, 100_000L), ChangeRule.Update.NONE);
    assertEquals(List.of(), prepare(Map.of("new", "1"), DIRECT).blockers());
    configure(new NamespaceQuota.Update(100L, null), ChangeRule.Update.NONE);
    assertBlocked(prepare(files(20, 10_000, "x"), DIRECT), ErrorCode.NAMESPACE_FULL);
    assertBlocked(prepare(files(20, 10_000, "x"), REVIEWED), ErrorCode.NAMESPACE_FULL);
  }

  @Test
  void writesNothingIfAnItemChangesConcurrently() {
    put("a", "1");
    Submission submission = prepare(Map.of("a", "2", "b", "2"), DIRECT);
    concurrentWrites.add(() -> put("a", "concurrent"));

    Outcome outcome = submission.run().join();

    assertEquals(ErrorCode.REVISION_CONFLICT, Objects.requireNonNull(outcome.rejection()).code());
    assertEquals(Map.of("a", "concurrent"), contents());
  }

  @Test
  void plansAgainAfterAnUnrelatedChange() {
    Submission submission = prepare(Map.of("a", "1"), DIRECT);
    concurrentWrites.add(
        () -> configure(new NamespaceQuota.Update(5L, null), ChangeRule.Update.NONE));
    assertNull(submission.run().join().rejection());
    assertEquals(Map.of("a", "1"), contents());
  }

  @Test
  void anApprovalRuleThatIsSetConcurrentlyApplies() {
    Submission submission = prepare(Map.of("a", "1"), AUTO);
    concurrentWrites.add(
        () -> configure(NamespaceQuota.Update.NONE, new ChangeRule.Update(1, null)));
    assertEquals(
        ErrorCode.REVIEW_NEEDED,
        Objects.requireNonNull(submission.run().join().rejection()).code());
    assertEquals(Map.of(), contents());
  }

  @Test
  void replacesAnOpenRequestAndCommitsTheCallersChangesWithIt() {
    long first = prepare(Map.of("a", "1"), REVIEWED).run().join().request();
    Route replacing = new Route(ReviewMode.ALWAYS, null, "git", first);
    Path status = Path.of("/status");

    Outcome second =
        prepare(Map.of("b", "2"), replacing)
            .run(number -> List.of(Change.Create.persistent(status, Bytes.utf8("r" + number))))
            .join();

    assertEquals(first, second.request());
    assertEquals(2, request(first).version());
    Node written = Objects.requireNonNull(store.local().tree().find(status));
    assertEquals("r1", written.data().utf8());
    assertEquals(second.revision(), written.stat().createdRevision());
    publish(first);
    assertEquals(Map.of("b", "2"), contents());
    assertEquals(first + 1, prepare(Map.of("b", "3"), replacing).run().join().request());
  }

  @Test
  void theReleasesOfARequestedRollbackSaySo() {
    put("a", "1");
    put("a", "2");
    List<ItemChange> toFirst = List.of(new ItemChange("a", ItemEdits.rollback(1)));

    publish(prepare(toFirst, REVIEWED).run().join().request());
    publish(
        prepare(List.of(new ItemChange("a", ItemEdits.rollback(2))), CANARY)
            .run()
            .join()
            .request());
    assertNotNull(rollout("a"));
    new RolloutWriter(store)
        .promote(
            "n",
            "a",
            Publication.ANONYMOUS,
            ANY,
            CanaryProgress.trialCheck(new RegisteredInstances()))
        .join();

    for (long origin = 1; origin <= 2; origin++) {
      Releases.Release release = release("a", origin + 2);
      assertEquals(Releases.Action.ROLLED_BACK, release.action());
      assertEquals(origin, release.origin());
      assertEquals("" + origin, release.content().utf8());
      assertEquals("update\nchange request " + origin, release.publication().message());
    }
  }
}
