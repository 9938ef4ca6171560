package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.transfer.Bundle;
import dev.muster.error.ErrorCode;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stopped commits in a source that keeps their order. */
class StoppedFilesTest extends CanaryFixture {
  @BeforeEach
  void pushBadCommit() {
    followWithCanary(
        "", "application.yml", "timeout: 5", "cart.yml", "pool: 1", "pay.yml", "fee: 1");
    followWith(Map.of("overtaking", false, "canary", canary("")));
    push("cart.yml", "pool: 0", "cart-prod.yml", "new: 1");
  }

  private void stop(String how) {
    switch (how) {
      case "halt" -> halt("cart.yml");
      case "abort" -> abort();
      default -> {
        long request = rollout().first().request();
        promote();
        rollBack(ChangeRequest.find(store.local(), NS, request).publishedRevision());
      }
    }
  }

  private void rollBack(long revision) {
    var undo =
        new ChangeSet(NS, new Rollback(store.local(), NS).undo(revision), Publication.ANONYMOUS);
    var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
    new ChangePipeline(new ChangeRequests(store, secrets))
        .prepare(store.local(), undo, route)
        .run()
        .join();
  }

  private void assertOldCart() {
    assertEquals(Map.of("timeout", "5", "pool", "1"), values("cart", true));
  }

  @Test
  void aRollbackEndsALaterCanaryOfItsOwnFiles() {
    promote();
    long revision = ChangeRequest.find(store.local(), NS, 1).publishedRevision();
    push("cart-test.yml", "timeout: 6");
    rollBack(revision);
    poll();
    assertNoRollout();
    assertOldCart();
  }

  @Test
  void anotherApplicationsCanaryDoesNotHoldUpARollback() {
    promote();
    push("pay.yml", "fee: 2");
    rollBack(ChangeRequest.find(store.local(), NS, 1).publishedRevision());
    assertEquals(List.of("pay.yml"), rollout().itemNames());
    assertOldCart();
  }

  @Test
  void aRequestFromBeforeARollbackDoesNotStartItsCanary() {
    promote();
    setRule(1);
    push("cart-test.yml", "timeout: 6");
    setRule(0);
    rollBack(ChangeRequest.find(store.local(), NS, 1).publishedRevision());
    var ann = new ChangeRequests.Actor("ann", any -> {});
    var refusal = new ChangeRequests(store, secrets).publish(NS, 2, ann, null).join();
    assertEquals(ErrorCode.BASE_MOVED, ((WriteResult.Rejected) refusal).code());
    poll();
    assertOldCart();
    assertEquals(Phase.BLOCKED, progress().phase());
  }

  @ParameterizedTest
  @ValueSource(strings = {"halt", "abort", "rollback"})
  void staysStoppedUntilACommitChangesTheFile(String how) {
    stop(how);
    for (String[] file : new String[][] {{"README.md", "Hello"}, {"pay.yml", "fee: 2"}}) {
      push(file);
      assertEquals(List.of(file[0]), rollout().itemNames());
      promote();
      assertOldCart();
      assertEquals(Phase.HALTED, progress().phase());
      assertTrue(
          syncError().detail().contains("'cart-prod.yml' (and 1 more)"), syncError()::detail);
    }
    poll();
    assertIdle();
    push("cart.yml", "pool: 2");
    assertEquals(Map.of("timeout", "5", "pool", "2", "new", "1"), values("cart", true));
    promote();
    assertEquals(Phase.SYNCED, progress().phase());
  }

  @ParameterizedTest
  @ValueSource(strings = {"halt", "abort", "rollback"})
  void blocksACommitThatWouldMixWithIt(String how) {
    stop(how);
    push("application.yml", "timeout: 6");
    assertEquals(ErrorCode.SYNC_BLOCKED, syncError().code());
    assertOldCart();
    push("cart.yml", "pool: 1", "cart-prod.yml", null);
    assertEquals(List.of("application.yml"), rollout().itemNames());
  }

  @ParameterizedTest
  @ValueSource(strings = {"halt", "abort", "rollback"})
  void isReleasedOnRequest(String how) {
    stop(how);
    sources.trigger(NS, true).join();
    tick();
    assertEquals("0", values("cart", true).get("pool"));
    assertEquals("1", values("cart", false).get("pool"));
  }

  @Test
  void aRollbackHaltsTheSourceAtOnceAndUndoingItEndsThat() {
    stop("rollback");
    assertEquals(Phase.HALTED, progress().phase());
    assertEquals(List.of(syncError().detail()), progress().warnings());
    poll();
    assertIdle();
    assertEquals(Phase.HALTED, progress().phase());

    rollBack(Releases.latest(store.local(), NS, "cart.yml").revision());
    assertEquals(Phase.SYNCED, progress().phase());
    edit("pay.yml", "fee: 9");
    assertEquals(Phase.SYNCED, progress().phase(), "an edit is only drift");
  }

  @ParameterizedTest
  @ValueSource(strings = {"halt", "abort", "rollback"})
  void aFixToOnlyASecretOrMetadataReleasesIt(String how) {
    promote();
    String metadata = "items: {db.txt: {secret: true}, cart.yml: {owner: %s}}";
    push("db.txt", "first", ".muster.yaml", metadata.formatted("ann"));
    promote();
    for (String[] change :
        new String[][] {
          {"db.txt", "db.txt", "bad", "good"},
          {"cart.yml", ".muster.yaml", metadata.formatted("nobody"), metadata.formatted("bob")}
        }) {
      push(change[1], change[2]);
      if (how.equals("halt")) {
        halt(change[0]);
      } else {
        stop(how);
      }
      assertNotEquals(Phase.SYNCED, progress().phase());
      push("README.md", change[0]);
      assertEquals(List.of("README.md"), rollout().itemNames());
      promote();

      push(change[1], change[3]);
      assertEquals(List.of(change[0]), rollout().itemNames());
      promote();
      assertEquals(Phase.SYNCED, progress().phase());
    }
  }

  @Test
  void aSecretsFingerprintDependsOnTheKeyAndMatchesOneWithoutItsSecondPart() {
    Bytes content = Bytes.utf8("hunter2");
    var file = new Bundle.Item("db", new Content("text/plain", content), ItemMetadata.NONE);
    Function<String, Fingerprints> commit =
        hash -> new Fingerprints(new TreeMap<>(Map.of("db", hash)));
    Fingerprints keyed = commit.apply(Fingerprints.of(file, content, true, "a"));
    assertEquals(
        Set.of("db"), keyed.differences(commit.apply(Fingerprints.of(file, content, true, "b"))));
    for (boolean isSecret : List.of(true, false)) {
      Fingerprints partial = commit.apply(isSecret ? "-" : "f52fbd32b2b3b86f");
      assertEquals(
          Set.of(),
          partial.differences(commit.apply(Fingerprints.of(file, content, isSecret, "a"))));
    }
  }

  @Test
  void aChangeToAnInnocentFileDoesNotReleaseTheCulprit() {
    halt("cart.yml");
    push("cart-prod.yml", "new: 2");
    assertOldCart();
    assertEquals(Phase.HALTED, progress().phase());
  }

  @Test
  void aRetryThatIsPromotedIsNotStopped() {
    halt("cart.yml");
    done(
        rollouts.updatePlan(
            NS, "cart.yml", plan -> plan.withStatus(RolloutStatus.RUNNING, ""), NONE));
    promote();
    push("application.yml", "timeout: 6");
    promote();
    assertEquals(Phase.SYNCED, progress().phase());
  }
}
