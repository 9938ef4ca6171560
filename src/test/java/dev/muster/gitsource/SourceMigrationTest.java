package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.git.Commit;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.upgrade.BacklogMigrations;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A source goes on from the status that 0.2.0 or 0.3.0 has written, which had no backlog. */
class SourceMigrationTest extends CanaryFixture {
  private static final Path SOURCE = NamespaceNodes.source(NS);

  @Test
  void currentDataIsLeftAlone() {
    repository.commit("First", "cart.yml", "a: 1");
    repository.git("branch", "label");
    sources.put(NS, settings(Map.of()), SourceWriter.CredentialUpdate.NONE).join();
    assertEquals(0, BacklogMigrations.run(store));
    followWith(Map.of("labels", List.of("*")));
    tick();
    setRule(1);
    push("cart.yml", "a: 2");
    assertEquals(Phase.IN_REVIEW, progress().phase());
    assertEquals(0, BacklogMigrations.run(store));
  }

  @Test
  void aCanaryGoesOn() {
    followWithCanary("", "cart.yml", "a: 1");
    String commit = push("cart.yml", "a: 2");
    long request = rollout().first().request();
    storeAs020(false);
    assertEquals(1, BacklogMigrations.run(store));
    poll();
    assertEquals(Phase.ROLLING_OUT, progress().phase());
    assertEquals(request, rollout().first().request());
    promote();
    assertEquals(commit, progress().current().id());
  }

  @Test
  void aCommitWhoseRequestHasExpiredStaysUnpublished() {
    follow("cart.yml", "a: 1", "pay.yml", "b: 1");
    setRule(1);
    push("cart.yml", "a: 2");
    storeAs020(false);
    write(new Change.DeleteSubtree(ChangeRequest.path(NS, 1)));
    setRule(0);
    BacklogMigrations.run(store);
    assertEquals(Phase.REJECTED, progress().phase());
    push("pay.yml", "b: 2");
    assertEquals(List.of("a: 1", "b: 2"), List.of(content("cart.yml"), content("pay.yml")));
  }

  @Test
  void aStoppedChangeWaitsForAFixOfItsCulprit() {
    followWithCanary("", "cart.yml", "a: 1", "cart-prod.yml", "b: 1");
    push("cart.yml", "a: 2", "cart-prod.yml", "b: 2");
    abort();
    String items = "[\"cart-prod.yml\",\"cart.yml\"]";
    storeAs030(
        "[{\"request\":1,\"items\":%s,\"culprits\":[\"cart.yml\"]}]".formatted(items), items);
    BacklogMigrations.run(store);
    assertEquals(List.of("Another warning"), progress().status().warnings());
    assertEquals(2, progress().warnings().size());

    push("cart-prod.yml", "b: 3");
    assertNoRollout();
    push("cart.yml", "a: 3");
    promote();
    assertEquals(Map.of("a", "3", "b", "3"), values("cart", false));
  }

  @Test
  void aWithheldFileStaysRolledBack() {
    follow("cart.yml", "a: 1", "pay.yml", "b: 1");
    push("cart.yml", "a: 2");
    long revision = Configs.find(store.local(), NS, "cart.yml").stat().modifiedRevision();
    var undo = new Rollback(store.local(), NS).undo(revision);
    var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
    new ChangePipeline(new ChangeRequests(store, secrets))
        .prepare(store.local(), new ChangeSet(NS, undo, Publication.ANONYMOUS), route)
        .run()
        .join();
    push("pay.yml", "b: 2");
    storeAs030("[]", "[\"cart.yml\"]");
    BacklogMigrations.run(store);
    push("pay.yml", "b: 3");
    assertEquals(Phase.HALTED, progress().phase());
    assertEquals(List.of("a: 1", "b: 3"), List.of(content("cart.yml"), content("pay.yml")));
  }

  @Test
  void aBacklogThatIsOlderThanItsStatusIsReplaced() {
    followWithCanary("", "cart.yml", "a: 1");
    Change outdated = progress().backlog().put(SOURCE);
    push("cart.yml", "a: 2");
    String status = status020(false);
    write(outdated);
    write(new Change.SetData(SOURCE.child("status"), Bytes.utf8(status)));
    BacklogMigrations.run(store);
    assertEquals(Phase.ROLLING_OUT, progress().phase());
  }

