package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.gitsource.SourceProgress.Phase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A commit must not break a configuration that loads. */
class SourceApplicationsTest extends SourceFixture {
  private void assertFails(String file, String cause) {
    assertEquals(Phase.FAILED, progress().phase());
    var failure = progress().status().failure();
    assertEquals(file, failure.problems().get(0).item());
    assertTrue(failure.message().contains("'" + file + "'"), failure::message);
    assertTrue(failure.message().contains(cause), failure::message);
    assertFalse(failure.message().contains("hunter2"), failure::message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "application.yml | a: *hunter2 | does not parse",
        "cart-prod.yml | a: [ | with profile prod",
        "cart.yml | muster.include: nope.yaml | does not exist",
        "cart.yml | hunter2: ${hunter2} | circular"
      })
  void publishesNothingIfAnApplicationWouldFail(String file, String text, String cause) {
    follow("cart.yml", "a: 1");
    push(file, text, "new.txt", "1");
    assertFails(file, cause);
    assertNull(content("new.txt"));
    assertIdle();
    push(file, "a: 2");
    assertEquals(Phase.SYNCED, progress().phase());
  }

  @Test
  void rejectsRenameWithTypo() {
    follow("cart.yml", "a: 1");
    push("cart.yml", null, "cart.yaml", "a: [");
    assertFails("cart.yaml", "does not parse");
    assertEquals("a: 1", content("cart.yml"));
  }

  @Test
  void rejectsDeletionOfIncludedFileBeforeTheCanaryStarts() {
    follow("cart.yml", "muster.include: db.yaml", "db.yaml", "a: 1", "a.txt", "1");
    follow("", "", new SourceSettings.Canary("10:1h,100", "", 0, ""));
    push("db.yaml", null, "a.txt", "2");
    assertFails("cart.yml", "does not exist");
    assertNull(progress().status().proposal());
  }

  @Test
  void rejectsNewSecretLayerWithoutQuotingIt() {
    follow("cart.yml", "a: 1");
    push("cart-prod.yml", "a: *hunter2", ".muster.yaml", "items: {cart-prod.yml: {secret: true}}");
    assertFails("cart-prod.yml", "does not parse");
    assertFalse(progress().status().toString().contains("hunter2"));
  }

  @Test
  void keepsUnrelatedFilesAndToleratesExistingFailures() {
    follow("application.yml", "a: 1", "cart.yml", "a: 1", "old.yml", "muster.include: nope.yaml");
    push("chart.yaml", "a: [", "templates/pod.yaml", "a: [", "application.yml", "a: 2");
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals(2, progress().status().warnings().size());
    assertEquals("a: 2", content("application.yml"));
  }
}
