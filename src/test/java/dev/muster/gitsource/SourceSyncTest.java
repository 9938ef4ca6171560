package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.secret.Credentials;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.Fingerprints.Drift;
import dev.muster.gitsource.SourceProgress.Phase;
import dev.muster.gitsource.git.TestRepository;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.hash.Sha256;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Syncs without reviews, from a real {@code git daemon}. */
class SourceSyncTest extends SourceFixture {
  @Test
  void mirrorsCommitsAndNamesThemInReleases() {
    follow("a.yaml", "a: 1", "b.yaml", "b: 1", ".gitignore", "x");
    assertNull(content(".gitignore"));
    String commit = repository.commit("Raise a", "a.yaml", "a: 2", "b.yaml", null);
    tick();
    assertEquals("a: 1", content("a.yaml"));
    poll();
    assertEquals("a: 2", content("a.yaml"));
    assertNull(content("b.yaml"));
    assertEquals(commit, progress().current().id());
    var history = store.local().tree().find(Releases.path(NS, "a.yaml")).children();
    assertEquals(
        new Publication(TestRepository.AUTHOR, "Raise a (commit " + commit + ")"),
        Releases.publication(history.get(history.lastKey())));
    long applied = store.local().applied();
    poll();
    assertEquals(applied, store.local().applied());
  }

  @Test
  void staysWithinItsFolders() {
    edit("manual.txt", "kept");
    repository.commit("First", "prod/a.txt", "prod", "test/a.txt", "test");
    follow("prod", "git", (SourceSettings.Canary) null);
    assertEquals("prod", content("git/a.txt"));
    assertEquals(Map.of(), progress().drift(store.local()));
    follow("test", "git", (SourceSettings.Canary) null);
    assertEquals("test", content("git/a.txt"));
    follow("test", "other", (SourceSettings.Canary) null);
    assertEquals("test", content("other/a.txt"));
    assertEquals("kept", content("manual.txt"));
  }

  @Test
  void brokenCommitPublishesNothingAndIsReportedOnce() {
    addWebhook();
    String good = follow("a.yaml", "a: 1", "b.yaml", "b: 1");
    String broken = push("a.yaml", "a: [", "b.yaml", "b: 2");
    assertEquals(Phase.FAILED, progress().phase());
    assertEquals("b: 1", content("b.yaml"));
    assertEquals(good, progress().current().id());
    assertEquals(broken, progress().status().failure().commit().id());
    assertEquals("a.yaml", progress().status().failure().problems().get(0).item());
    assertEquals(ErrorCode.SYNC_FAILED, syncError().code());
    assertTrue(syncError().member("problems").toString().contains("a.yaml"));
    var hidden =
        assertThrows(
            MusterException.class, () -> progress().requireNoFailure(readerOf(name -> false)));
    assertFalse((hidden.detail() + hidden.members()).contains("a.yaml"));
    assertIdle();
    leader = elect(Runnable::run);
    poll(); // A new leader records the start and the end of its first sync.
    assertIdle();
    assertEquals(1, eventsQueued());
    push("a.yaml", "a: 2");
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals("b: 2", content("b.yaml"));
  }

  @Test
  void keepsNewFilesThatDoNotParseAndSkipsLargeOnes() {
    follow("a.yaml", "a: 1", "chart/values.yaml", "a: [", "logo.png", "x".repeat(2 << 20));
    assertEquals(Phase.SYNCED, progress().phase());
    assertTrue(Content.of(Configs.find(store.local(), NS, "chart/values.yaml")).isOpaque());
    assertNull(content("logo.png"));
    assertEquals(2, progress().status().warnings().size());
    assertEquals(Map.of(), progress().drift(store.local()));
  }

