package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.audit.AuditedOperation;
import dev.muster.cluster.Await;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Point;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceProgress.Phase;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two unrelated applications in one repository, with a canary. */
class IndependentChangesTest extends CanaryFixture {
  private String first;

  @BeforeEach
  void follow() {
    followWithCanary(
        "", "application.yml", "size: 1", "till.yml", "pool: 4", "gate.yml", "open: 1");
    first = progress().current().id();
  }

  private String commitAs(String author, String... files) {
    repository.commit("Change", files);
    repository.git(
        "commit",
        "-q",
        "--amend",
        "--no-edit",
        "--author",
        author + " <" + author + "@example.com>");
    return repository.git("rev-parse", "HEAD");
  }

  private void promote(String item) {
    done(rollouts.promote(NS, item, Publication.ANONYMOUS, NONE, (state, rollout) -> true));
  }

  private void rollBackTo(long revision, String app) {
    List<ItemChange> changes =
        new Rollback(store.local(), NS).to(Point.ofRevision(revision), app, true);
    var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
    new ChangePipeline(new ChangeRequests(store, secrets))
        .prepare(store.local(), new ChangeSet(NS, changes, Publication.ANONYMOUS), route)
        .run()
        .join();
  }

  private Phase phaseOf(String commit) {
    return progress().ofPush(commit).phase();
  }

  @Test
  void aBadCommitInTheSameSyncDoesNotHaltAGoodOne() {
    String bad = commitAs("tom", "till.yml", "pool: 0");
    String good = commitAs("gina", "gate.yml", "open: 2");
    poll();
    report("victim", "till.yml", "cannot start");
    advance(0);
    assertEquals(Phase.ROLLING_OUT, phaseOf(good));
    promote("gate.yml");
    assertEquals(Phase.SYNCED, phaseOf(good));
    assertEquals(Phase.HALTED, phaseOf(bad));
    assertEquals("pool: 4 open: 2", content("till.yml") + " " + content("gate.yml"));
  }

  @Test
  void aCommitThatDoesNotParseHoldsUpOnlyItsApplication() {
    String broken = commitAs("tom", "till.yml", "pool: [");
    String later = commitAs("tina", "till-prod.yml", "pool: 9");
    String good = commitAs("gina", "gate.yml", "open: 2");
    poll();
    assertEquals(List.of("gate.yml"), rollout().itemNames());
    assertEquals(
        List.of(Phase.FAILED, Phase.FAILED, Phase.ROLLING_OUT),
        List.of(phaseOf(broken), phaseOf(later), phaseOf(good)));
  }

  @Test
  void aPushOfSeveralCommitsSucceedsOnlyWithAllOfThem() {
    commitAs("tom", "till.yml", "pool: 0");
    String last = commitAs("tom", "notes.txt", "Lower the pool");
    poll();
    promote("notes.txt");
    assertEquals(Phase.ROLLING_OUT, phaseOf(last));
    assertEquals(
        ErrorCode.NOT_FOUND, assertThrows(MusterException.class, () -> phaseOf("1234567")).code());
  }

  @Test
  void aCommitOfBothIsNeverSplitAndAnUnknownHistoryIsOneChange() {
    commitAs("tom", "till.yml", "pool: 5", "gate.yml", "open: 2");
    commitAs("gina", "gate-prod.yml", "open: 3");
    poll();
    assertEquals(List.of("gate-prod.yml", "gate.yml", "till.yml"), rollout().itemNames());
    promote();

    repository.git("reset", "-q", "--hard", first);
    commitAs("tom", "till.yml", "pool: 6");
    commitAs("gina", "gate.yml", "open: 7");
    poll();
    assertEquals(List.of("gate-prod.yml", "gate.yml", "till.yml"), rollout().itemNames());
  }

  @Test
  void aRollbackOfBothStaysForOneWhenTheOtherCommitsAgain() {
    long before = store.local().revision();
    String both = push("till.yml", "pool: 0", "gate.yml", "open: 2");
    promote();
    rollBackTo(before, null);
    assertEquals(Phase.HALTED, phaseOf(both));

    String again = commitAs("gina", "gate.yml", "open: 3");
    poll();
    promote();
    assertEquals("pool: 4 open: 3", content("till.yml") + " " + content("gate.yml"));
    assertEquals(Phase.SYNCED, phaseOf(again));
    assertEquals(Map.of("till.yml", Fingerprints.Drift.MODIFIED), progress().drift(store.local()));
  }

