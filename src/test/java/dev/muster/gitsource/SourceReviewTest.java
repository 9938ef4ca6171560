package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.supervision.controller.CanaryProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Commits that go through change requests and canaries. */
class SourceReviewTest extends SourceFixture {
  private static final ChangeRequests.Actor ANN = new ChangeRequests.Actor("ann", any -> {});

  private final ChangeRequests requests = new ChangeRequests(store, secrets);
  private final RolloutWriter rollouts = new RolloutWriter(store, secrets);

  private ChangeRequest request(long number) {
    return ChangeRequest.find(store.local(), NS, number);
  }

  private void approve(long number) {
    write(
        new Change.SetAttributes(
            ChangeRequest.path(NS, number), request(number).approved("ann", clock())));
  }

  private void followWithCanary(String... files) {
    follow(files);
    follow("", "", new SourceSettings.Canary("10:1h,100", "", 0, ""));
  }

  private void promote(String item) {
    done(
        rollouts.promote(
            NS,
            item,
            Publication.ANONYMOUS,
            NONE,
            CanaryProgress.trialCheck(new RegisteredInstances())));
  }

  @Test
  void commitIsCurrentOnceItsRequestIsPublished() {
    String first = follow("a.txt", "1");
    setRule(1);
    String second = push("a.txt", "2");
    poll();
    assertEquals(Phase.IN_REVIEW, progress().phase());
    progress().requireNoFailure(ADMIN);
    assertEquals(first, progress().current().id());
    assertTrue(request(1).publication().message().contains(second));
    assertNull(request(2));
    approve(1);
    done(requests.publish(NS, 1, ANN, null));
    assertEquals(second, progress().current().id());
    assertEquals(Map.of(), progress().drift(store.local()));
    tick();
    assertEquals(second, progress().source().status().current().id());
  }

  @Test
  void newerCommitResetsApprovalsOnlyIfItChangesFiles() {
    follow("a.txt", "1", "b.yaml", "b: 1");
    setRule(1);
    push("a.txt", "2");
    approve(1);
    push();
    push("b.yaml", "b: [");
    assertEquals(Phase.FAILED, progress().phase());
    assertEquals(1, request(1).approvals().size());
    push("b.yaml", "b: 2");
    assertEquals(1, request(1).approvals().size(), "an independent commit has its own request");
    push("a.txt", "3", "b.yaml", "b: 3");
    assertEquals("withdrawn", request(2).state());
    assertEquals(Map.of(), request(1).approvals());
    assertEquals(
        List.of("a.txt", "b.yaml"),
        request(1).items().stream().map(ChangeRequest.Item::name).toList());
    String revert = push("a.txt", "1", "b.yaml", "b: 1");
    assertEquals("withdrawn", request(1).state());
    assertEquals(revert, progress().current().id());
    assertNull(request(3));
  }

  @Test
  void rejectedCommitIsProposedAgainOnlyOnRequest() {
    follow("a.txt", "1");
    setRule(1);
    push("a.txt", "2");
    write(
        new Change.SetAttributes(
            ChangeRequest.path(NS, 1), request(1).closed(ChangeRequest.Resolution.REJECTED)));
    sources.trigger(NS, false).join();
    push();
    assertEquals(Phase.REJECTED, progress().phase());
    assertEquals(ErrorCode.SYNC_FAILED, syncError().code());
    assertNull(request(2));
    sources.trigger(NS, true).join();
    tick();
    assertEquals(2, progress().status().proposal().request());
  }

  @Test
  void openRequestIsAppliedWhenApprovalsAreNoLongerNeeded() {
    follow("a.txt", "1");
    setRule(1);
    push("a.txt", "2");
    setRule(0);
    assertEquals(Phase.SYNCING, progress().phase());
    poll();
    assertEquals("2", content("a.txt"));
    assertEquals("withdrawn", request(1).state());
  }

  @Test
  void canaryCoversTheWholeCommitAndANewerOneReplacesIt() {
    followWithCanary("a.txt", "1", "old.txt", "1");
    String second = push("a.txt", "2", "old.txt", null, "new.txt", "1");
    assertEquals(Phase.ROLLING_OUT, progress().phase());
    assertEquals("1", content("a.txt"));
    assertEquals("1", content("old.txt"));
    assertNull(content("new.txt"));
    assertEquals(Map.of(), progress().drift(store.local()));
    promote("a.txt");
    assertEquals(second, progress().current().id());
    assertEquals("1", content("new.txt"));
    assertNull(content("old.txt"));
    assertEquals(Phase.SYNCED, progress().phase());

    push("a.txt", "3");
    String fourth = push("a.txt", "4");
    assertEquals(Phase.ROLLING_OUT, progress().phase());
    assertEquals(fourth, progress().status().proposal().commit().id());
    assertEquals("4", Rollouts.find(store.local(), NS, "a.txt").content().data().utf8());
  }

