package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A zip archive, unpacked in memory within {@link TransferLimits}. Nothing is written to disk, so
 * file names cannot cause path traversal.
 *
 * @param files content by slash-separated path, in archive order, without directories
 * @param links the paths of symbolic links, which are not imported
 * @param comment the archive's comment; may be empty
 */
record Archive(Map<String, byte[]> files, List<String> links, String comment) {
  private static final Pattern COMMIT = Pattern.compile("[0-9a-f]{40}|[0-9a-f]{64}");
  private static final Pattern SYSTEM_FILE =
      Pattern.compile("(^|/)(__MACOSX/|\\._|\\.DS_Store$|(?i:(eh)?thumbs\\.db|desktop\\.ini)$)");

  /** Returns the commit id that {@code git archive} stores in the comment. */
  Optional<String> commit() {
    return COMMIT.matcher(comment).matches() ? Optional.of(comment) : Optional.empty();
  }

  /** Returns whether this is a metadata file that an operating system adds. */
  static boolean isSystemFile(String path) {
    return SYSTEM_FILE.matcher(path).find();
  }

  /** Returns whether a file belongs to Git, such as {@code .gitignore}. */
  static boolean isGitFile(String path) {
    return path.startsWith(".git") || path.contains("/.git");
  }

  /** Returns the paths of all files except system files. */
  Stream<String> paths() {
    return files.keySet().stream().filter(path -> !isSystemFile(path));
  }

  /** Returns the top-level folder, with its slash, if all files are in the same one. */
  Optional<String> commonFolder() {
    List<String> folders =
        paths().map(path -> path.substring(0, path.indexOf('/') + 1)).distinct().toList();
    return folders.size() == 1 && !folders.get(0).isEmpty()
        ? Optional.of(folders.get(0))
        : Optional.empty();
  }

  /**
   * Returns the contents of a folder, with paths relative to it.
   *
   * @throws TransferException if the folder has no files
   */
  Archive within(String folder) {
    if (folder.isEmpty()) {
      return this;
    }
    String prefix = folder.endsWith("/") ? folder : folder + '/';
    Map<String, byte[]> inside = new LinkedHashMap<>();
    files.forEach((path, content) -> {
      if (path.startsWith(prefix)) {
        inside.put(path.substring(prefix.length()), content);
      }
    });
    if (inside.isEmpty()) {
      throw new TransferException("The archive has no files in '" + prefix + "'.");
    }
    return new Archive(
        inside, links.stream().filter(link -> link.startsWith(prefix)).toList(), comment);
  }

  /** Passes each file to the reader, and records system files and links as skipped. */
  void forEachFile(Bundle.Builder bundle, BiConsumer<String, byte[]> reader) {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      if (isSystemFile(file.getKey())) {
        bundle.skip(file.getKey(), "is an operating system file");
      } else {
        reader.accept(file.getKey(), file.getValue());
      }
    }
    links.forEach(link -> bundle.skip(link, "is a symbolic link"));
  }
}
