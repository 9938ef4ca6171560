package dev.muster.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.MusterException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PercentEncodingTest {
  @ParameterizedTest
  @CsvSource({"plain, plain", "a+b%2Bc, a b+c", "%2541, %41", "%c3%A4, ä", "Ã¤, ä"})
  void decodesOnce(String raw, String decoded) {
    assertEquals(decoded, PercentEncoding.decode(raw, "form"));
  }

  /** The last one is outside Latin-1, and its low byte is the letter A. */
  @ParameterizedTest
  @ValueSource(strings = {"%", "a%4", "%zz", "%-1", "%+1", "%FF", "%C0%AF", "ä", "Ł"})
  void rejectsMalformedText(String raw) {
    assertThrows(MusterException.class, () -> PercentEncoding.decode(raw, "form"));
  }
}
