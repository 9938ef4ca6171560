package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.MasterKeyRotation;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceWriter.CredentialUpdate;
import dev.muster.gitsource.git.GitHttpServer;
import dev.muster.store.core.Path;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.watch.Scope;
import io.vertx.core.http.HttpServerOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceWriterTest extends SourceFixture {
  private static MusterException failure(CompletableFuture<?> write) {
    return assertInstanceOf(
        MusterException.class, assertThrows(CompletionException.class, write::join).getCause());
  }

  @Test
  void encryptsCredentialsAndKeepsTheTokenOnlyForTheSameServer() {
    repository.commit("First", "a.txt", "1");
    try (var server = new GitHttpServer(vertx, root, new HttpServerOptions())) {
      String url = server.requiring("git", "hunter2").url(repository.name());
      sources
          .put(NS, settings(url, "", "", null), new CredentialUpdate("hunter2", null, "hunter3"))
          .join();
      assertFalse(progress().source().node().data().utf8().contains("hunter"));
      sources.put(NS, settings(url, "", "git", null), CredentialUpdate.NONE).join();
      tick();
      assertEquals("1", content("git/a.txt"));
    }
    sources.put(NS, settings(daemon.url("a"), "", "", null), CredentialUpdate.NONE).join();
    assertEquals("", progress().source().definition().credential());
    assertFalse(progress().source().definition().webhookSecret().isEmpty());
    done(new Namespaces(store).delete(NS, true, NONE));
    assertNull(Source.find(store.local(), NS));
  }

  @ParameterizedTest
  @CsvSource({
    "url, file:///srv/a, main, '', '',,",
    "url, git://127.0.0.2/a, main, '', '',,",
    "ref, git://127.0.0.1/a, a..b, '', '',,",
    "ref, git://127.0.0.1/a, *, '', '',,",
    "ref, git://127.0.0.1/a, '', '', '',,",
    "folder, git://127.0.0.1/a, main, ../a, '',,",
    "token, git://127.0.0.1/a, main, '', '', hunter2,",
    "sshKey, http://127.0.0.1/a, main, '', '',, hunter2",
    "hostKeys, git@127.0.0.1:a, main, '', '',,",
    "hostKeys, git@127.0.0.1:a, main, '', ssh-ed25519 AAAA,,",
    "hostKeys, git@127.0.0.1:a, main, '', @revoked * @KEY@,,",
    "sshKey, git@127.0.0.1:a, main, '', @KEY@,,",
    "sshKey, git@127.0.0.1:a, main, '', @KEY@,, hunter2"
  })
  void namesTheInvalidField(
      String field,
      String url,
      String ref,
      String folder,
      String hostKeys,
      String token,
      String key) {
    String hostKey =
        "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mJYljeKjPBYNPVcXhuf+SdFLpea/1GeWFO1HBkF1w";
    var settings =
        new SourceSettings(
            url,
            ref,
            folder,
            "",
            30,
            "",
            hostKeys.replace("@KEY@", hostKey),
            "",
            null,
            "",
            List.of(),
            List.of(),
            List.of(),
            100,
            null,
            null);
    MusterException error =
        failure(sources.put(NS, settings, new CredentialUpdate(token, key, null)));
    assertEquals(field, error.member("field"), error::getMessage);
    assertFalse(error.getMessage().contains("hunter2"));
    assertNull(Source.find(store.local(), NS));
  }

  @Test
  void credentialsDecryptAfterTheOldMasterKeyIsRetired() throws Exception {
    repository.commit("First", "a.txt", "1");
    try (var server = new GitHttpServer(vertx, root, new HttpServerOptions())) {
      String url = server.requiring("git", "hunter2").url(repository.name());
      sources
          .put(NS, settings(url, "", "", null), new CredentialUpdate("hunter2", null, "hunter3"))
          .join();
      var onlyNewKey = new Secrets(TestMasterKeys.of("b"));
      leader = elect(Runnable::run, onlyNewKey);
      tick();
      assertNull(content("a.txt"));

      var rotation =
          new JobRunner(
              store,
              Runnable::run,
              leadership -> new MasterKeyRotation(leadership, TestMasterKeys.of("b", "a")));
      rotation.begin(claimTerm());
      var rewrapped = store.changes(Scope.SUBTREE, Path.ROOT, store.local().revision());
      rotation.tick(0);
      rewrapped.get(1, TimeUnit.MINUTES);

      leader = elect(Runnable::run, onlyNewKey);
      tick();
      assertEquals("1", content("a.txt"));
      var writer = new SourceWriter(store, new Credentials(onlyNewKey), LOOPBACK);
      assertEquals("hunter3", writer.webhookSecret(store.local(), NS));
    }
  }

  @Test
  void namesTheIntervalByItsField() {
    var settings =
        new SourceSettings(
            "git://127.0.0.1/a",
            "main",
            "",
            "",
            0,
            "",
            "",
            "",
            null,
            "",
            List.of(),
            List.of(),
            List.of(),
            100,
            null,
            null);
    String message = assertThrows(RuntimeException.class, settings::validate).getMessage();
    assertTrue(message.contains("intervalSeconds"), message);
  }

  @Test
  void readingOtherFilesNeedsTheTokenAgain() {
    Map<String, Object> stored =
        Map.of("url", "http://127.0.0.1:1/a", "folder", "shop", "exclude", List.of("private"));
    var token = new CredentialUpdate("hunter2", null, null);
    Map.of(
            "url",
            "http://127.0.0.1:1/b",
            "ref",
            "other",
            "pin",
            "a".repeat(40),
            "folder",
            "",
            "exclude",
            List.of("private", "!private"),
            "username",
            "other",
            "labels",
            List.of("*"))
        .forEach((field, value) -> {
          sources.put(NS, settings(stored), token).join();
          var fields = new HashMap<>(stored);
          fields.put(field, value);
          SourceSettings changed = settings(fields);
          assertThrows(
              MusterException.class,
              () -> sources.preview(store.local(), NS, changed, CredentialUpdate.NONE),
              field);
          assertEquals(
              "token", failure(sources.put(NS, changed, CredentialUpdate.NONE)).member("field"));
          sources.put(NS, changed, token).join();
        });

    sources.put(NS, settings(stored), token).join();
    var narrower = new HashMap<>(stored);
    narrower.putAll(Map.of("exclude", List.of("private", "*.md"), "intervalSeconds", 5));
    sources.put(NS, settings(narrower), CredentialUpdate.NONE).join();
    assertFalse(progress().source().definition().credential().isEmpty());
  }
}
