package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
}
