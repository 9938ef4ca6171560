package dev.muster.store.raft.log;

import dev.muster.file.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Writes small files atomically and durably. */
public final class AtomicFile {
  private AtomicFile() {}

  /** Replaces or creates the file with one line of text. */
  public static void write(Path file, String line) throws IOException {
    Path staged = staged(file);
    try (FileChannel channel =
        FileChannel.open(
            staged,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      ByteBuffer bytes = StandardCharsets.UTF_8.encode(line + "\n");
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    rename(staged, file);
  }

  /** Writes a file that only this user can access. */
  public static void writePrivate(Path file, String line) throws IOException {
    Files.deleteIfExists(staged(file));
    Platform.createPrivateFile(staged(file));
    write(file, line);
  }

  public static void rename(Path staged, Path file) throws IOException {
    Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    Platform.syncDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
  }

  private static Path staged(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }
}
