package dev.muster.cli.output;

import dev.muster.cli.api.CliException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * A file that a download creates or replaces by a rename.
 *
 * @param isReplaced whether the file existed before the download
 */
public record OutputFile(Path path, boolean isReplaced) {
  /** Fails for a directory, a link or a device, because the rename would not write into it. */
  public static OutputFile at(Path path) {
    boolean exists = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    if (exists && !Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
      throw new CliException(
          path + " is a directory, a link or a special file. Name a regular file.");
    }
    return new OutputFile(path, exists);
  }

  /** Names the file at the end of a sentence. */
  public String describe() {
    return path + (isReplaced ? ", replacing the earlier file" : "");
  }
}
