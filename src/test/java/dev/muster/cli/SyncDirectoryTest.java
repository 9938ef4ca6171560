package dev.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncDirectoryTest {
  private static final Map<String, byte[]> FILES = Map.of("a", new byte[] {1});

  @TempDir Path root;

  private SyncDirectory open(String permissions) throws IOException {
    return new SyncDirectory(root, PosixFilePermissions.fromString(permissions));
  }

  @Test
  void appliesNewPermissionsToUnchangedFilesWithoutAReload() throws IOException {
    SyncDirectory before = open("rw-r--r--");
    before.write(FILES);
    before.markReloaded();
    SyncDirectory after = open("rw-------");
    assertEquals(Set.of(), after.write(FILES));
    assertFalse(after.isReloadPending());
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a"))));
  }

  @Test
  void deletesTheTemporaryFilesOfAKilledProcess() throws IOException {
    Files.createFile(root.resolve(".muster-sync123.tmp"));
    Files.createFile(root.resolve("own.tmp"));
    open("rw-------").write(FILES);
    assertEquals(Set.of(".muster-sync", "a", "own.tmp"), Set.of(root.toFile().list()));
  }
}
