package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.label.write.LabelWriter;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.WhenFull;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A cluster in which a member cannot share labels. The inherited tests show that its labels work
 * meanwhile, and the others that they are converted afterwards.
 */
class LabelConversionTest extends LabelNamespacesTest {
  @BeforeEach
  @Override
  void createNamespace() {
    EnumSet.complementOf(EnumSet.of(Feature.SHARED_LABELS))
        .forEach(feature -> store.submitFromOtherNode(new Command.EnableFeature(feature)));
    done(new Namespaces(store).put(NS, "", NONE));
    leader = elect(Runnable::run);
  }

  @Test
  void labelsHaveItemsOfTheirOwnUntilEveryMemberCanShareThem() {
    commitTo("next", "on: next");
    followWith(ALL);
    sync();

    assertNotNull(store.local().tree().find(Configs.path(namespace("next"), "cart.yml")));
    assertNull(store.local().tree().find(NamespaceNodes.LABELS));
  }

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
    followWith(ALL);
    tick();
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
    followWith(ALL);
    tick();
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
    followWith(ALL);
    tick();
    var rule = new ChangeRule.Update(1, List.of());
    var update =
        new Namespaces.NamespaceUpdate(
            null, Retention.Update.NONE, null, NamespaceQuota.Update.NONE, rule, null);
    done(new Namespaces(store).put(namespace("next"), update, NONE));

    upgrade();
    commitTo("next", "on: later");
    sync();

    assertEquals(Phase.IN_REVIEW, progress("next").phase());
    assertEquals("on: next", cart("next"));
  }

  private void upgrade() {
    store.submitFromOtherNode(new Command.EnableFeature(Feature.SHARED_LABELS));
    tick();
    sync();
  }

  private List<State> convertAndRecordStates() {
    store.submitFromOtherNode(new Command.EnableFeature(Feature.SHARED_LABELS));
    List<State> states = new ArrayList<>();
    var recording =
        new ForwardingStore(store) {
          @Override
          public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
            return super.propose(command, whenFull)
                .whenComplete((applied, failure) -> states.add(applied.state()));
          }
        };
    new LabelUpkeep(recording, claimTerm(), secrets, Runnable::run)
        .tick(store.local(), Map.of(namespace("next"), NS, namespace("v1"), NS), 0);
    return states;
  }
}
