package dev.muster.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"c3a9", "efbbbfc3a9", "fffee900", "feff00e9"})
  void readsEachUnicodeEncodingOfNotepad(String hex) throws IOException {
    assertEquals("é", read(hex));
  }

  /** ANSI, truncated UTF-16, half of a surrogate pair, and UTF-32. */
  @ParameterizedTest
  @ValueSource(strings = {"e9", "fffee9", "feffd800", "fffe0000e9000000"})
  void namesAFileThatItCannotDecode(String hex) {
    String message = assertThrows(IOException.class, () -> read(hex)).getMessage();
    assertTrue(message.contains("token.txt"), message);
  }

  private String read(String hex) throws IOException {
    return TextFiles.read(Files.write(folder.resolve("token.txt"), HexFormat.of().parseHex(hex)));
  }
}
