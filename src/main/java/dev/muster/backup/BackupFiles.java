package dev.muster.backup;

import dev.muster.file.StagedFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Saves and reads backup files. */
public final class BackupFiles {
  /** The suffix of a file that is still being written. */
  static final String PARTIAL = ".partial";

  private BackupFiles() {}

  /** Produces an encoded backup, for example {@code download::transferTo}. */
  public interface Source {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Writes a file that only its owner can read. The file appears, or replaces an existing one, only
   * after it has been fsynced and its checksum verified.
   */
  public static void save(Path file, Source source) throws IOException {
    try (var partial = new StagedFile(file, PARTIAL)) {
      try (FileChannel channel =
          FileChannel.open(partial.path(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        source.writeTo(Channels.newOutputStream(channel));
        channel.force(true);
        BackupFormat.verifyChecksum(Channels.newInputStream(channel.position(0)), channel.size());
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
