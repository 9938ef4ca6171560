package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StartFailuresTest {
  /** A missing certificate must not be reported as a problem with the data directory. */
  @Test
  void namesInvalidSetting() {
    String message = "muster.cluster.tls: cannot read tls.crt";
    CannotStartException error =
        StartFailures.storeFailure(
            new IllegalArgumentException(message, new NoSuchFileException("tls.crt")),
            Path.of("data"),
            "127.0.0.1:7800");
    assertEquals(message, error.getMessage());
    assertEquals(StartFailures.CONFIGURATION, error.exitCode());
  }
}
