package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.label.LabelFeed;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.label.write.LabelContents;
import dev.muster.config.label.write.LabelWriter;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.DataKeys;
import dev.muster.config.secret.MasterKeyRotation;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.ErrorCode;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.replicated.ChangeFeed;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of labels that share their files. */
class SharedLabelsTest extends LabelFixture {
  private static final String SECRET_CART = "items: {cart.yml: {secret: true}}";

  @Test
  void aCommitAddsChangesAndDeletesItemsInOneRevision() {
    commitFiles("next", "a/b/c.txt", "1", "old.txt", "1");
    followWith(ALL);
    tick();
    long before = item("next", "cart.yml").stat().modifiedRevision();

    commitFiles("next", "a/b/c.txt", "2", "old.txt", null, "new.txt", "1");
    sync();

    assertEquals("2", item("next", "a/b/c.txt").data().utf8());
    assertNull(item("next", "old.txt"));
    assertNull(item("next", "a/b"));
    assertTrue(item("next", "new.txt").stat().modifiedRevision() > before);
  }

  @Test
  void aCommitWithTheSameFilesChangesOnlyTheVersion() {
    commitTo("next", "on: next");
    followWith(ALL);
    tick();
    Node before = item("next", "cart.yml");

    commitFiles("next");
    sync();

    assertEquals(before.stat(), item("next", "cart.yml").stat());
    assertEquals(
        repository.git("rev-parse", "next"),
        new ServedCommits().find(store.local(), namespace("next")).id());
  }

  @Test
  void deletingAnItemIsRefused() {
    commitTo("next", "on: next");
    followWith(ALL);
    tick();

    WriteResult result =
        new DirectChanges(store)
            .delete(namespace("next"), "cart.yml", Publication.ANONYMOUS, NONE)
            .join();

    assertEquals(
        ErrorCode.INAPPLICABLE_CHANGE, assertInstanceOf(WriteResult.Rejected.class, result).code());
  }

  @Test
  void aCommitThatBreaksAnApplicationIsRefused() {
    commitFiles("next", "cart.yml", "muster.include: shared/db.yml", "shared/db.yml", "a: 1");
    followWith(ALL);
    tick();

    commitFiles("next", "shared/db.yml", null);
    sync();

    assertEquals(Phase.FAILED, progress("next").phase());
    assertEquals("a: 1", item("next", "shared/db.yml").data().utf8());
  }

  @Test
  void labelsShareASecretUnderAnIdThatItsContentDoesNotDetermine() {
    repository.commit("Hide the cart", ".muster.yaml", SECRET_CART);
    repository.git("tag", "v1");
    repository.git("tag", "v2");
    commitTo("next", "on: next");
    followWith(ALL);
    tick();
    assertEquals(item("v1", "cart.yml").data(), item("v2", "cart.yml").data());
    assertEquals("on: main", reveal("v2", "cart.yml"));
    var configs = new EffectiveConfigs(secrets);
    var client = ClientSpec.of(namespace("next"), "cart", List.of());
    assertEquals(List.of("cart.yml"), configs.layers(store.local(), client).withheld());
    assertTrue(configs.layers(store.local(), client, item -> true).layers().get(0).isSecret());
    assertEquals("on: next", reveal("next", "cart.yml"));
    Map<String, Node> first = objects();

    followWith(Map.of());
    tick();
    followWith(ALL);
    tick();

    assertEquals(first.size(), objects().size());
    assertTrue(Collections.disjoint(first.keySet(), objects().keySet()));
  }

  @Test
  void aNewSecretLeavesNeitherItsTextNorItsHash() {
    repository.git("tag", "v1");
    repository.git("tag", "v2");
    followWith(ALL);
    tick();
    Map<String, Node> plain = objects();

    makeSecret("cart.yml");
    tick();

    assertEquals("on: main", reveal("v1", "cart.yml"));
    assertTrue(Collections.disjoint(plain.keySet(), objects().keySet()));
    assertFalse(objects().values().stream().anyMatch(at -> at.data().utf8().contains("on: main")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a: 2", "a: ["})
  void aLinkToANewSecretIsEncryptedEvenInABrokenLabel(String tip) {
    repository.git("checkout", "-q", "-b", "next");
    repository.link("link.yml", "cart.yml");
    commitFiles("next", "other.yml", "a: 1");
    followWith(ALL);
    tick();
    commitFiles("next", "other.yml", tip);
    sync();

    makeSecret("cart.yml");
    tick();
    tick();

    assertEquals("on: main", reveal("next", "link.yml"));
  }

  @Test
  void aSecretStaysOneWithoutItsMetadataAndIsNotQuoted() {
    commitFiles("next", ".muster.yaml", SECRET_CART);
    followWith(ALL);
    tick();

    commitFiles("next", ".muster.yaml", null, "cart.yml", "on: next");
    sync();
    assertEquals("on: next", reveal("next", "cart.yml"));

    commitTo("next", "on: *hunter2");
    sync();
    assertEquals(Phase.FAILED, progress("next").phase());
    assertFalse(progress("next").status().failure().toString().contains("hunter2"));
  }

  @Test
  void secretsSurviveTheRetirementOfAMasterKey() {
    commitFiles("next", ".muster.yaml", SECRET_CART);
    followWith(ALL);
    tick();

    var rotation =
        new JobRunner(
            store,
            Runnable::run,
            leadership -> new MasterKeyRotation(leadership, TestMasterKeys.of("b", "a")));
    long before = store.local().tree().subtreeRevision(DataKeys.ALL);
    rotation.begin(claimTerm());
    rotation.tick(0);
    Await.until(
        "the key is rewrapped", () -> store.local().tree().subtreeRevision(DataKeys.ALL) > before);

    var ciphertext = item("next", "cart.yml").data();
    var onlyNew = new Secrets(TestMasterKeys.of("b"));
    assertEquals(
        "on: main",
        onlyNew.decrypt(store.local(), namespace("next"), "cart.yml", ciphertext).utf8());
  }

  @Test
  void aStreamIsResetWhenTheLabelChanges() {
    commitTo("next", "on: next");
    followWith(ALL);
    tick();
    var items = ChangeFeed.of(store, Scope.NODE, Configs.path(namespace("next"), "cart.yml"));
    ChangeFeed feed = LabelFeed.of(store, items, namespace("next"));
    long start = store.local().revision();
    var changes = feed.changes(start);
    assertFalse(changes.isDone());

    commitTo("next", "on: later");
    sync();

    assertInstanceOf(Changes.Compacted.class, changes.getNow(null));
    assertFalse(feed.isCurrent(store.local(), start));
  }

  @Test
  void theLabelsOfANamespaceCanBeCopiedWithoutGit() {
    commitTo("next", "on: next");
    followWith(ALL);
    tick();
    done(new Namespaces(store).put("copy", "", NONE));

    State state = store.local();
    var writer = new LabelWriter(store, secrets, "copy");
    for (SharedLabel label : SharedLabel.list(state, NS)) {
      writer.createNamespace(label.label());
      writer.put(store.local(), LabelContents.of(state, label), List.of());
    }
    sync();

    String copy = SharedLabel.namespace("copy", "next");
    assertNotEquals(namespace("next"), copy);
    assertEquals("on: next", Configs.find(store.local(), copy, "cart.yml").data().utf8());
    assertEquals(
        progress("next").current().id(), new ServedCommits().find(store.local(), copy).id());
  }

  private Map<String, Node> objects() {
    return store.local().tree().find(SharedLabel.objects(NS)).children();
  }
}
