package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class StartFailuresTest {
  /** A missing certificate must not be reported as a problem with the data directory. */
  @Test
  void aSettingThatIsWrongIsNamed() {
    String said = "muster.cluster.tls: cannot read tls.crt";
    CannotStartException told =
        StartFailures.ofNode(
            new IllegalArgumentException(said, new NoSuchFileException("tls.crt")),
            Path.of("data"),
            "127.0.0.1:7800");
    assertEquals(said, told.getMessage());
    assertEquals(StartFailures.CONFIGURATION, told.exitCode());
  }
}
