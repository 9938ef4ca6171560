package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.client.internal.cache.ResourceSnapshot;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigTextTest {
  @ParameterizedTest
  @CsvSource({
    "text/plain, UTF-8, false",
    "text/plain; charset=GBK, GBK, false",
    "text/plain; charset=ISO-8859-1, UTF-8, true",
    "application/octet-stream; charset=ISO-8859-1, UTF-8, false",
    "text/plain, UTF-16LE, true"
  })
  void readsTheFirstKeyInTheItemsCharset(String type, Charset charset, boolean hasMark) {
    byte[] content = ((hasMark ? "\uFEFF" : "") + "city=上海").getBytes(charset);
    assertEquals("上海", config(type, content).settings().getString("city", ""));
  }

  @Test
  void refusesInvalidBytesAndUnknownCharsets() {
    byte[] latin1 = {(byte) 0xF6};
    assertThrows(IllegalStateException.class, config("text/plain", latin1)::text);
    assertThrows(IllegalStateException.class, config("text/plain; charset=nope", latin1)::text);
  }

  private static Config config(String type, byte[] content) {
    return new Config("n", "a.properties", new ResourceSnapshot("", 1, 1, type, content), false);
  }
}
