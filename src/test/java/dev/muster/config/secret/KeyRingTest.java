package dev.muster.config.secret;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyRingTest {
  @Test
  void rereadsFileAndWrapsWithFirstKey(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("keys");
    Files.writeString(file, "# a comment\n" + TestMasterKeys.text("a") + "\n");
    KeyRing ring = KeyRing.of(file, null);
    assertEquals("a", ring.currentId());
    byte[] wrapped = ring.wrap("a", new byte[] {1, 2, 3}, new byte[0]);
    Files.writeString(file, TestMasterKeys.text("b") + "\r\n\n" + TestMasterKeys.text("a"));
    assertEquals("b", ring.currentId());
    assertEquals(3, ring.unwrap("a", wrapped, new byte[0]).length);
    Files.delete(file);
    assertThrows(SecretException.class, ring::currentId);
  }

  @Test
  void emptyRingCannotWrap() {
    assertNull(MasterKeys.NONE.currentId());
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
  void rejectsMalformedKeysWithoutQuotingThem(String text) {
    IllegalArgumentException error =
        assertThrows(IllegalArgumentException.class, () -> KeyRing.of(text, null));
    assertFalse(error.getMessage().contains("U2Vj"), error::toString);
    assertTrue(error.getMessage().length() > 20, error::toString);
  }

  @Test
  void judgesAKeyByWhatItUnwrapsAndNotByItsId() {
    byte[] dataKey = {1, 2, 3};
    byte[] wrapped = TestMasterKeys.of("a").wrap("a", dataKey, new byte[0]);
    String namesake = TestMasterKeys.text("b").replace("b:", "a:");
    String renamed = TestMasterKeys.text("a").replace("a:", "c:");
    for (String text : List.of(namesake + "," + TestMasterKeys.text("a"), renamed)) {
      assertArrayEquals(dataKey, KeyRing.of(text, null).unwrap("a", wrapped, new byte[0]));
    }
    KeyRing wrong = KeyRing.of(namesake, null);
    assertThrows(SecretException.class, () -> wrong.unwrap("a", wrapped, new byte[0]));
  }

  @Test
  void aCommentMayHaveCommas() {
    String text =
        "# retired, do not use: " + TestMasterKeys.text("a", "b") + "\r" + TestMasterKeys.text("c");

    assertEquals("c", KeyRing.of(text, null).currentId());
  }
}
