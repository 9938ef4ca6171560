package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.muster.config.application.process.ManualProcesses;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.RestartWriter;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceProgress.Phase;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks links, unreadable files, exclusions, pinned commits and dry runs. */
class SourceFilesTest extends SourceFixture {
  private static final String LFS_POINTER =
      "version https://git-lfs.github.com/spec/v1\noid sha256:" + "0".repeat(64) + "\nsize 9\n";
  private static final String LARGE = "x".repeat(1 << 20);

  @Test
  void aFileThatBecomesALinkFollowsItsTarget() {
    follow("cart-dr.yml", "a: 1", "cart-prod.yml", "a: 2");
    repository.link("cart-dr.yml", "cart-prod.yml");
    push();
    assertEquals("a: 2", content("cart-dr.yml"));
    push("cart-prod.yml", "a: 3");
    assertEquals("a: 3", content("cart-dr.yml"));
    assertIdle();
  }

  @Test
  void linksLeadThroughFoldersAndOtherLinksOutOfTheSourcesFolder() {
    repository.link("config/shared", "../lib/current");
    repository.link("lib/current", "v2");
    repository.link("config/db.yml", "shared/../v1/db.yml");
    repository.commit("First", "lib/v1/db.yml", "v: 1", "lib/v2/db.yml", "v: 2");
    follow("config", "", (SourceSettings.Canary) null);
    assertEquals("v: 1", content("db.yml"));
    assertEquals("v: 2", content("shared/db.yml"));

    push("lib/v2/db.yml", "v: 3"); // The tree of the folder is the same.
    assertEquals("v: 3", content("shared/db.yml"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"missing.yml", "cart.txt", "../other.yml", "/other.yml", ".", "other.yml/x"})
  void anUnusableLinkKeepsItsItem(String target) {
    follow("cart.txt", "a: 1", "other.yml", "b: 1");
    repository.link("cart.txt", target);
    push("other.yml", "b: 2");
    assertKept("cart.txt", "symbolic link");
  }

  @Test
  void anLfsPointerKeepsItsItem() {
    follow("logo.svg", "a: 1", "other.yml", "b: 1");
    push("logo.svg", LFS_POINTER, "new.svg", LFS_POINTER, "other.yml", "b: 2");
    assertKept("logo.svg", "LFS pointer");
    assertNull(content("new.svg"));
  }

  @Test
  void aSubmoduleKeepsTheItemsOfItsFolder() {
    follow("lib/cart.yml", "a: 1", "other.yml", "b: 1");
    String id = repository.commit("Empty the folder", "lib/cart.yml", null, "other.yml", "b: 2");
    repository.git("update-index", "--add", "--cacheinfo", "160000," + id + ",lib");
    repository.git("commit", "-m", "Add a submodule");
    poll();
    assertKept("lib/cart.yml", "submodule");
  }

  static Stream<Arguments> unusableLayers() {
    return Stream.of(
        arguments("orders.yaml", "a: [", "does not parse"),
        arguments("orders/application-prod.json", "{", "does not parse"),
        arguments("orders.yaml", "greeting: Hello {{name}}\na: [", "does not parse"),
        arguments("orders.yaml", "a: " + LARGE, "is larger than"),
        arguments("orders.yaml", LFS_POINTER, "LFS pointer"),
        arguments("cart.yml", LFS_POINTER, "LFS pointer"));
  }

  @ParameterizedTest(name = "{0} {2}")
  @MethodSource("unusableLayers")
  void anUnusableLayerFailsItsCommitUntilItIsFixed(String file, String text, String cause) {
    follow("cart.yml", "a: 1", "pay.yml", "a: 1");
    String before = content(file);
    push(file, text, "note.txt", "1");
    String error = syncError().detail();
    assertTrue(error.contains(file) && error.contains(cause) && error.contains("exclude"), error);
    assertEquals(before, content(file));
    assertNull(content("note.txt"));
    assertEquals(List.of(), progress().warnings());
    assertIdle();

    push("pay.yml", "a: 2");
    assertEquals("a: 2", content("pay.yml"));
    assertEquals(Phase.FAILED, progress().phase());

    push(file, "{\"a\": 3}");
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals("1", content("note.txt"));
  }

  @Test
  void anUnusableLayerCanBeExcluded() {
    follow("cart.yml", "a: 1", "orders.yaml", "a: [");
    assertNull(content("cart.yml"));
    followWith(Map.of("exclude", List.of("orders.yaml")));
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals("a: 1", content("cart.yml"));
  }

  @Test
  void templatesAndTheFilesOfToolsDoNotFailACommit() {
    Map<String, String> files =
        Map.of(
            "deployment.yaml", "{{- if .Values.on }}\nimage: {{ .Values.image }}:1\n{{- end }}",
            "settings.json", "{\"port\": {{ port }}}",
            "orders.template.yaml", "a: @value@",
            "templates/pod.yaml", "a: [",
            "src/main/resources/application.yml", "version: @project.version@",
            ".gitlab-ci.yml", "a: [",
            ".renovaterc.json", "{ // comment",
            "tsconfig.base.json", "{ // comment\n}",
            "package-lock.json", '"' + LARGE + '"');
    files.forEach((file, text) -> repository.commit("Add", file, text));
    follow("cart.yml", "a: 1");
    assertEquals(Phase.SYNCED, progress().phase(), progress().status()::toString);
    assertEquals(8, progress().warnings().size(), progress().warnings()::toString);
  }

  private void assertKept(String item, String reason) {
    assertEquals("a: 1", content(item));
    assertEquals("b: 2", content("other.yml"));
    assertTrue(progress().status().warnings().get(0).contains(reason));
  }

  @Test
  void unreadableMetadataFailsTheCommit() {
    follow("a.txt", "1");
    push(".muster.yaml", LFS_POINTER, "key.txt", "hunter2");
    assertEquals(Phase.FAILED, progress().phase());
    assertNull(content("key.txt"));
  }

  @Test
  void aLinkToASecretIsASecretEvenIfTheTargetAndItsMetadataAreExcluded() {
    repository.link("copy.txt", "key.txt");
    repository.commit(
        "First", "key.txt", "hunter2", ".muster.yaml", "items: {key.txt: {secret: true}}");
    followWith(Map.of("exclude", List.of("key.txt", "*.yaml")));
    assertNull(content("key.txt"));
    assertTrue(isSecret("copy.txt"));
  }

  @Test
  void aLinkIntoAFolderWithOtherMetadataMustStateItsSecrecy() {
    repository.link("config/key.txt", "../vault/key.txt");
    repository.commit(
        "First",
        "config/a.txt",
        "1",
        "vault/key.txt",
        "hunter2",
        "vault/.muster.yaml",
        "items: {key.txt: {secret: true}}");
    follow("config", "", (SourceSettings.Canary) null);
    assertNull(content("key.txt"));
    assertEquals(1, progress().status().warnings().size());

    push("config/.muster.yaml", "items: {key.txt: {secret: true}}");
    assertTrue(isSecret("key.txt"));
  }

  private boolean isSecret(String item) {
    return Content.of(Configs.find(store.local(), NS, item)).isEncrypted();
  }

  @Test
  void anExclusionUnblocksTheSyncAndLeavesItsItemsAlone() {
    follow("template.json", "{}", "a.txt", "1");
    edit("manual/note.txt", "mine");
    push(
        "template.json",
        "{ {{ x }}",
        "a.txt",
        "2",
        "team/.muster.yaml",
        "items: {}",
        "team/b.txt",
        "1");
    assertEquals(Phase.FAILED, progress().phase());

    followWith(Map.of("exclude", List.of("*.json", "manual/", "/team", "*.md", "!KEEP.md")));
    assertEquals("2", content("a.txt"));
    assertEquals("{}", content("template.json"));
    assertEquals("mine", content("manual/note.txt"));

    edit("a.txt", "drift");
    push("README.md", "Only an excluded file changes");
    assertEquals("drift", content("a.txt"));
    push("KEEP.md", "kept");
    assertEquals("kept", content("KEEP.md"));

    followWith(Map.of("exclude", List.of("*.json", "/team", "*.md", "!KEEP.md")));
    assertEquals(Fingerprints.Drift.ADDED, progress().drift(store.local()).get("manual/note.txt"));
  }

  @Test
  void aPinHoldsTheNamespaceAtACommit() {
    String first = follow("a.txt", "1");
    push("a.txt", "2");
    followWith(Map.of("pin", first));
    push("a.txt", "3");
    assertEquals("1", content("a.txt"));
    assertEquals(first, progress().current().id());
    assertIdle();

    followWith(Map.of("pin", "1".repeat(40)));
    assertEquals(Phase.FAILED, progress().phase());
    followWith(Map.of());
    assertEquals("3", content("a.txt"));
  }

  @Test
  void aDryRunListsTheChangesAndWritesNothing() {
    for (String item : List.of("same.txt", "changed.txt", "gone.txt", "kept.md")) {
      edit(item, "1");
    }
    String id = repository.commit("First", "same.txt", "1", "changed.txt", "2", "new.txt", "1");
    long revision = store.local().revision();
    assertEquals(
        new SourceDryRun.SourcePreview(
            id,
            List.of("new.txt"),
            List.of("changed.txt"),
            List.of("gone.txt"),
            1,
            false,
            List.of(),
            List.of(),
            List.of()),
        dryRun(Map.of("exclude", List.of("*.md"))));
    var failure = assertThrows(MusterException.class, () -> dryRun(Map.of("ref", "missing")));
    assertEquals(ErrorCode.SYNC_FAILED, failure.code());
    assertEquals(revision, store.local().revision());
  }

  @Test
  void aDryRunNamesTheApplicationsThatMayRestart() {
    var processes = new ManualProcesses(store);
    var consent = new Consent("1", true, true, false, false, false, false, null);
    for (String app : List.of("cart", "till")) {
      processes.record(
          NS,
          new ProcessRecord.Identity(app, app, "10.0.0.1", "rest", ProcessRecord.Kind.OWN),
          Reading.ofEffective(ClientSpec.of(NS, app, List.of()), new TreeMap<>()));
      processes.flush();
      new RestartWriter(store).consent(NS, app, app, consent).join();
    }
    repository.commit("First", "cart/application.yml", "a: 1", "pay/application.yml", "a: 1");
    var preview = dryRun(Map.of());
    assertEquals(List.of("cart"), preview.mayRestart());
    assertEquals(List.of("cart"), preview.downDuringRestart());
  }

  private SourceDryRun.SourcePreview dryRun(Map<String, ?> fields) {
    return dryRuns()
        .run(
            store.local(),
            NS,
            settings(fields),
            SourceWriter.CredentialUpdate.NONE,
            Set.of(Harm.DELETE));
  }
}