  @Test
  void followsForcePushButNotAnEmptiedOrDeletedBranch() {
    addWebhook();
    String first = follow("a.txt", "1");
    push("a.txt", "2");
    repository.git("reset", "--hard", first);
    poll();
    assertEquals("1", content("a.txt"));
    push("a.txt", null);
    assertTrue(progress().status().failure().message().contains("--allow delete"));
    repository.git("branch", "-m", "other");
    poll();
    assertTrue(progress().status().failure().message().contains("no branch"));
    assertIdle();
    assertEquals(2, eventsQueued());
    assertEquals("1", content("a.txt"));
    repository.git("branch", "main", first);
    poll();
    assertEquals(Phase.SYNCED, progress().phase());
  }

  @Test
  void showsDriftUntilItsFileChangesOrTheCommitIsReapplied() {
    follow("a.txt", "1", "b.txt", "1", "c.txt", "1");
    edit("a.txt", "hotfix");
    edit("c.txt", "changed back");
    edit("c.txt", "1");
    edit("d.txt", "new");
    done(new DirectChanges(store).delete(NS, "b.txt", Publication.ANONYMOUS, NONE));
    String sameFiles = push();
    assertEquals(sameFiles, progress().current().id());
    assertEquals(
        Map.of("a.txt", Drift.MODIFIED, "b.txt", Drift.DELETED, "d.txt", Drift.ADDED),
        progress().drift(store.local()));
    sources.trigger(NS, true).join();
    sources.trigger(NS, false).join();
    tick();
    assertEquals(Map.of(), progress().drift(store.local()));
    edit("a.txt", "hotfix");
    push("b.txt", "2");
    assertEquals(Map.of("a.txt", Drift.MODIFIED), progress().drift(store.local()));
    push("a.txt", "3");
    assertEquals("3", content("a.txt"));
  }