  @Test
  void aConcurrentSyncIsNotOverwritten() {
    follow("cart.yml", "a: 1");
    storeAs020(false);
    Command.Transact planned = BacklogMigrations.pending(store).get(0);
    push("cart.yml", "a: 2");
    assertInstanceOf(Reply.Rejected.class, store.submit(planned).join());
  }

  @Test
  void deletionsFollowAPromotedCanaryAndSpareLaterItems() {
    startCanaryWithoutItsDeletion();
    storeAs020(true);
    promote();
    edit("later.txt", "By hand");
    BacklogMigrations.run(store);
    assertEquals(Phase.SYNCING, progress().phase());
    poll();
    promote();
    assertNull(content("gone.txt"));
    assertEquals("By hand", content("later.txt"));
    assertEquals(Phase.SYNCED, progress().phase());
  }

  @Test
  void deletionsJoinARunningCanary() {
    startCanaryWithoutItsDeletion();
    storeAs020(true);
    BacklogMigrations.run(store);
    poll();
    assertEquals("Deleted in Git", content("gone.txt"));
    assertDeletedWithTheNextPromotion("a: 2");
  }

  @Test
  void deletionsWaitForTheFixOfAHaltedCanary() {
    startCanaryWithoutItsDeletion();
    halt("cart.yml");
    storeAs020(true);
    BacklogMigrations.run(store);
    poll();
    assertEquals(Phase.HALTED, progress().phase());
    assertEquals("Deleted in Git", content("gone.txt"));
    push("cart.yml", "a: 3");
    assertDeletedWithTheNextPromotion("a: 3");
  }

  private void startCanaryWithoutItsDeletion() {
    followWithCanary("", "cart.yml", "a: 1");
    edit("gone.txt", "Deleted in Git");
    push("cart.yml", "a: 2");
    assertEquals(List.of("cart.yml"), rollout().itemNames());
  }

  private void assertDeletedWithTheNextPromotion(String cart) {
    assertEquals(Set.of("cart.yml", "gone.txt"), Set.copyOf(rollout().itemNames()));
    promote();
    assertNull(content("gone.txt"));
    assertEquals(cart, content("cart.yml"));
    assertEquals(Phase.SYNCED, progress().phase());
  }

  private void storeAs020(boolean deletionsPostponed) {
    storeWithoutBacklog(status020(deletionsPostponed));
  }

  private String status020(boolean deletionsPostponed) {
    SourceStatus now = progress().status();
    String proposal =
        now.proposal() == null
            ? null
            : "{\"commit\":%s,\"request\":%d}"
                .formatted(json(now.proposal().commit(), ""), now.proposal().request());
    return """
    {"current":%s,"proposal":%s,"warnings":[],"deletionsPostponed":%s,"failure":null,\
    "handledTrigger":%d}\
    """
        .formatted(json(now.current(), ""), proposal, deletionsPostponed, now.handledTrigger());
  }

  private void storeAs030(String stopped, String withheld) {
    SourceStatus now = progress().status();
    String current = json(now.latest(), ",\"refNames\":[\"main\"],\"parts\":null");
    storeWithoutBacklog(
        """
        {"current":%s,"proposal":null,"warnings":["The change to 'cart.yml' was halted, aborted or \
        rolled back, and stays unpublished. Fix or revert it in Git, or sync with reapply=true.",\
        "Another warning"],"deletionsPostponed":false,"stopped":%s,"withheld":%s,"failure":null,\
        "handledTrigger":%d}\
        """
            .formatted(current, stopped, withheld, now.handledTrigger()));
  }

  private static String json(Commit commit, String more) {
    return """
    {"id":"%s","tree":"%s","author":"%s","subject":"%s","timeMillis":%d%s}\
    """
        .formatted(
            commit.id(),
            commit.tree(),
            commit.author(),
            commit.subject(),
            commit.timeMillis(),
            more);
  }

  private void storeWithoutBacklog(String status) {
    write(
        new Change.Delete(SOURCE.child("backlog")),
        new Change.SetData(SOURCE.child("status"), Bytes.utf8(status)));
  }
}
