package dev.muster.boot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsFileTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void readsTheSettingAfterAByteOrderMark(Charset charset, @TempDir Path folder)
      throws IOException {
    Path file =
        Files.writeString(folder.resolve("settings"), "\uFEFFmuster.data.dir=größe\r\n", charset);
    assertEquals(
        Map.of("muster.data.dir", "größe"), SettingsFile.sources(file).get(0).getProperties());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void onlyACommentMayHaveAnotherCharset(String end, @TempDir Path folder) throws IOException {
    Path file = folder.resolve("settings");
    Files.writeString(file, String.join(end, "# Größe", "a=1", "b=2"), ISO_8859_1);
    assertEquals(Map.of("a", "1", "b", "2"), SettingsFile.sources(file).get(0).getProperties());

    Files.writeString(file, "muster.data.dir=größe" + end, ISO_8859_1);
    String failure =
        assertThrows(RuntimeException.class, () -> SettingsFile.sources(file)).toString();
    assertTrue(failure.contains("muster.data.dir") && !failure.contains("größe"), failure);
  }
}
