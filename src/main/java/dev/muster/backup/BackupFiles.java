package dev.muster.backup;

import dev.muster.file.StagedFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Saves and reads backup files. */
public final class BackupFiles {
  /** The suffix of a file that is still being written. */
  static final String PARTIAL = ".partial";

  private BackupFiles() {}

  /**
   * Writes a file that only its owner can read. The file appears, or replaces an existing one, only
   * after it has been fsynced and its checksum verified.
   */
  public static void save(Path file, StagedFile.Content source) throws IOException {
    try (var partial = new StagedFile(file, PARTIAL)) {
      partial.write(source);
      try (InputStream in = Files.newInputStream(partial.path())) {
        BackupFormat.verifyChecksum(in, Files.size(partial.path()));
      }
      partial.replace();
    }
  }

  /**
   * Reads and fully verifies a backup.
   *
   * @throws InvalidBackupException if it is damaged or from a newer version
   */
  public static Backup read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return BackupFormat.read(in);
    }
  }
}
