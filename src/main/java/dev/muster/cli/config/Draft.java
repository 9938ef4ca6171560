package dev.muster.cli.config;

import dev.muster.cli.api.CliException;
import dev.muster.file.Platform;
import dev.muster.file.TextFiles;
import dev.muster.store.core.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The UTF-8 file in which a user edits an item. It has a private directory of its own, so that the
 * editor's swap and backup files are private too, and are deleted with it.
 *
 * @param base the item's revision when the edit began. The directory's name records it
 */
record Draft(Path file, long base) {
  private static final String PREFIX = "muster-edit-";
  private static final Pattern DIRECTORY = Pattern.compile(PREFIX + "(\\d{1,18})-\\d+");
  private static final int NAME_CHARS_MAX = 120;

  /** UTF-8 takes up to three bytes for one of another charset. */
  private static final long BYTES_MAX = 3L * Limits.NODE_DATA_BYTES_MAX;

  /** Returns a file name that every system accepts. Its extension tells the editor the syntax. */
  static String fileName(String namespace, String item) {
    String name = (namespace + "-" + item).replaceAll("[^\\w.+-]", "_");
    return name.substring(Math.max(0, name.length() - NAME_CHARS_MAX));
  }

  static Draft create(Path temporary, String fileName, long base, String text) throws IOException {
    Path file = Files.createTempDirectory(temporary, PREFIX + base + "-").resolve(fileName);
    Platform.createPrivateFile(file);
    return new Draft(Files.writeString(file, text).toAbsolutePath(), base);
  }

  /** Opens the draft that an earlier edit has kept. Refuses other files, which it would delete. */
  static Draft resume(Path given, String fileName) throws IOException {
    Path file = given.toRealPath();
    Path directory = file.getParent();
    Matcher name =
        DIRECTORY.matcher(directory == null ? "" : String.valueOf(directory.getFileName()));
    if (!name.matches() || !file.endsWith(fileName)) {
      throw new CliException(
          given + " was not kept by an edit of this item. Publish other files with 'config put'.");
    }
    return new Draft(file, Long.parseLong(name.group(1)));
  }

  String read() throws IOException {
    if (Files.size(file) > BYTES_MAX) {
      throw new CliException(
          "The text exceeds the item limit of " + Limits.NODE_DATA_BYTES_MAX + " bytes.");
    }
    return TextFiles.read(file);
  }

  void delete() throws IOException {
    try (Stream<Path> all = Files.walk(Objects.requireNonNull(file.getParent()))) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(each);
      }
    }
  }
}
