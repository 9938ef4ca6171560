package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.label.write.LabelWriter;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.git.GitClient;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.State;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.WhenFull;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Labels that have items of their own, as those that 0.3.0 has created. */
class LabelConversionTest extends LabelFixture {

  @Test
  void everyStateOfAConversionServesTheLabelEvenWithoutGitOrSpace() throws IOException {
    String large = "x".repeat(400_000);
    repository.commit(
        "More",
        "a/b.txt",
        large + 1,
        "a/c.txt",
        large + 2,
        "db.yml",
        "password: 1",
        ".muster.yaml",
        "items: {db.yml: {secret: true}}");
    commitTo("next", "on: next");
    repository.git("tag", "v1", "next");
    followWithOwnItems("next", "v1");
    String commit = progress("next").current().id();
    Files.move(repository.directory(), root.resolve(repository.name() + "-away"));
    long before = dataBytes();
    write(new Change.SetDataBudget(before));

    List<State> states = convertAndRecordStates();

    assertTrue(states.size() > 2, "The conversion of a label takes several transactions");
    for (State state : states) {
      for (String label : List.of(namespace("next"), namespace("v1"))) {
        assertEquals("on: next", Configs.find(state, label, "cart.yml").data().utf8());
        assertEquals(large + 2, Configs.find(state, label, "a/c.txt").data().utf8());
        Bytes password = Configs.find(state, label, "db.yml").data();
        assertEquals("password: 1", secrets.decrypt(state, label, "db.yml", password).utf8());
        assertEquals(commit, new ServedCommits().find(state, label).id());
      }
    }
    assertFalse(LabelWriter.hasOwnItems(store.local(), namespace("next")));
    assertEquals(item("next", "db.yml").data(), item("v1", "db.yml").data());
    assertTrue(before - dataBytes() > 2_400_000, "Three of four copies are gone");
  }

  @Test
  void aConvertedLabelKeepsAManualEditUntilItsNextCommit() {
    commitTo("next", "on: next");
    followWithOwnItems("next");
    Bytes fix = Bytes.utf8("on: fixed");
    done(
        new DirectChanges(store)
            .put(namespace("next"), "cart.yml", "text/plain", fix, Publication.ANONYMOUS, NONE));

    upgrade();
    assertNotNull(SharedLabel.find(store.local(), namespace("next")));
    assertEquals("on: fixed", cart("next"));
    assertEquals(Phase.SYNCED, progress("next").phase());
    assertIdle();

    commitTo("next", "on: later");
    sync();
    assertEquals("on: later", cart("next"));
  }

  @Test
  void aLabelThatNeedsApprovalsKeepsItsOwnItems() {
    commitTo("next", "on: next");
    followWithOwnItems("next");
    requireApprovals(1);

    upgrade();
    commitTo("next", "on: later");
    sync();

    assertEquals(Phase.IN_REVIEW, progress("next").phase());
    assertEquals("on: next", cart("next"));
  }

  @Test
  void aLaterSecretIsEncryptedInALabelWithItemsOfItsOwn() {
    commitTo("next", "on: next");
    followWithOwnItems("next");
    requireApprovals(1);
    makeSecret("cart.yml");
    tick();
    assertNull(SharedLabel.find(store.local(), namespace("next")));
    assertEquals("on: next", reveal("next", "cart.yml"));
  }

  @Test
  void aConversionDoesNotTakeAnUnpublishedCommitForTheCurrentOne() {
    commitTo("next", "on: next");
    followWithOwnItems("next");
    requireApprovals(1);
    commitTo("next", "on: later");
    sync();
    assertEquals(Phase.IN_REVIEW, progress("next").phase());
    requireApprovals(0);
    upgrade();
    assertNotNull(SharedLabel.find(store.local(), namespace("next")));
    assertEquals("on: later", cart("next"));
    assertIdle();
  }

  /** Syncs the owner and its labels without a scheduler, which would convert them. */
  private void followWithOwnItems(String... labels) {
    SourceSettings settings = settings(ALL);
    sources.put(NS, settings, SourceWriter.CredentialUpdate.NONE).join();
    for (String label : labels) {
      new LabelWriter(store, secrets, NS).createNamespace(label);
      var definition = new Source.Definition(settings.forLabel(label), "", "", Map.of(), NS);
      write(
          Source.putDefinition(namespace(label), definition),
          Source.putTrigger(namespace(label), false));
    }
    var git = new GitClient(vertx, LOOPBACK);
    for (Source source : Source.list(store.local())) {
      Source latest = Source.require(store.local(), source.namespace());
      new SourceSync(store, secrets, git, this::clock, latest).run(commit -> {});
    }
    assertTrue(LabelWriter.hasOwnItems(store.local(), namespace(labels[0])));
  }

  private void requireApprovals(int count) {
    var update = ruleUpdate(new ChangeRule.Update(count, List.of()));
    done(new Namespaces(store).put(namespace("next"), update, NONE));
  }

  private void upgrade() {
    tick();
    sync();
  }

  private List<State> convertAndRecordStates() {
    List<State> states = new ArrayList<>();
    var recording =
        new ForwardingStore(store) {
          @Override
          public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
            return super.propose(command, whenFull)
                .whenComplete((applied, failure) -> states.add(applied.state()));
          }
        };
    var owners = Map.of(namespace("next"), NS, namespace("v1"), NS);
    var upkeep =
        new JobRunner(
            recording,
            Runnable::run,
            leadership -> new LabelUpkeep(leadership, secrets, () -> owners));
    upkeep.begin(claimTerm());
    upkeep.tick(0);
    return states;
  }
}
