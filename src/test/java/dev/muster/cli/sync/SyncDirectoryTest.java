package dev.muster.cli.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.file.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SyncDirectoryTest {
  private static final Map<String, byte[]> FILES = Map.of("a", new byte[] {1});

  @TempDir Path root;
  private final List<String> notes = new ArrayList<>();

  private SyncDirectory open(String permissions) throws IOException {
    return new SyncDirectory(
        root, "owner", PosixFilePermissions.fromString(permissions), true, notes::add);
  }

  private SyncDirectory openAs(String owner) throws IOException {
    return new SyncDirectory(
        root, owner, PosixFilePermissions.fromString("rw-r-----"), false, notes::add);
  }

  /** Lists a directory, without the owner's part of a manifest's name. */
  static Set<String> names(Path directory) {
    return Stream.of(directory.toFile().list())
        .map(name -> name.replaceFirst("^(\\.muster-sync)-[-0-9a-f]{36}$", "$1"))
        .collect(Collectors.toSet());
  }

  @Test
  void eachOwnerDeletesOnlyItsOwnFiles() throws IOException {
    SyncDirectory first = openAs("first");
    first.write(FILES);
    Path inUse = first.createTemporary();
    assertEquals(Set.of("b"), openAs("second").write(Map.of("b", new byte[] {2})));
    Files.delete(inUse);
    assertEquals(Set.of("a"), openAs("first").write(Map.of()));
    assertEquals(Set.of(".muster-sync", "b"), names(root));
  }

  @Test
  void aCommandWithOtherOptionsTakesOverItsFilesAndTheirReload() throws IOException {
    openAs("before").write(Map.of("a", FILES.get("a"), "b", new byte[] {2}));
    SyncDirectory after = openAs("after");
    assertEquals(Set.of("a", "b"), after.read(FILES.keySet()).keySet(), "what a rollback restores");
    assertTrue(after.isReloadPending());
    assertEquals(Set.of("b"), after.write(FILES));
    after.write(Map.of("a", new byte[] {3}));
    assertEquals(Set.of(".muster-sync", "a"), names(root));
    assertEquals(after.salt(), openAs("after").salt());
  }

  @Test
  void theLastReleasesManifestGoesToTheCommandThatWritesItsFiles() throws IOException {
    Path manifest = root.resolve(".muster-sync");
    Files.writeString(manifest, "{\"files\":[\"a\",\"old\"],\"reloadPending\":false}");
    Files.writeString(root.resolve("a"), "1");
    Files.writeString(root.resolve("old"), "2");
    assertFalse(openAs("first").isUnused());

    assertEquals(Set.of("b"), openAs("second").write(Map.of("b", new byte[] {2})));
    assertEquals(Set.of("a", "old"), openAs("first").write(FILES));
    assertFalse(Files.exists(manifest));
    assertEquals(Set.of(".muster-sync", "a", "b"), names(root));
  }

  @Test
  void anExistingFileKeepsItsMode() throws IOException {
    open("rw-r--r--").write(FILES);
    openAs("owner").write(FILES);
    openAs("owner").write(Map.of("a", new byte[] {2}));
    assertEquals(
        "rw-r--r--",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a"))));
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
  void theDefaultModeNeverOpensAFileFurther() throws IOException {
    open("rw-------").write(FILES);
    openAs("owner").write(Map.of("a", new byte[] {2}, "b", new byte[] {3}));
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a"))));
    assertEquals(
        "rw-r-----",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("b"))));
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void keepsTheOwnerAndGroupThroughAnUpdateAndARolledBackDeletion() throws IOException {
    Path file = Files.createFile(root.resolve("a"));
    Files.setAttribute(file, "unix:uid", 1234);
    Files.setAttribute(file, "unix:gid", 5678);
    SyncDirectory files = open("rw-r-----");
    files.write(FILES);
    assertEquals(Map.of("uid", 1234, "gid", 5678), Files.readAttributes(file, "unix:uid,gid"));

    files.markReloaded();
    files.write(Map.of());
    files.write(FILES);
    assertEquals(Map.of("uid", 1234, "gid", 5678), Files.readAttributes(file, "unix:uid,gid"));
  }

  @Test
  void keepsAPrivateCopyOfEachFileThatItHasNotWritten() throws IOException {
    Files.writeString(root.resolve("a"), "by hand");
    Files.setPosixFilePermissions(root.resolve("a"), PosixFilePermissions.fromString("rw-------"));
    Files.writeString(root.resolve(".a.orig"), "older");
    Files.write(root.resolve("same"), new byte[] {1});

    open("rw-r--r--").write(Map.of("a", new byte[] {1}, "same", new byte[] {1}));
    open("rw-r--r--").write(Map.of("a", new byte[] {2}, "same", new byte[] {2}));
    open("rw-r--r--").write(Map.of());

    assertEquals(Set.of(".muster-sync", ".a.orig", ".a.orig2"), names(root));
    assertEquals("older", Files.readString(root.resolve(".a.orig")));
    Path copy = root.resolve(".a.orig2");
    assertEquals("by hand", Files.readString(copy));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)));
    assertEquals(1, notes.size(), notes::toString);
  }

  @Test
  void deletesTheTemporaryFilesOfAKilledProcess() throws IOException {
    Files.createFile(root.resolve(".muster-sync123.tmp"));
    open("rw-------").createTemporary();
    Files.createFile(root.resolve("own.tmp"));
    open("rw-------").write(FILES);
    assertEquals(Set.of(".muster-sync", "a", "own.tmp"), names(root));
  }

  @Test
  void writesAFileWhoseNameChangesOnlyInCase() throws IOException {
    SyncDirectory files = open("r--------");
    files.write(Map.of("A", FILES.get("a")));
    if (!Platform.ignoresCase(root)) {
      Files.createLink(root.resolve("a"), root.resolve("A")); // Both names lead to one file.
    }
    assertEquals(Set.of("A"), files.read(FILES.keySet()).keySet(), "what a rollback restores");
    assertEquals(Set.of("A", "a"), files.write(FILES));
    assertEquals(Set.of(".muster-sync", "a"), names(root));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void keepsNamesApartWhereCaseMatters() throws IOException {
    SyncDirectory files = open("rw-------");
    assertEquals(Set.of("A", "a"), files.write(Map.of("A", new byte[] {2}, "a", FILES.get("a"))));
    assertEquals(Set.of("A"), files.write(FILES));
  }
}
