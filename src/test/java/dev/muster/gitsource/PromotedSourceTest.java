package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.bridge.follow.Standby;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.secret.Credentials;
import dev.muster.gitsource.git.GitClient;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby continues the source of the fixture's namespace after its promotion. */
class PromotedSourceTest extends CanaryFixture {
  private final Standby east = new Standby(store, secrets, NS);
  private final Standby west = Standby.create("b", NS, 3_600_000);

  @AfterEach
  void closeStandby() {
    west.store.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"halt", "abort", "rollback", "edit"})
  void publishesNothingThatWasStoppedOrEdited(String how) {
    followWithCanary("", "cart.yml", "pool: 1", "pay.yml", "fee: 1");
    push("cart.yml", "pool: 2");
    switch (how) {
      case "halt" -> halt("cart.yml");
      case "abort" -> abort();
      case "rollback" -> {
        promote();
        long revision = ChangeRequest.find(store.local(), NS, 1).publishedRevision();
        var undo =
            new ChangeSet(
                NS, new Rollback(store.local(), NS).undo(revision), Publication.ANONYMOUS);
        var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
        new ChangePipeline(new ChangeRequests(store, secrets))
            .prepare(store.local(), undo, route)
            .run()
            .join();
      }
      default -> {
        promote();
        edit("cart.yml", "pool: 1");
      }
    }
    edit("by-hand.txt", "stays");
    follow("", "", (SourceSettings.Canary) null);
    west.follow(east, true, true);
    assertNull(Source.find(west.store.local(), NS));

    west.promote();
    repository.commit("Change", "pay.yml", "fee: 2");
    syncWest();
    assertEquals("fee: 2", west.content("pay.yml"));
    assertEquals("pool: 1", west.content("cart.yml"));
    assertEquals("stays", west.content("by-hand.txt"));
    assertEquals(how.equals("edit") ? 0 : 1, westProgress().backlog().stopped().size());

    repository.commit("Correct", "cart.yml", "pool: 3");
    syncWest();
    assertEquals("pool: 3", west.content("cart.yml"));
    assertEquals(SourceProgress.Phase.SYNCED, westProgress().phase());
  }

  @Test
  void aChangeUnderWayPassesTheGatesAgain() {
    followWithCanary("", "cart.yml", "pool: 1");
    push("cart.yml", "pool: 2");
    west.follow(east, true, true);
    west.promote();
    syncWest();
    assertEquals("pool: 1", west.content("cart.yml"));
    assertEquals(SourceProgress.Phase.ROLLING_OUT, westProgress().phase());
  }

  @Test
  void keepsASecretThatWasFixedByHand() {
    follow("db.txt", "first", "cart.yml", "pool: 1");
    makeSecret("db.txt");
    push("db.txt", "second");
    var fixed = new Content("text/plain", Bytes.utf8("fixed"));
    var secret = new MetadataChange(null, null, null, true);
    done(
        new DirectChanges(store, secrets)
            .put(NS, "db.txt", fixed, secret, Publication.ANONYMOUS, NONE));
    west.follow(east, true, false);
    west.promote();
    repository.commit("Change", "cart.yml", "pool: 2");
    syncWest();
    assertEquals("pool: 2", west.content("cart.yml"));
    assertEquals("fixed", west.content("db.txt"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void getsTheCredentialsOnlyWithConsent(boolean access) {
    repository.commit("First", "cart.yml", "pool: 1");
    sources
        .put(NS, settings(Map.of()), new SourceWriter.CredentialUpdate(null, null, "hook"))
        .join();
    tick();
    west.follow(east, true, access);
    assertEquals(access ? List.of() : List.of("source"), west.gaps());
    west.promote();
    var writer = new SourceWriter(west.store, new Credentials(west.secrets), LOOPBACK);
    assertEquals(access ? "hook" : "", writer.webhookSecret(west.store.local(), NS));
  }

  @Test
  void servesTheLabelsThroughout() {
    String first = followWithLabels();
    west.follow(east, true, false);
    assertEquals(List.of(), west.gaps());
    assertTrue(served(NS).refNames().contains("main"));
    assertEquals(first, served(NS).id());
    String release = SharedLabel.namespace(NS, "release");
    assertEquals(first, served(release).id());
    west.poll(); // Marks the items that the first sync has created.
    long revision = west.store.local().revision();
    west.poll();
    assertEquals(revision, west.store.local().revision());

    west.promote();
    repository.git("branch", "-D", "old");
    String second = repository.commit("Change", "cart.yml", "pool: 2");
    repository.git("branch", "-f", "release");
    JobRunner scheduler = westLeader();
    scheduler.tick(0);
    assertEquals(first, served(release).id());
    assertEquals("pool: 1", Configs.find(west.store.local(), release, "cart.yml").data().utf8());
    scheduler.tick(1);
    assertEquals(second, served(release).id());
    assertNull(served(SharedLabel.namespace(NS, "old")));
  }

  @Test
  void createsNoLabelsWithoutThePermission() {
    followWithLabels();
    west.follow(east, false, false);
    assertEquals(List.of("label"), west.gaps());
    west.promote();
    syncWest();
    assertEquals(List.of(), SharedLabel.list(west.store.local(), NS));
  }

  @Test
  void theOldPrimarysSourceRestsUntilTheWayBack() {
    follow("cart.yml", "pool: 1", "pay.yml", "fee: 1");
    west.follow(east, true, false);
    west.promote();
    west.upkeep();
    push("cart.yml", "pool: 2");
    assertEquals("pool: 1", content("cart.yml"));
    syncWest();
    done(
        new DirectChanges(west.store)
            .put(NS, "cart.yml", "text/plain", Bytes.utf8("pool: 9"), Publication.ANONYMOUS, NONE));

    east.follow(west, true, false);
    east.force();
    push("pay.yml", "fee: 2");
    assertEquals("fee: 1", content("pay.yml"));
    east.promote();
    poll();
    assertEquals("fee: 2", content("pay.yml"));
    assertEquals("pool: 9", content("cart.yml"));
  }

  private String followWithLabels() {
    String commit = repository.commit("First", "cart.yml", "pool: 1");
    repository.git("branch", "release");
    repository.git("branch", "old");
    followWith(Map.of("labels", List.of("*")));
    tick();
    return commit;
  }

  private ServedCommit served(String namespace) {
    return new ServedCommits().find(west.store.local(), namespace);
  }

  private SourceProgress westProgress() {
    return SourceProgress.of(west.store.local(), Source.require(west.store.local(), NS));
  }

  private JobRunner westLeader() {
    var git = new GitClient(vertx, LOOPBACK);
    var scheduler =
        SourceJob.runner(
            west.store, west.secrets, () -> git, System::currentTimeMillis, Runnable::run);
    var claim = new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()));
    var done =
        (Reply.Done) west.store.submit(new Command.Transact(List.of(), List.of(claim))).join();
    scheduler.begin(new LeaderTerm(done.revision()));
    return scheduler;
  }

  private void syncWest() {
    westLeader().tick(0);
  }
}
