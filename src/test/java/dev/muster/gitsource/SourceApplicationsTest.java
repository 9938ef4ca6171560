package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.gitsource.SourceProgress.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A commit must not break a configuration that loads. */
class SourceApplicationsTest extends SourceFixture {
  private void assertFails(String file, String cause) {
    assertEquals(Phase.FAILED, progress().phase());
    var failure = progress().status().failure();
    List<String> blamed =
        harms().isEmpty() ? List.of(failure.problems().get(0).item()) : harms().get(0).items();
    assertTrue(blamed.contains(file), blamed::toString);
    assertFalse(progress().backlog().toString().contains("hunter2"));
    assertTrue(failure.message().contains("'" + file + "'"), failure::message);
    assertTrue(failure.message().contains(cause), failure::message);
    assertFalse(failure.message().contains("hunter2"), failure::message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "application.yml | a: *hunter2 | does not parse",
        "cart-prod.yml | a: [ | does not parse",
        "cart.yml | muster.include: nope.yaml | does not exist",
        "cart.yml | {hunter2: \"${a}\", a: \"${hunter2}\"} | circular",
        "cart.yml | spring.config.import: db.txt | does not exist"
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
    assertFails("db.yaml", "does not exist");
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
  void rejectsImportOfNewSecretThatDoesNotParse() {
    follow("cart.yml", "spring.config.import: lib/db.yml");
    push("lib/db.yml", "a: *hunter2", ".muster.yaml", "items: {lib/db.yml: {secret: true}}");
    assertFails("lib/db.yml", "does not parse");
    assertFalse(progress().status().toString().contains("hunter2"));
  }

  @Test
  void keepsUnrelatedFilesAndToleratesExistingFailures() {
    follow("application.yml", "a: 1", "cart.yml", "a: 1", "old.yml", "muster.include: nope.yaml");
    push("chart/values.yaml", "a: [", "templates/pod.yaml", "a: [", "application.yml", "a: 2");
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals(2, progress().status().warnings().size());
    assertEquals("a: 2", content("application.yml"));
  }

  @Test
  void publishesReferenceToTheEnvironment() {
    follow("cart.properties", "a=1");
    push("cart.properties", "API_KEY=${API_KEY}\nPORT=${PORT:80}");
    assertEquals(Phase.SYNCED, progress().phase());
    assertEquals("${API_KEY}", value("API_KEY"));
    assertEquals("80", value("PORT"));
  }

  private String value(String key) {
    var client = ClientSpec.of(NS, "cart", List.of());
    var layers = new EffectiveConfigs(secrets).layers(store.local(), client);
    return EffectiveConfig.of(layers, true).values().get(key).value();
  }

  @Test
  void rejectsImportOfNewFileThatDoesNotParse() {
    follow("cart.yml", "a: 1");
    push("cart.yml", "spring.config.import: shared/db.yml", "shared/db.yml", "a: *hunter2");
    assertFails("shared/db.yml", "does not parse");
    assertEquals("a: 1", content("cart.yml"));

    push("shared/db.yml", null); // Config Server ignores a missing import.
    assertEquals(Phase.SYNCED, progress().phase());
  }

  @Test
  void checksTheLastOfManyApplications() {
    String shared =
        IntStream.range(0, 600).mapToObj(i -> "k" + i + ": 1\n").collect(Collectors.joining());
    List<String> files = new ArrayList<>(List.of("application.yml", shared, "lib/db.yml", "a: 1"));
    for (int i = 100; i < 399; i++) {
      files.addAll(List.of("app" + i + ".yml", "a: 1"));
    }
    files.addAll(List.of("zoo.yml", "muster.include: lib/db.yml"));
    follow(files.toArray(String[]::new));

    push("lib/db.yml", null, "application.yml", shared + "added: 1");

    assertFails("lib/db.yml", "does not exist");
    assertEquals(List.of("zoo"), harms().get(0).applications());
    assertEquals("a: 1", content("lib/db.yml"));
  }

  @Test
  void rejectsBrokenProfileOfImportedFile() {
    follow("till.yml", "spring.config.import: shared/db.yml", "shared/db.yml", "a: 1");

    push("shared/db-prod.yml", "a: [");

    assertFails("shared/db-prod.yml", "does not parse");
  }

  @Test
  void publishesJsonListThatSpringDoesNotRead() {
    follow("till.yml", "spring.application.name: till");

    push("till.json", "[1, 2]");

    assertEquals(Phase.SYNCED, progress().phase(), progress().status()::toString);
    assertEquals("[1, 2]", content("till.json"));
  }

  @Test
  void warnsOfFilesThatAnApplicationDoesNotGetAsWritten() {
    follow("till.properties", "spring.application.name=till");

    push("till.env", "A=1");

    assertEquals(Phase.SYNCED, progress().phase());
    String warnings = progress().status().warnings().toString();
    assertTrue(warnings.contains("till.env"), warnings);
  }

  @Test
  void appliesConfigServerRulesOnlyToApplicationsWithSpringKeys() {
    follow("cart.yml", "a: 1", "pay.yml", "spring.application.name: pay");
    String onlySpringRejects = "{1_0: x, 10: y}"; // In YAML 1.1, both keys are 10.
    push("cart-prod.yml", onlySpringRejects);
    assertEquals(Phase.SYNCED, progress().phase());
    push("pay-prod.yml", onlySpringRejects);
    assertFails("pay-prod.yml", "does not parse");
  }
}
