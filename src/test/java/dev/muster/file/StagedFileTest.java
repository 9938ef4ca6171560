package dev.muster.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StagedFileTest {
  @TempDir Path directory;

  @Test
  void replacesALineAndWhatACrashLeftBehind() throws IOException {
    Path file = Files.writeString(directory.resolve("a"), "old\n");
    Files.writeString(directory.resolve("a.new"), "a longer line");
    StagedFile.writeLine(file, "new");
    assertEquals("new\n", Files.readString(file));
    assertEquals(Set.of("a"), Set.of(directory.toFile().list()));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void onlyAPrivateLineRestrictsThePermissions() throws IOException {
    Path file = directory.resolve("a");
    var usual = Files.getPosixFilePermissions(Files.createFile(directory.resolve("a.new")));
    StagedFile.writePrivateLine(file, "secret");
    assertEquals(PosixFilePermissions.fromString("rw-------"), Files.getPosixFilePermissions(file));
    StagedFile.writeLine(file, "public");
    assertEquals(usual, Files.getPosixFilePermissions(file));
  }

  @Test
  void aFailedWriteLeavesTheFileAsItWas() throws IOException {
    Path file = Files.writeString(directory.resolve("a"), "old");
    StagedFile.Content failing =
        out -> {
          out.write(1);
          throw new IOException("The download broke off");
        };
    try (var staged = new StagedFile(file)) {
      assertThrows(IOException.class, () -> staged.write(failing));
    }
    assertEquals("old", Files.readString(file));
    assertEquals(Set.of("a"), Set.of(directory.toFile().list()));
  }
}
