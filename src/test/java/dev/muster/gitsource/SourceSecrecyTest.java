package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceProgress.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No failure quotes a secret. The log and the event repeat the message of the status. */
class SourceSecrecyTest extends SourceFixture {
  /** The parser's message names the undefined alias. */
  private static final String BROKEN = "password: *hunter2";

  private static final String MARKED = "items: {db.yaml: {secret: true}}";

  private boolean isQuoted() {
    return progress().status().toString().contains("hunter2");
  }

  @Test
  void quotesPlainItems() {
    follow("db.yaml", "password: old");
    push("db.yaml", BROKEN);
    assertTrue(isQuoted());
    assertFalse(progress().status().failure().message().contains("hunter2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        ".muster.yaml | " + MARKED,
        ".muster.yaml | items: {db.yaml: {secret: true, ownr: ann}}",
        ".muster.yaml | items: {db.yaml: {secret: true}",
        ".muster.yml | " + MARKED
      })
  void hidesFileThatTheCommitMarksAsSecretEvenIfTheMetadataIsInvalid(String file, String text) {
    repository.commit("First", "db.yaml", "password: old");
    follow("", "git", (SourceSettings.Canary) null);
    push("db.yaml", BROKEN, file, text);
    assertEquals(Phase.FAILED, progress().phase());
    assertFalse(isQuoted(), progress().status()::toString);
  }

  @Test
  void hidesFileThatReplacesSecretOrDeletedSecret() {
    follow("db.yaml", "password: old", ".muster.yaml", MARKED);
    push("db.yaml", BROKEN, ".muster.yaml", "items: {db.yaml: {secret: false}}");
    assertEquals(Phase.FAILED, progress().phase());
    assertFalse(isQuoted());
    done(new DirectChanges(store).delete(NS, "db.yaml", Publication.ANONYMOUS, NONE));
    sources.trigger(NS, true).join();
    push(".muster.yaml", null);
    assertEquals(Phase.FAILED, progress().phase());
    assertFalse(isQuoted());
  }

  @Test
  void hidesTheMessagesOfLateAndUnexpectedErrors() {
    follow("a.txt", "1");
    for (RuntimeException cause :
        List.of(
            new MusterException(ErrorCode.SCHEMA_VIOLATION, "hunter2"),
            new NumberFormatException("hunter2"))) {
      var report = FailureReport.of(progress().source(), cause, progress().current(), 0);
      assertFalse((report.failure() + " " + report.notification()).contains("hunter2"));
    }
    var crash = new IllegalStateException("hunter2", new NumberFormatException("hunter2"));
    Throwable logged =
        FailureReport.of(progress().source(), crash, progress().current(), 0).cause();
    assertFalse(logged.toString().contains("hunter2"));
    assertNull(logged.getCause());
  }

  @Test
  void aLinkBecomesSecretWithItsTargetWithoutACommit() {
    repository.link("link.txt", "key.txt");
    follow("key.txt", "hunter2", "equal.txt", "hunter2");
    makeSecret("key.txt");
    poll();
    tick();
    assertTrue(Content.of(Configs.find(store.local(), NS, "link.txt")).isEncrypted());
    assertEquals("hunter2", content("equal.txt"));
    tick(); // The link is a new secret too, which triggers one more sync.
    assertEquals(Phase.SYNCED, progress().phase());
    assertIdle();
  }
}
