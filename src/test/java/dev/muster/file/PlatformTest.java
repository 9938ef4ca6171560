package dev.muster.file;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlatformTest {
  /** The first directory cannot be opened, and the second cannot be synced. */
  @ParameterizedTest
  @ValueSource(strings = {"/proc/none", "/proc/self"})
  @EnabledOnOs(OS.LINUX)
  void failedSyncOfADirectoryIsThrown(Path directory) {
    assertThrows(IOException.class, () -> Platform.syncDirectory(directory));
  }
}
