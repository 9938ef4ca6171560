package dev.muster.cli.sync;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.file.Platform;
import dev.muster.file.StagedFile;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The files that {@code muster sync} manages in a directory. A manifest records their names, so
 * that no other file is ever deleted, and whether a reload is pending, so that a crash cannot skip
 * it. Before it replaces a file that the manifest lacks, it keeps a copy.
 */
final class SyncDirectory {
  private static final String MANIFEST = ".muster-sync";

  private final Path root;
  private final Set<PosixFilePermission> permissions;
  private final boolean mayWiden;
  private final Consumer<String> notes;
  private final Set<String> managed = new TreeSet<>();

  /** What each file was last seen with, so that a rollback of its deletion restores that too. */
  private final Map<String, PosixFileAttributes> ownerships = new HashMap<>();

  private boolean reloadPending;
  private boolean permissionsChecked;

  /**
   * Opens or creates a directory.
   *
   * @param mayWiden whether an existing file also gets the permissions that it lacks
   * @param notes gets what the user needs to know
   */
  SyncDirectory(
      Path directory,
      Set<PosixFilePermission> permissions,
      boolean mayWiden,
      Consumer<String> notes)
      throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new CliException(directory + " is not a directory.");
    }
    this.root =
        Files.isDirectory(directory)
            ? directory.toRealPath()
            : Files.createDirectories(directory).toRealPath();
    this.permissions = permissions;
    this.mayWiden = mayWiden;
    this.notes = notes;
    try (var leftovers = Files.newDirectoryStream(root, MANIFEST + "*.tmp")) {
      for (Path temporary : leftovers) {
        Files.delete(temporary); // A killed process may have left a secret in it.
      }
    }
    if (Files.exists(root.resolve(MANIFEST))) {
      JsonNode manifest = ApiClient.JSON.readTree(root.resolve(MANIFEST).toFile());
      manifest.path("files").forEach(name -> managed.add(name.asText()));
      reloadPending = manifest.path("reloadPending").asBoolean();
    }
  }

  /** Returns whether no file has been written to the directory yet. */
  boolean isUnused() {
    return managed.isEmpty();
  }

  boolean isReloadPending() {
    return reloadPending;
  }

  /**
   * Reads the managed files, and the existing files with these names.
   *
   * <p>After {@code Site.txt} is renamed to {@code site.txt}, both names lead to the old file on
   * macOS and Windows. That file is returned only under its old name, so the new one is written.
   */
  Map<String, byte[]> read(Set<String> names) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    Map<String, Path> obsolete = new HashMap<>();
    for (String name : managed) {
      Path file = resolve(name);
      if (!names.contains(name) && Files.isRegularFile(file)) {
        obsolete.put(fold(name), file);
        files.put(name, Files.readAllBytes(file));
      }
    }
    for (String name : names) {
      Path file = resolve(name);
      Path similar = obsolete.get(fold(name));
      if (Files.isRegularFile(file) && (similar == null || !Files.isSameFile(similar, file))) {
        files.put(name, Files.readAllBytes(file));
      }
    }
    return files;
  }

  /** Returns whether writing these files would change or delete one that exists. */
  boolean wouldReplace(Map<String, byte[]> files) throws IOException {
    return read(files.keySet()).entrySet().stream()
        .anyMatch(file -> !Arrays.equals(file.getValue(), files.get(file.getKey())));
  }

  /** Creates a file that only this user can read. If it remains, the next start deletes it. */
  Path createTemporary() throws IOException {
    return Files.createTempFile(root, MANIFEST, ".tmp");
  }

  /**
   * Puts a file's next content into a temporary file that only this user can read. It is in this
   * directory, so that relative paths in the content lead to the same files as they will later.
   */
  StagedFile stageForCheck(String name, byte[] content) throws IOException {
    var staged = new StagedFile(resolve(name), createTemporary());
    try {
      staged.write(content);
      return staged;
    } catch (IOException e) {
      staged.close();
      throw e;
    }
  }

  /**
   * Makes the managed files equal to these. All new contents reach the disk before the first file
   * is replaced, so that a full disk changes nothing.
   *
   * @return the names of the files that changed
   */
  Set<String> write(Map<String, byte[]> files) throws IOException {
    requireDistinct(files.keySet());
    Map<String, byte[]> current = read(files.keySet());
    Set<String> changed = new TreeSet<>(current.keySet());
    changed.addAll(files.keySet());
    changed.removeIf(name -> Arrays.equals(current.get(name), files.get(name)));
    for (var file : current.entrySet()) {
      String name = file.getKey();
      Path path = resolve(name);
      Platform.ownership(path).ifPresent(found -> ownerships.put(name, found));
      if (!permissionsChecked
          && !changed.contains(name)
          && !Platform.hasPermissions(path, permissionsOf(name, mayWiden))) {
        // Unlike chmod, this works for another's file.
        put(path, name, file.getValue(), mayWiden);
      }
    }
    permissionsChecked = true;
    if (changed.isEmpty() && managed.equals(files.keySet())) {
      return changed;
    }
    Map<String, StagedFile> staged = new TreeMap<>();
    try {
      for (String name : changed) {
        byte[] content = files.get(name);
        if (content != null) {
          requireNoFolderConflict(name, files.keySet());
          staged.put(name, stage(resolve(name), name, content, mayWiden));
        }
      }
      for (var file : current.entrySet()) {
        if (changed.contains(file.getKey()) && !managed.contains(file.getKey())) {
          keepCopy(file.getKey(), file.getValue());
        }
      }
      managed.addAll(files.keySet());
      writeManifest(reloadPending || !changed.isEmpty());
      for (String name : changed) {
        if (!files.containsKey(name)) {
          delete(resolve(name));
        }
      }
      for (var file : staged.entrySet()) {
        Files.createDirectories(parent(resolve(file.getKey())));
        file.getValue().replace();
      }
    } finally {
      for (StagedFile file : staged.values()) {
        file.close();
      }
    }
    managed.retainAll(files.keySet());
    writeManifest(reloadPending);
    return changed;
  }

  /**
   * Copies {@code site.conf} to {@code .site.conf.orig}, which neither {@code *} nor {@code *.conf}
   * matches. An earlier copy stays, and the new one gets a number.
   */
  private void keepCopy(String name, byte[] content) throws IOException {
    Path file = resolve(name);
    String first = "." + file.getFileName() + ".orig";
    Path copy = file.resolveSibling(first);
    for (int number = 2; Files.exists(copy, LinkOption.NOFOLLOW_LINKS); number++) {
      copy = file.resolveSibling(first + number);
    }
    put(copy, name, content, false);
    notes.accept("%s was not written by muster sync. It is kept as %s.".formatted(file, copy));
  }

  void markReloaded() throws IOException {
    writeManifest(false);
    ownerships.clear();
  }

  private void requireDistinct(Set<String> names) throws IOException {
    Map<String, String> seen = new HashMap<>();
    for (String name : names) {
      String other = seen.put(fold(name), name);
      if (other != null && Platform.ignoresCase(root)) {
        throw new CliException(
            "'%s' and '%s' cannot both be files, because %s ignores case. Rename one of the items."
                .formatted(other, name, root));
      }
    }
  }

  /** Removes the differences that a file system may ignore: case, and the encoding of accents. */
  private static String fold(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
  }

  private static void requireNoFolderConflict(String name, Set<String> files) {
    for (String other : files) {
      if (name.startsWith(other + "/") || other.startsWith(name + "/")) {
        throw new CliException(
            "'%s' and '%s' cannot both be files: one is the other's folder."
                .formatted(name, other));
      }
    }
  }

  /** Rejects a name that would lead outside the directory, by its text or through a link. */
  private Path resolve(String name) {
    if (!Platform.allowsName(name)) {
      throw new CliException("'" + name + "' is not a valid file name on this system.");
    }
    Path file = root.resolve(name).normalize();
    if (!file.startsWith(root) || file.equals(root) || file.equals(root.resolve(MANIFEST))) {
      throw new CliException("'" + name + "' cannot be a file in " + root + ".");
    }
    for (Path each = file; !root.equals(each); each = parent(each)) {
      if (Files.isSymbolicLink(each)) {
        throw new CliException(each + " is a link. Remove it, or choose another directory.");
      }
    }
    return file;
  }

  private void writeManifest(boolean pending) throws IOException {
    byte[] manifest =
        ApiClient.JSON.writeValueAsBytes(Map.of("files", managed, "reloadPending", pending));
    put(root.resolve(MANIFEST), MANIFEST, manifest, mayWiden);
    reloadPending = pending;
  }

  private void put(Path file, String name, byte[] content, boolean widens) throws IOException {
    try (StagedFile staged = stage(file, name, content, widens)) {
      staged.replace();
    }
  }

  /** Stages a file with the permissions for a name. They may forbid opening it for writing. */
  private StagedFile stage(Path file, String name, byte[] content, boolean widens)
      throws IOException {
    var staged = new StagedFile(file, Files.createTempFile(root, MANIFEST, ".tmp"));
    try {
      staged.write(out -> {
        protect(staged.path(), name, widens);
        out.write(content);
      });
      return staged;
    } catch (IOException e) {
      staged.close();
      throw e;
    }
  }

  /** Gives a new file its permissions, and the owner and group of the one that it will replace. */
  private void protect(Path temporary, String name, boolean widens) throws IOException {
    PosixFileAttributes previous = ownerships.get(name);
    Set<PosixFilePermission> allowed = permissionsOf(name, widens);
    if (previous != null
        && !Platform.trySetGroup(temporary, previous.group())
        && !widens
        && !previous.permissions().contains(PosixFilePermission.OTHERS_READ)) {
      allowed.remove(PosixFilePermission.GROUP_READ); // The new group could not read it before.
    }
    Platform.setPermissions(temporary, allowed);
    if (previous != null) {
      Platform.trySetOwner(temporary, previous.owner());
    }
  }

  private Set<PosixFilePermission> permissionsOf(String name, boolean widens) {
    PosixFileAttributes previous = ownerships.get(name);
    Set<PosixFilePermission> allowed = EnumSet.copyOf(permissions);
    if (previous != null && !widens) {
      allowed.retainAll(previous.permissions());
    }
    return allowed;
  }

  /** Deletes a file, and the folders that this leaves empty. */
  private void delete(Path file) throws IOException {
    try {
      for (Path each = file; !root.equals(each); each = parent(each)) {
        Files.deleteIfExists(each);
      }
    } catch (DirectoryNotEmptyException expected) {
      // The folder has other files.
    }
  }

  private static Path parent(Path file) {
    return Objects.requireNonNull(file.getParent());
  }
}
