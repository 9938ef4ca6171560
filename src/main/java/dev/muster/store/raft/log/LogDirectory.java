package dev.muster.store.raft.log;

import dev.muster.file.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The log's directory. Thread-safe. A file is staged and fsynced before it gets its name, and every
 * rename or deletion is fsynced too.
 */
final class LogDirectory {
  static final String STAGED_SUFFIX = ".staged";
  private static final int ZERO_BYTES = 1 << 20;

  private final Path path;
  private final boolean fsyncEnabled;
  private final LongConsumer listener;
  private volatile Runnable afterFsync = () -> {};

  LogDirectory(Path path, boolean fsyncEnabled, LongConsumer listener) throws IOException {
    this.path = Files.createDirectories(path).toAbsolutePath().normalize();
    this.fsyncEnabled = fsyncEnabled;
    this.listener = listener;
  }

  void afterFsync(Runnable action) {
    afterFsync = action;
  }

  Path path() {
    return path;
  }

  Path file(String name) {
    return path.resolve(name);
  }

  Path staged(Path file) {
    return path.resolve(file.getFileName() + STAGED_SUFFIX);
  }

  /** Returns the matching files, sorted by name. */
  List<Path> list(String prefix, String suffix) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        if (name.startsWith(prefix) && name.endsWith(suffix)) {
          found.add(file);
        }
      }
    }
    found.sort(null);
    return found;
  }

  void fsync(LogFile file) throws IOException {
    if (!fsyncEnabled) {
      return;
    }
    long start = System.nanoTime();
    file.fsync();
    onSynced(start);
  }

  /** Renames a staged and fsynced file, replacing any existing one. */
  void publish(Path staged, Path file) throws IOException {
    Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    fsync();
  }

  void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      fsync();
    }
  }

  void deleteAll() throws IOException {
    for (Path file : list("", "")) {
      Files.delete(file);
    }
    Files.delete(path);
  }

  void writeAtomically(Path file, ByteBuffer content) throws IOException {
    Path staged = staged(file);
    try (LogFile out = LogFile.create(staged)) {
      out.write(content, 0);
      fsync(out);
    }
    publish(staged, file);
  }

  /** Overwrites a range with zeros, without an fsync. */
  static void zero(LogFile file, long from, long to) throws IOException {
    ByteBuffer zeros =
        ByteBuffer.allocateDirect((int) Math.min(ZERO_BYTES, Math.max(0, to - from)));
    for (long offset = from; offset < to; offset += zeros.limit()) {
      zeros.limit((int) Math.min(zeros.capacity(), to - offset));
      file.write(zeros, offset);
    }
  }

  /** Makes the names of the files durable. */
  void fsync() throws IOException {
    if (!fsyncEnabled) {
      return;
    }
    boolean interrupted = Thread.interrupted();
    long start = System.nanoTime();
    try {
      while (true) {
        try {
          Platform.syncDirectory(path);
          onSynced(start);
          return;
        } catch (ClosedByInterruptException e) {
          interrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void onSynced(long startNanos) {
    listener.accept(System.nanoTime() - startNanos);
    afterFsync.run();
  }
}
