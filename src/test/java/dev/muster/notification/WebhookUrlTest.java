package dev.muster.notification;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.MusterException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookUrlTest {
  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:9000/hook", "localhost/hook", "ftp://localhost/", ""})
  void requiresAnHttpScheme(String url) {
    String message = assertThrows(MusterException.class, () -> WebhookUrl.parse(url)).getMessage();
    assertTrue(message.contains("must start with http:// or https://"), message);
  }

  @Test
  void ignoresTheCaseOfTheScheme() {
    assertEquals(443, WebhookUrl.parse("HTTPS://localhost/hook").port());
  }
}
