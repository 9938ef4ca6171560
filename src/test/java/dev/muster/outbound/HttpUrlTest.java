package dev.muster.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.MusterException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpUrlTest {
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:9000/hook", "localhost/hook", "ftp://localhost/", ""})
  void requiresAnHttpScheme(String url) {
    String message =
        assertThrows(MusterException.class, () -> HttpUrl.parse(url, "secret")).getMessage();
    assertTrue(message.contains("must start with http:// or https://"), message);
  }

  @Test
  void ignoresTheCaseOfTheScheme() {
    assertEquals(443, HttpUrl.parse("HTTPS://localhost/hook", "secret").port());
  }
}