  @Test
  void appliesBlockedCommitAsSoonAsTheFreezeEnds() {
    follow("a.txt", "1");
    setRule(0, new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale"));
    push("a.txt", "2");
    assertEquals(Phase.BLOCKED, progress().phase());
    assertEquals(ErrorCode.SYNC_BLOCKED, syncError().code());
    assertIdle();
    setRule(0);
    tick();
    assertEquals("2", content("a.txt"));
    assertEquals(Phase.SYNCED, progress().phase());
  }

  @Test
  void deposedLeaderPublishesNothingAndItsSuccessorHandlesTheTrigger() {
    follow("a.txt", "1");
    List<Runnable> delayed = new ArrayList<>();
    leader = elect(delayed::add);
    repository.commit("Change", "a.txt", "2");
    sources.trigger(NS, false).join();
    tick();
    leader = elect(Runnable::run);
    delayed.get(0).run();
    assertEquals("1", content("a.txt"));
    assertEquals(Phase.SYNCING, progress().phase());
    tick();
    assertEquals("2", content("a.txt"));
  }

  @Test
  void stalledSyncDelaysNeitherOtherSourcesNorNewSettings() {
    List<Runnable> started = new ArrayList<>();
    leader = elect(started::add);
    follow("a.txt", "1");
    poll();
    assertEquals(1, started.size());
    done(new Namespaces(store).put("other", "", NONE));
    var settings = settings(daemon.url(repository.name()), "", "new", null);
    sources.put("other", settings, SourceWriter.CredentialUpdate.NONE).join();
    sources.put(NS, settings, SourceWriter.CredentialUpdate.NONE).join();
    tick();
    assertEquals(3, started.size());
    started.forEach(Runnable::run);
    assertNull(content("a.txt"));
    assertEquals("1", content("new/a.txt"));
    assertFalse(Source.require(store.local(), "other").isTriggered());
  }

  @Test
  void neitherDeletesNorHashesNorQuotesSecrets() {
    var secret = new MetadataChange(null, null, null, true);
    for (String item : List.of("db.yaml", "manual.yaml")) {
      var content = new Content("application/yaml", Bytes.utf8("password: old"));
      done(
          new DirectChanges(store, secrets)
              .put(NS, item, content, secret, Publication.ANONYMOUS, NONE));
    }
    follow("db.yaml", "password: hunter2", "a.txt", "1");
    String ciphertext = content("db.yaml");
    push("a.txt", "2");
    assertEquals(ciphertext, content("db.yaml"));
    assertTrue(Content.of(Configs.find(store.local(), NS, "manual.yaml")).isEncrypted());
    assertEquals(Map.of(), progress().drift(store.local()));
    var hashes = progress().source().fingerprints(progress().current()).hashes();
    String plainHash = Sha256.hex(Bytes.utf8("password: hunter2").array()).substring(0, 16);
    assertFalse(hashes.get("db.yaml").contains(plainHash), hashes.get("db.yaml"));
    String key = progress().source().fingerprintKey(store.local(), new Credentials(secrets));
    assertFalse(progress().source().node().child("key").data().utf8().contains(key));
    push("db.yaml", "password: *hunter2");
    assertEquals(Phase.FAILED, progress().phase());
    assertFalse(progress().status().toString().contains("hunter2"));
  }

  @Test
  void deletionKeepsTheItemsAndStopsSyncing() {
    follow("a.txt", "1");
    sources.delete(NS, new Precondition.None()).join();
    push("a.txt", "2");
    assertEquals("1", content("a.txt"));
  }

  @Test
  void metadataFileSetsMetadata() {
    repository.commit(
        "First",
        "a.yaml",
        "a: 1",
        "db.yaml",
        "password: hunter2",
        ".muster.yaml",
        "items: {a.yaml: {owner: cart, labels: {tier: web}}, db.yaml: {secret: true}}");
    follow("", "git", (SourceSettings.Canary) null);
    assertEquals("cart", metadata("git/a.yaml").owner());
    assertEquals(Map.of("tier", "web"), metadata("git/a.yaml").labels());
    assertTrue(Content.of(Configs.find(store.local(), NS, "git/db.yaml")).isEncrypted());
    assertNull(content("git/.muster.yaml"));
    push(".muster.yaml", "items: {a.yaml: {owner: checkout}}");
    assertEquals("checkout", metadata("git/a.yaml").owner());
    assertTrue(metadata("git/db.yaml").isSecret());
  }

  private ItemMetadata metadata(String item) {
    return ItemMetadata.of(Configs.find(store.local(), NS, item).attributes());
  }

  @Test
  void rejectsCommitWhoseNamesAreTooLongInTotal() {
    String folder = ("f".repeat(200) + "/").repeat(10);
    follow(
        IntStream.rangeClosed(0, Fingerprints.NAMES_BYTES_MAX / folder.length())
            .boxed()
            .flatMap(number -> Stream.of(folder + number, "1"))
            .toArray(String[]::new));
    assertTrue(syncError().detail().contains("819200 are allowed"), syncError()::detail);
    assertNull(content(folder + 0));
  }

  @Test
  void fingerprintsAtTheLimitsFitInOneNode() {
    var hashes = new TreeMap<String, String>();
    int files = TransferLimits.FILES_MAX;
    var empty = new Bundle.Item("a", new Content("text/plain", Bytes.EMPTY), ItemMetadata.NONE);
    String longest = Fingerprints.of(empty, Bytes.EMPTY, false, "");
    for (int i = 0; i < files; i++) {
      int bytes = (Fingerprints.NAMES_BYTES_MAX + i) / files; // Adds up to exactly the limit.
      hashes.put(("%0" + bytes + "d").formatted(i), longest);
    }
    Fingerprints.checkNames(hashes.keySet());
    assertTrue(new Fingerprints(hashes).encode().length() <= Limits.NODE_DATA_BYTES_MAX);
    hashes.put("a", longest);
    assertThrows(SyncException.class, () -> Fingerprints.checkNames(hashes.keySet()));
  }

  @Test
  void errorTimeChangesOnlyWithTheError() {
    follow("a.txt", "1");
    repository.git("branch", "-m", "other");
    poll();
    long since = clock();
    poll();
    assertEquals(since, progress().status().failure().sinceMillis());
    var other = FailureReport.of(progress().source(), new IOException("Timeout."), null, clock());
    assertEquals(clock(), other.failure().sinceMillis());
    assertFalse(other.isNew());
  }
}
