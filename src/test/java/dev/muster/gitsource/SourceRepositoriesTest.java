package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.item.Configs;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.SourceWriter.CredentialUpdate;
import dev.muster.gitsource.git.TestRepository;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Checks sources with several repositories. */
class SourceRepositoriesTest extends SourceFixture {
  private final TestRepository team =
      newRepository("application.yml", "from: team", "pay.yml", "own: 1");
  private final TestRepository base = newRepository("application.yml", "from: base\nbase: 1");

  private void followAll() {
    repository.commit("First", "application.yml", "from: first\nfirst: 1");
    followWith(
        Map.of(
            "repositories",
            List.of(further("team", team, "pay*", "cart/prod"), further("base", base))));
  }

  @Test
  void aPatternReplacesALayerAndLayersAreMerged() {
    followAll();
    assertLayers(List.of("@base/application.yml", "application.yml"), "cart");
    assertLayers(List.of("@base/application.yml", "@team/application.yml"), "cart", "prod");
    assertLayers(List.of("@base/application.yml", "@team/application.yml", "@team/pay.yml"), "pay");
    assertIdle();
  }

  private void assertLayers(List<String> expected, String app, String... profiles) {
    ClientSpec own = ClientSpec.of(NS, app, List.of(profiles));
    for (ClientSpec client : List.of(own, own.throughConfigServer())) {
      var layers = new EffectiveConfigs(secrets).layers(store.local(), client).layers();
      assertEquals(expected, layers.stream().map(Layer::item).toList());
    }
  }

  @Test
  void commitsInSeveralRepositoriesAreOneChangeIfAnApplicationReadsBoth() {
    followAll();
    team.commit("Break", "pay-prod.yml", "own: [");
    base.commit("Change", "application.yml", "base: shared");
    push("application.yml", "from: second");
    assertEquals(Phase.FAILED, progress().phase());
    assertEquals("from: first\nfirst: 1", content("application.yml"));

    team.commit("Fix", "pay-prod.yml", "own: 2");
    poll();
    assertEquals(revision("application.yml"), revision("@team/pay-prod.yml"));

    String last = base.commit("Change", "application.yml", "base: 2");
    poll();
    assertEquals(last, progress().current().id());
    sources.trigger(NS, false).join();
    tick();
    assertEquals(last, progress().current().id());
  }

  private long revision(String item) {
    return Configs.find(store.local(), NS, item).stat().modifiedRevision();
  }

  @Test
  void aRepositoryThatFailsDeletesNothing() {
    followAll();
    team.commit("Delete all", "application.yml", null, "pay.yml", null);
    poll();
    assertEquals(Phase.FAILED, progress().phase());
    team.git("branch", "-m", "other");
    poll();
    assertTrue(progress().status().failureMessage().startsWith("Repository 'team'"));
    assertEquals("own: 1", content("@team/pay.yml"));
  }

  @Test
  void theFirstRepositoryCannotWriteIntoAnother() {
    followAll();
    push("@team/cart.yml", "a: 1");
    assertEquals(Phase.FAILED, progress().phase());
  }

  @Test
  void removingTheRepositoriesRemovesTheirItems() {
    followAll();
    followWith(Map.of());
    assertEquals(Phase.FAILED, progress().phase());
    allow("delete");
    assertNull(content("@team/pay.yml"));
    assertNull(content(RepositoryLayout.ITEM));
    assertLayers(List.of("application.yml"), "pay");
  }

  @Test
  void repositoriesOnDifferentBranchesShareNoLabel() {
    repository.commit("First", "a.txt", "1");
    repository.git("branch", "develop");
    followWith(Map.of("ref", "develop", "repositories", List.of(further("base", base))));
    ServedCommit served = new ServedCommits().find(store.local(), NS);
    assertEquals(List.of(), served.refNames());
    assertTrue(served.isRefKnown());
  }

  @Test
  void aTokenIsKeptOnlyForItsRepositoryAndServer() {
    var token = new CredentialUpdate("hunter2", null, null);
    assertTrue(
        hasToken(
            "team",
            "http://127.0.0.1:1/a",
            new CredentialUpdate(null, null, null, Map.of("team", token))));
    assertTrue(hasToken("team", "http://127.0.0.1:1/a", CredentialUpdate.NONE));
    var failure =
        assertThrows(
            CompletionException.class,
            () -> hasToken("team", "http://127.0.0.1:1/b", CredentialUpdate.NONE));
    assertEquals("repositories.team.token", ((MusterException) failure.getCause()).member("field"));
    assertFalse(progress().source().node().data().utf8().contains("hunter2"));
    assertFalse(hasToken("team", "http://127.0.0.1:2/b", CredentialUpdate.NONE));
  }

  private boolean hasToken(String name, String url, CredentialUpdate update) {
    var other = new SourceRepository(name, url, "main", "", "", List.of(), List.of(), "", "", "");
    sources.put(NS, settings(Map.of("repositories", List.of(other))), update).join();
    return !progress().source().definition().credentialOf(other).isEmpty();
  }

  @Test
  void invalidSettingsNameTheirField() {
    var one = further("base", base);
    Map.of(
            "repositories", Map.of("repositories", List.of(one, one)),
            "repositories.a.patterns",
                Map.of("repositories", List.of(further("a", base, "two words"))),
            "into", Map.of("into", "x", "repositories", List.of(one)),
            "pin", Map.of("pin", "abc1234"),
            "exclude", Map.of("exclude", List.of("# comment")),
            "labels", Map.of("labels", List.of("")))
        .forEach((field, fields) -> {
          var failure = assertThrows(CompletionException.class, () -> followWith(fields));
          assertEquals(field, ((MusterException) failure.getCause()).member("field"));
        });
  }
}
