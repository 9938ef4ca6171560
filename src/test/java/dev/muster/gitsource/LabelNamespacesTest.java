package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.git.TestRepository;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LabelNamespacesTest extends LabelFixture {
  @Test
  void branchesAndTagsComeChangeAndGo() {
    commitTo("release/2", "on: slash");
    commitTo("release-2", "on: hyphen");
    repository.git("tag", "-a", "-m", "First", "v1", "release/2");
    followWith(ALL);
    tick();
    assertEquals(Set.of("release/2", "release-2", "v1"), labels());
    assertEquals("on: slash", cart("v1"));
    assertEquals("on: hyphen", cart("release-2"));
    assertIdle();

    commitTo("release/2", "on: next");
    repository.git("branch", "-D", "release-2");
    sync();
    assertEquals("on: next", cart("release/2"));
    assertFalse(NamespaceNodes.exists(store.local(), SharedLabel.namespace(NS, "release-2")));

    sources.delete(NS, new Precondition.None()).join();
    tick();
    assertEquals(Set.of(NS), store.local().tree().find(NamespaceNodes.ALL).children().keySet());
  }

  @Test
  void aBrokenBranchHoldsUpNoOther() {
    commitTo("feature", "on: feature");
    followWith(ALL);
    tick();
    commitTo("feature", "on: [");
    repository.commit("Change", "cart.yml", "on: next");
    sync();
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals("on: next", content("cart.yml"));
    assertEquals("on: feature", cart("feature"));
    assertIdle();
  }

  @Test
  void theLimitKeepsServedLabelsAndNamesTheOthers() {
    repository.git("branch", "b");
    repository.git("branch", "wip/x");
    followWith(Map.of("labels", List.of("*", "!wip/*"), "labelsMax", 1));
    repository.git("branch", "a");
    sync();
    assertEquals(Set.of("b"), labels());
    assertTrue(progress().source().labelWarnings().get(0).contains("'a'"));
    assertIdle();

    repository.git("branch", "-D", "b");
    sync();
    assertEquals(Set.of("a"), labels());
    assertEquals(List.of(), progress().source().labelWarnings());

    followWith(Map.of());
    assertEquals(Set.of(), labels());
  }

  @Test
  void aNamespaceInUseIsNotTakenOver() {
    String name = SharedLabel.namespace(NS, "b");
    done(new Namespaces(store).put(name, "", NONE));
    sources.put(name, settings(Map.of()), SourceWriter.CredentialUpdate.NONE).join();
    repository.git("branch", "b");
    followWith(ALL);
    assertEquals(Set.of(), labels());
    assertEquals(1, progress().source().labelWarnings().size());
  }

  @Test
  void anEmptyNamespaceIsAdoptedOnlyIfTheSourceCreatedIt() {
    var namespaces = new Namespaces(store);
    done(namespaces.put(SharedLabel.namespace(NS, "foreign"), "", NONE));
    String description = "A label of '" + NS + "'. It is deleted with its branch or tag.";
    done(namespaces.put(SharedLabel.namespace(NS, "own"), description, NONE));
    repository.git("branch", "foreign");
    repository.git("branch", "own");
    followWith(ALL);
    assertEquals(Set.of("own"), labels());
  }

  @Test
  void theOwnersSecretIsASecretInEveryLabel() {
    repository.git("branch", "old");
    repository.commit("Hide the cart", ".muster.yaml", "items: {cart.yml: {secret: true}}");
    followWith(ALL);
    tick();
    assertTrue(
        Content.of(Configs.find(store.local(), SharedLabel.namespace(NS, "old"), "cart.yml"))
            .isEncrypted());
  }

  @ParameterizedTest
  @ValueSource(strings = {"on: feature", "on: ["})
  void aLaterSecretIsEncryptedAtOnceEvenInABrokenLabel(String tip) {
    commitTo("feature", "on: feature");
    followWith(ALL);
    tick();
    commitTo("feature", tip);
    sync();

    makeSecret("cart.yml");
    tick();
    String name = SharedLabel.namespace(NS, "feature");
    Content copy = Content.of(Configs.find(store.local(), name, "cart.yml"));
    assertTrue(copy.isEncrypted());
    assertEquals(
        "on: feature", secrets.decrypt(store.local(), name, "cart.yml", copy.data()).utf8());
    sync();
    assertIdle();
  }

  @Test
  void aLabelEndsForTheApplicationsOfARepositoryThatLosesIt() {
    TestRepository team = newRepository("pay.yml", "on: main");
    team.git("branch", "next");
    commitTo("next", "on: next");
    followWith(
        Map.of("labels", List.of("*"), "repositories", List.of(further("team", team, "pay"))));
    tick();
    repository.git("branch", "-D", "next");
    sync();

    var configs = new EffectiveConfigs(secrets);
    String name = SharedLabel.namespace(NS, "next");
    assertEquals(
        1, configs.layers(store.local(), ClientSpec.of(name, "pay", List.of())).layers().size());
    var failure =
        assertThrows(
            MusterException.class,
            () -> configs.layers(store.local(), ClientSpec.of(name, "cart", List.of())));
    assertEquals(ErrorCode.NOT_FOUND, failure.code());
    assertIdle();
  }
}
