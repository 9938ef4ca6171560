package dev.muster.cli.config;

import dev.muster.cli.api.CliException;
import dev.muster.store.core.Limits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Packs a directory into the archive of an import.
 *
 * @param passesOversized whether a file that exceeds the item limit is left for the import to judge
 */
record DirectoryZip(Path directory, boolean passesOversized) {
  private static final Pattern METADATA_FILE = Pattern.compile("\\.muster\\.ya?ml");

  byte[] pack(boolean mayBeEmpty) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new CliException(directory + " is not a directory.");
    }
    var archive = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(archive)) {
      if (add(zip, directory, "") == 0 && !mayBeEmpty) {
        throw new CliException(directory + " has no files.");
      }
    }
    return archive.toByteArray();
  }

  /** Adds the files in a folder, of the hidden ones only metadata, and counts the items. */
  private int add(ZipOutputStream zip, Path folder, String prefix) throws IOException {
    int count = 0;
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().toList()) {
        String name = entry.getFileName().toString();
        boolean isMetadata = METADATA_FILE.matcher(name).matches();
        if (name.startsWith(".") && !isMetadata && !isInExport(prefix)) {
          continue;
        }
        if (name.contains("\uFFFD")) {
          throw new CliException("Cannot decode the name of " + entry + ". Use a UTF-8 locale.");
        }
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          count += add(zip, entry, prefix + name + "/");
        } else if (!Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
          // Following a link could publish any local file, and skipping it could prune its item.
          throw new CliException(
              entry + " is a link or a special file. Replace it with a regular file.");
        } else if (Files.size(entry) > Limits.NODE_DATA_BYTES_MAX && !passesOversized) {
          throw new CliException(
              "%s exceeds the item limit of %d bytes. Use --invalid=keep to skip it."
                  .formatted(entry, Limits.NODE_DATA_BYTES_MAX));
        } else {
          zip.putNextEntry(new ZipEntry(prefix + name));
          try (var content = Files.newInputStream(entry)) {
            // One byte over the limit is enough for the server to skip the file.
            zip.write(content.readNBytes(Limits.NODE_DATA_BYTES_MAX + 1));
          }
          count += isMetadata ? 0 : 1;
        }
      }
    }
    return count;
  }

  /** Returns whether a folder has the items of an unpacked export, some of which may be hidden. */
  private boolean isInExport(String prefix) {
    int items = ('/' + prefix).indexOf("/items/");
    return items >= 0
        && Files.exists(directory.resolve(prefix.substring(0, items) + "muster.json"));
  }
}
