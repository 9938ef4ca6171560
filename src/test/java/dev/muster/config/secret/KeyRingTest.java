package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRingTest {
  @Test
  void theFirstKeyOfAFileWrapsAndItIsReadAnew(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("keys");
    Files.writeString(file, "# a comment\n" + Keys.text("a") + "\n");
    KeyRing ring = KeyRing.of(file, null);
    assertEquals("a", ring.current());
    byte[] wrapped = ring.wrap("a", new byte[] {1, 2, 3}, new byte[0]);
    Files.writeString(file, Keys.text("b") + "\r\n\n" + Keys.text("a"));
    assertEquals("b", ring.current());
    assertEquals(3, ring.unwrap("a", wrapped, new byte[0]).length);
    Files.delete(file);
    assertThrows(SecretException.class, ring::current);
  }

  @Test
  void withoutKeysThereIsNone() {
    assertNull(MasterKeys.NONE.current());
    assertThrows(SecretException.class, () -> MasterKeys.NONE.wrap("a", new byte[1], new byte[0]));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# nothing",
        "U2VjcmV0U2VjcmV0",
        "a:U2VjcmV0U2VjcmV0",
        "a:U2VjcmV0U2VjcmV0*",
        "ä:U2VjcmV0U2VjcmV0",
        "a:command",
      })
  void whatIsNoKeyIsRefusedWithoutRepeatingIt(String text) {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> KeyRing.of(text, null));
    assertFalse(refused.getMessage().contains("U2Vj"), refused::toString);
    assertTrue(refused.getMessage().length() > 20, refused::toString);
  }

  @Test
  void idsAreUsedOnce() {
    String twice = Keys.text("a", "a");
    assertThrows(IllegalArgumentException.class, () -> KeyRing.of(twice, null));
  }
}
