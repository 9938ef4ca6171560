package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.JsonTrees;
import dev.muster.file.Platform;
import dev.muster.file.StagedFile;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The files that {@code muster sync} manages in a directory. A manifest records their names, so
 * that no other file is ever deleted, and whether a reload is pending, so that a crash cannot skip
 * it. Before it replaces a file that no manifest has, it keeps a copy.
 *
 * <p>Several commands can share a directory, because each has a manifest of its own.
 */
final class SyncDirectory {
  /** The start of each manifest's name. Up to 0.10.0, it was the only manifest's whole name. */
  private static final String MANIFEST = ".muster-sync";

  private record Manifest(Set<String> files, boolean reloadPending, String salt) {
    /** Reads a manifest, or returns an empty one if the file does not exist. */
    static Manifest read(Path file) throws IOException {
      JsonNode json;
      try {
        json = JsonTrees.read(Files.readAllBytes(file));
      } catch (NoSuchFileException absent) {
        json = JsonTrees.newObject();
      }
      return new Manifest(
          Set.copyOf(json.path("files").valueStream().map(JsonNode::asText).toList()),
          json.path("reloadPending").asBoolean(),
          json.path("salt").asText(UUID.randomUUID().toString()));
    }
  }

  private final Path root;
  private final String manifestName;
  private final String salt;
  private final Set<PosixFilePermission> permissions;
  private final boolean overridesMode;
  private final Consumer<String> notes;
  private final Set<String> managed = new TreeSet<>();

  /** What each file was last seen with, so that a rollback of its deletion restores that too. */
  private final Map<String, PosixFileAttributes> ownerships = new HashMap<>();

  private boolean reloadPending;
  private boolean permissionsChecked;

  /**
   * Opens or creates a directory.
   *
   * @param owner what the files are made from. It names the manifest
   * @param overridesMode whether an existing file also gets the permissions, or keeps its own
   * @param notes gets what the user needs to know
   */
  SyncDirectory(
      Path directory,
      String owner,
      Set<PosixFilePermission> permissions,
      boolean overridesMode,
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
    this.overridesMode = overridesMode;
    this.notes = notes;
    this.manifestName = MANIFEST + "-" + UUID.nameUUIDFromBytes(owner.getBytes(UTF_8));
    try (var leftovers =
        Files.newDirectoryStream(root, "{" + manifestName + "," + MANIFEST + "[0-9]}*.tmp")) {
      for (Path temporary : leftovers) {
        Files.delete(temporary); // A killed process may have left a secret in it.
      }
    }
    Manifest manifest = Manifest.read(root.resolve(manifestName));
    managed.addAll(manifest.files);
    reloadPending = manifest.reloadPending;
    salt = manifest.salt;
  }

  /** Returns whether no file has been written to the directory yet. */
  boolean isUnused() {
    return managed.isEmpty() && !Files.exists(root.resolve(MANIFEST));
  }

  /** Returns a random text that stays the same across restarts, and is as private as a new file. */
  String salt() {
    return salt;
  }

  /** Returns whether everybody could read a file, although the user has not asked for that. */
  boolean staysPublic(String name) throws IOException {
    Path file = resolve(name);
    return !overridesMode
        && Files.isRegularFile(file)
        && Platform.ownership(file)
            .filter(found -> found.permissions().contains(PosixFilePermission.OTHERS_READ))
            .isPresent();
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
    if (managed.isEmpty()) {
      takeOver(names);
    }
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

  /**
   * Takes over the manifests that have some of these files. Two commands cannot keep the same file,
   * so such a manifest is this command's own, from before a change of its options. One without a
   * common file may be that of another command.
   */
  private void takeOver(Set<String> names) throws IOException {
    try (var manifests = Files.newDirectoryStream(root, MANIFEST + "*")) {
      for (Path file : manifests) {
        if (file.endsWith(manifestName)
            || file.toString().endsWith(".tmp")
            || !Files.isReadable(file)) {
          continue;
        }
        Manifest other = Manifest.read(file);
        if (!Collections.disjoint(other.files, names)) {
          managed.addAll(other.files);
          writeManifest(reloadPending || other.reloadPending);
          Files.delete(file);
        }
      }
    }
  }

  /** Returns whether writing these files would change or delete one that exists. */
  boolean wouldReplace(Map<String, byte[]> files) throws IOException {
    return read(files.keySet()).entrySet().stream()
        .anyMatch(file -> !Arrays.equals(file.getValue(), files.get(file.getKey())));
  }

  /** Creates a file that only this user can read. If it remains, the next start deletes it. */
  Path createTemporary() throws IOException {
    return Files.createTempFile(root, manifestName, ".tmp");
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
          && !Platform.hasPermissions(path, permissionsOf(name, overridesMode))) {
        // Unlike chmod, this works for another's file.
        put(path, name, file.getValue(), overridesMode);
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
          staged.put(name, stage(resolve(name), name, content, overridesMode));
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
    if (!file.startsWith(root)
        || file.equals(root)
        || root.relativize(file).toString().startsWith(MANIFEST)) {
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
    var manifest = JsonTrees.newObject().put("reloadPending", pending).put("salt", salt);
    managed.forEach(manifest.putArray("files")::add);
    put(root.resolve(manifestName), manifestName, JsonTrees.write(manifest), overridesMode);
    reloadPending = pending;
  }

  private void put(Path file, String name, byte[] content, boolean overrides) throws IOException {
    try (StagedFile staged = stage(file, name, content, overrides)) {
      staged.replace();
    }
  }

  /** Stages a file with the permissions for a name. They may forbid opening it for writing. */
  private StagedFile stage(Path file, String name, byte[] content, boolean overrides)
      throws IOException {
    var staged = new StagedFile(file, createTemporary());
    try {
      staged.write(out -> {
        protect(staged.path(), name, overrides);
        out.write(content);
      });
      return staged;
    } catch (IOException e) {
      staged.close();
      throw e;
    }
  }

  /** Gives a new file its permissions, and the owner and group of the one that it will replace. */
  private void protect(Path temporary, String name, boolean overrides) throws IOException {
    PosixFileAttributes previous = ownerships.get(name);
    Set<PosixFilePermission> allowed = permissionsOf(name, overrides);
    if (previous != null && !Platform.trySetGroup(temporary, previous.group()) && !overrides) {
      // The new group's members were among the others before.
      allowed.remove(PosixFilePermission.GROUP_WRITE);
      if (!allowed.contains(PosixFilePermission.OTHERS_READ)) {
        allowed.remove(PosixFilePermission.GROUP_READ);
      }
    }
    Platform.setPermissions(temporary, allowed);
    if (previous != null) {
      Platform.trySetOwner(temporary, previous.owner());
    }
  }

  private Set<PosixFilePermission> permissionsOf(String name, boolean overrides) {
    PosixFileAttributes previous = ownerships.get(name);
    return new HashSet<>(previous == null || overrides ? permissions : previous.permissions());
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
