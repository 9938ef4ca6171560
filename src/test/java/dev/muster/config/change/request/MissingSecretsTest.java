package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.MissingSecrets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which secrets of its origin a transfer leaves behind, although they are layers. */
class MissingSecretsTest extends PipelineFixture {
  private static final String DEV = "password: dev";
  private static final String INCLUDE = "muster.include: shared/db.yaml";

  private String missing(Map<String, String> files, String... originSecrets) {
    var missing = MissingSecrets.of(prepare(files, DIRECT).plan(), List.of(originSecrets));
    assertTrue(missing.isComplete());
    return missing.secrets() + " " + missing.applications();
  }

  private void transfer(Map<String, String> files) {
    assertNull(prepare(files, DIRECT).run().join().rejection());
  }

  @ParameterizedTest
  @CsvSource({
    "cart.yaml, cart-prod.yaml, cart",
    "cart.yaml, cart-eu1.properties, cart",
    "cart.yaml, cart.properties, cart",
    "cart.yaml, cart+eu.yaml, cart",
    "cart-dev.yaml, cart.yaml, cart",
    "cart/application.yaml, cart/application-prod.yaml, cart",
    "cart.yaml, application-prod.yaml, cart",
    "application.yaml, application-prod.yaml, application",
    "application.yaml, application+eu.yaml, application",
    "application.yaml, pay.yaml, pay"
  })
  void findsEveryKindOfLayer(String file, String secret, String application) {
    assertEquals("[%s] [%s]".formatted(secret, application), missing(Map.of(file, DEV), secret));
  }

  @Test
  void ignoresSecretsThatNoTransferredApplicationReads() {
    assertEquals(
        "[] []", missing(Map.of("cart.yaml", DEV), "pay-prod.yaml", "tls.key", "shared/db.yaml"));
  }

  @Test
  void anyItemOfTheDestinationTakesTheSecretsPlace() {
    put("cart-prod.yaml", "application/yaml", "a: 1", new MetadataChange(null, null, null, true));

    assertEquals("[] []", missing(Map.of("cart.yaml", DEV), "cart-prod.yaml"));
    assertEquals("[cart-qa.yaml] [cart]", missing(Map.of("cart.yaml", DEV), "cart-qa.yaml"));
  }

  @Test
  void aRepetitionMakesNothingWorse() {
    transfer(Map.of("cart.yaml", DEV));

    assertEquals("[] []", missing(Map.of("cart.yaml", DEV), "cart-prod.yaml"));
    assertEquals(
        "[] []",
        missing(Map.of("cart.yaml", "pool: 2", "application.yaml", "a: 1"), "cart-prod.yaml"));
  }

  @Test
  void anApplicationsFirstOwnFileOrANewIncludeDoes() {
    transfer(Map.of("application.yaml", "a: 1", "pay.yaml", DEV));

    assertEquals(
        "[cart-prod.yaml, shared/db.yaml] [cart, pay]",
        missing(
            Map.of("application.yaml", "a: 1", "pay.yaml", INCLUDE, "cart.yaml", DEV),
            "cart-prod.yaml",
            "pay-prod.yaml",
            "shared/db.yaml"));
  }
}
