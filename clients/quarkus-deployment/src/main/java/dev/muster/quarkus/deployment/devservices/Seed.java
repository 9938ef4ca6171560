package dev.muster.quarkus.deployment.devservices;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Publishes the files of a folder as items. An item is written only when its file changes, so edits
 * in the dashboard last until then. Not thread-safe.
 */
final class Seed {
  /** Matches hidden files and folders, and editors' backups. */
  private static final Pattern IGNORED = Pattern.compile("(^|/)\\.|[~#]$");

  // The limits of the server's import.
  private static final int FILES_MAX = 10_000;
  private static final long BYTES_MAX = 64L << 20;

  private record Version(FileTime modified, long bytes) {}

  private final Path folder;
  private final ServerApi api;
  private Map<String, Version> published = Map.of();
  private Map<String, Version> attempted = Map.of();

  Seed(Path folder, ServerApi api) {
    this.folder = folder;
    this.api = api;
  }

  /** Publishes new and changed files and deletes removed ones. A failure waits for a new edit. */
  void publishChanges() throws IOException, InterruptedException {
    try {
      Map<String, Version> current = scan();
      if (!current.equals(attempted)) {
        attempted = current;
        publish(current);
        published = current;
      }
    } catch (IOException | UncheckedIOException e) {
      throw new IOException("Cannot publish the files in " + folder + ": " + e.getMessage(), e);
    }
  }

  private void publish(Map<String, Version> current) throws IOException, InterruptedException {
    Map<String, Version> changed = new TreeMap<>(current);
    changed.entrySet().removeAll(published.entrySet());
    if (!changed.isEmpty()) {
      ByteArrayOutputStream archive = new ByteArrayOutputStream();
      try (ZipOutputStream zip = new ZipOutputStream(archive)) {
        for (String name : changed.keySet()) {
          zip.putNextEntry(new ZipEntry(name));
          Files.copy(folder.resolve(name), zip);
        }
      }
      api.importFiles(archive.toByteArray());
    }
    for (String name : published.keySet()) {
      if (!current.containsKey(name)) {
        api.deleteIfExists(name);
      }
    }
  }

  private Map<String, Version> scan() throws IOException {
    Map<String, Version> versions = new TreeMap<>();
    if (!Files.isDirectory(folder)) {
      return versions;
    }
    List<String> names;
    try (Stream<Path> files = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      names =
          files
              .filter(Files::isRegularFile)
              .map(file -> folder.relativize(file).toString().replace(File.separatorChar, '/'))
              .filter(IGNORED.asPredicate().negate())
              .limit(FILES_MAX + 1)
              .toList();
    }
    for (String name : names) {
      Path file = folder.resolve(name);
      versions.put(name, new Version(Files.getLastModifiedTime(file), Files.size(file)));
    }
    if (names.size() > FILES_MAX
        || versions.values().stream().mapToLong(Version::bytes).sum() > BYTES_MAX) {
      throw new IOException("the limit is " + FILES_MAX + " files and " + BYTES_MAX + " bytes");
    }
    return versions;
  }
}
