package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.TestMasterKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsProducerTest {
  private static MasterKeys keys(String settings) {
    return new SecretsProducer().masterKeys(TestConfig.of(settings).muster());
  }

  @Test
  void mixesInlineAndCommandKeys() {
    assertEquals(
        "b",
        keys("muster.secrets.keys=b:command,%s muster.secrets.key-command=/bin/sh"
                .formatted(TestMasterKeys.text("a")))
            .currentId());
    assertEquals(MasterKeys.NONE, keys(""));
  }

  @ParameterizedTest
  @CsvSource({
    "muster.secrets.keys=a:x muster.secrets.key-file=/x, both set",
    "muster.secrets.key-file=/no/such/file, muster.secrets.key-file: The keys cannot be read",
    "muster.secrets.keys=a:command, muster.secrets.key-command is not set",
    "muster.secrets.key-command=/bin/sh, Set muster.secrets.keys",
    "muster.secrets.key-command=/no/such/program, muster.secrets.key-command: The program"
        + " /no/such/program does not exist",
  })
  void invalidSettingsFailStartup(String settings, String expected) {
    CannotStartException error = assertThrows(CannotStartException.class, () -> keys(settings));
    assertEquals(StartFailures.CONFIGURATION, error.exitCode());
    assertTrue(error.getMessage().contains(expected), error::toString);
  }
}
