package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.raft.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class DataDirectoryTest {
  @Test
  void createsOwnerOnlyDirectoryAndKeepsExistingPermissions(@TempDir Path temporary)
      throws Exception {
    Path directory = temporary.resolve("var").resolve("data");
    DataDirectory.create(directory);
    assertEquals("rwx------", permissions(directory));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
    DataDirectory.create(directory);
    assertEquals("rwxr-x---", permissions(directory), "existing permissions are kept");
  }

  private static String permissions(Path directory) throws Exception {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
  }
}