  @Test
  void canaryIncludesMetadata() {
    followWithCanary("a.txt", "1");
    push("a.txt", "2", ".muster.yaml", "items: {a.txt: {owner: cart}}");
    assertEquals("", owner("a.txt"));
    promote("a.txt");
    assertEquals("cart", owner("a.txt"));
  }

  private String owner(String item) {
    return ItemMetadata.of(Configs.find(store.local(), NS, item).attributes()).owner();
  }

  @Test
  void abortedCanaryStaysAborted() {
    followWithCanary("a.txt", "1");
    push("a.txt", "2");
    done(rollouts.abort(NS, "a.txt", Publication.ANONYMOUS, NONE));
    poll();
    assertEquals(Phase.REJECTED, progress().phase());
    assertNull(Rollouts.find(store.local(), NS, "a.txt"));
  }

  @Test
  void revertAbortsRunningCanary() {
    followWithCanary("a.txt", "1");
    push("a.txt", "2");
    String revert = push("a.txt", "1");
    assertNull(Rollouts.find(store.local(), NS, "a.txt"));
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals(revert, progress().current().id());
  }

  @Test
  void requestMovesToNewFolderEvenIfTheFirstFetchFails() {
    follow("a.txt", "1");
    setRule(1);
    push("a.txt", "2");
    repository.git("branch", "-m", "other");
    follow("", "git", (SourceSettings.Canary) null);
    assertEquals(Phase.FAILED, progress().phase());
    repository.git("branch", "-m", "main");
    poll();
    assertEquals("withdrawn", request(1).state());
    assertEquals(
        List.of("git/a.txt"), request(2).items().stream().map(ChangeRequest.Item::name).toList());
  }

  @Test
  void revertEndsAllRolloutsOfHaltedCommit() {
    followWithCanary("a.txt", "1", "b.txt", "1");
    push("a.txt", "2", "b.txt", "2");
    done(rollouts.updatePlan(NS, "a.txt", plan -> plan.withStatus(RolloutStatus.HALTED, ""), NONE));
    assertEquals(Phase.HALTED, progress().phase());
    String revert = push("a.txt", "1", "b.txt", "1");
    assertEquals(revert, progress().current().id());
    assertEquals(List.of(), Rollouts.page(store.local(), NS, "", 10, item -> true).entries());
  }

  /** Pushes a commit whose request fits in the data budget, but whose publication does not. */
  private void pushUnpublishableCommit() {
    followWithCanary("a.txt", "1");
    addWebhook();
    write(new Change.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN));
    List<String> files = new ArrayList<>(List.of("a.txt", "2", "large.txt", "x".repeat(600_000)));
    // Each canary needs two more nodes than its item in the request.
    IntStream.range(0, 500).forEach(i -> files.addAll(List.of("small-" + i + ".txt", "1")));
    push(files.toArray(String[]::new));
    assertEquals(Phase.FAILED, progress().phase());
    assertNull(request(1).resolution());
  }

  @Test
  void unpublishableRequestIsRetriedWithoutNewVersionsOrEvents() {
    pushUnpublishableCommit();
    int events = eventsQueued();
    poll();
    sources.trigger(NS, false).join();
    poll();
    assertEquals(1, request(1).version());
    assertEquals(events, eventsQueued());
    assertEquals(ErrorCode.SYNC_FAILED, syncError().code());
    write(new Change.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT));
    poll();
    assertEquals(Phase.ROLLING_OUT, progress().phase());
    assertEquals(1, request(1).version());
  }

  @Test
  void unpublishableRequestDoesNotUndoALaterEdit() {
    pushUnpublishableCommit();
    edit("a.txt", "hotfix");
    write(new Change.SetDataBudget(Limits.DATA_BUDGET_BYTES_DEFAULT));
    poll();
    assertEquals(Phase.HALTED, progress().phase());
    assertEquals("withdrawn", request(1).state());
    assertEquals("hotfix", content("a.txt"));
  }
}