  @Test
  void aHotFixStaysWhenAnotherFileOfItsApplicationChanges() {
    edit("till.yml", "pool: 9");
    push("till-prod.yml", "lanes: 2");
    promote();
    assertEquals(Map.of("size", "1", "pool", "9", "lanes", "2"), values("till", false));
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals(Map.of("till.yml", Fingerprints.Drift.MODIFIED), progress().drift(store.local()));
  }

  @Test
  void aCommitAndItsRevertDoNotWaitForAnotherCanary() {
    push("gate.yml", "open: 2");
    long canary = rollout().first().revision();
    push("till.yml", "pool: 0");
    promote("till.yml");
    push("till.yml", "pool: 4");
    assertEquals("pool: 4", content("till.yml"));
    assertEquals(canary, rollout().first().revision());
  }

  @Test
  void aRevertGoesAheadOfASharedCanaryWhichThenStartsAgain() {
    push("till.yml", "pool: 0");
    promote();
    push("application.yml", "size: 2");
    push("till.yml", "pool: 4");
    assertEquals(Map.of("size", "1", "pool", "4"), values("till", false));
    assertEquals(Map.of("size", "2", "pool", "4"), values("till", true));
  }

  @Test
  void aRevertToAStateThatNeverRanTakesTheCanary() {
    push("till.yml", "pool: 5");
    promote();
    push("till-prod.yml", "lanes: 2");
    promote();
    push("till.yml", "pool: 4");
    assertEquals(Phase.ROLLING_OUT, progress().phase());
  }

  @Test
  void aNewerCommitReplacesTheCanaryAndARevertedOneFails() {
    String bad = push("till.yml", "pool: 0");
    push("till.yml", "pool: 8");
    assertEquals("8", values("till", true).get("pool"));
    String revert = push("till.yml", "pool: 4");
    assertNoRollout();
    assertEquals(List.of(Phase.FAILED, Phase.SYNCED), List.of(phaseOf(bad), phaseOf(revert)));
  }

  @Test
  void pinningAnEarlierCommitIsARollback() {
    for (String[] files :
        new String[][] {
          {"till.yml", "pool: 5", "till-prod.yml", "a: 1"},
          {"till.yml", "pool: 6", "gate.yml", "open: 2"}
        }) {
      push(files);
      promote();
    }
    followWith(Map.of("pin", first, "canary", canary("")));
    assertNoRollout();
    assertEquals(Map.of("size", "1", "pool", "4"), values("till", false));
    assertEquals(Phase.SYNCED, progress().phase());
  }

  @Test
  void aFixDuringAFreezeHasARequestThatCanBeForced() {
    setRule(0, new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale"));
    push("till.yml", "pool: 8");
    assertEquals(Phase.BLOCKED, progress().phase());
    var force =
        new AuditedOperation("change-request.force-publish", "request", "", "", "", Map.of());
    long request = progress().status().proposal().request();
    done(
        new ChangeRequests(store, secrets)
            .publish(NS, request, new ChangeRequests.Actor("root", any -> {}), force));
    tick();
    assertEquals(Phase.ROLLING_OUT, progress().phase());
    advance(STEP_MILLIS);
    Await.until("the promotion", () -> "pool: 8".equals(content("till.yml")));
  }

  @Test
  void theTimelineHasEachChangeWithItsCommitsAndOutcome() {
    long start = store.local().revision();
    String bad = push("till.yml", "pool: 0");
    String fix = push("till.yml", "pool: 8");
    promote();
    rollBackTo(start, "till");
    push("gate.yml", "open: 2");
    List<ChangeTimeline.Entry> entries =
        new ChangeTimeline(store.local(), NS, any -> true, Point.ofRevision(start), null)
            .page(Long.MAX_VALUE, 10)
            .entries();
    assertEquals(
        List.of(
            "GIT rolling-out [gate.yml]",
            "DIRECT published [till.yml]",
            "GIT rolled-back [till.yml]",
            "GIT replaced [till.yml]"),
        entries.stream()
            .map(at ->
                at.record().origin().kind() + " " + at.outcome().text() + " " + at.record().items())
            .toList());
    assertEquals(
        List.of(bad, fix),
        entries.get(2).record().origin().commits().stream().map(Origin.GitCommit::id).toList());
  }
}
