package dev.muster.client.internal.cache;

import dev.muster.client.internal.Log;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The files of a cache directory. They are written to a temporary name, fsynced and renamed, so
 * they are always complete.
 */
final class CacheFiles {
  private static final Logger LOG = new Log(DiskCache.class);
  private static final String SUFFIX = ".cache";
  private static final String TEMPORARY_PREFIX = "new-";
  private static final String TEMPORARY = ".tmp";

  private final Path directory;

  /** Returns a file's new bytes, or null to leave it as it is. */
  interface Rewriter {
    byte @Nullable [] apply(byte[] stored) throws IOException;
  }

  /** Creates the directory if needed, accessible only to its owner. */
  CacheFiles(Path directory) throws IOException {
    this.directory = directory;
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, ownerOnly("rwx------"));
    }
  }

  private static FileAttribute<?>[] ownerOnly(String permissions) {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  Path of(String resource) {
    return of(resource, SUFFIX);
  }

  private Path of(String resource, String suffix) {
    return directory.resolve(
        CacheFormat.sha256(resource.getBytes(StandardCharsets.UTF_8)) + suffix);
  }

  Path lockOf(String resource) {
    return of(resource, ".lock");
  }

  List<Path> list() throws IOException {
    return list("*" + SUFFIX);
  }

  private List<Path> list(String glob) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
      found.forEach(files::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return files;
  }

  /** Deletes temporary files left by killed processes. Recent ones may still be in use. */
  void deleteAbandoned() throws IOException {
    Instant cutoff = Instant.now().minusMillis(DiskCache.ABANDONED_AFTER_MILLIS);
    for (Path abandoned : list(TEMPORARY_PREFIX + "*" + TEMPORARY)) {
      try {
        if (Files.getLastModifiedTime(abandoned).toInstant().isBefore(cutoff)) {
          Files.deleteIfExists(abandoned);
        }
      } catch (IOException e) {
        // Another process may have removed it.
        LOG.log(Level.DEBUG, "Cannot remove " + abandoned, e);
      }
    }
  }

  /** Deletes the temporary files of any age that hold a resource with this prefix in plain text. */
  void deletePlainTemporaries(String prefix) throws IOException {
    for (Path temporary : list(TEMPORARY_PREFIX + "*" + TEMPORARY)) {
      byte[] stored = read(temporary);
      if (stored != null && new String(stored, StandardCharsets.UTF_8).contains("\n" + prefix)) {
        Files.deleteIfExists(temporary);
      }
    }
  }

  /** Returns null if the file does not exist. */
  static byte @Nullable [] read(Path file) throws IOException {
    try {
      if (Files.size(file) > DiskCache.FILE_BYTES_MAX) {
        throw new IOException("the file exceeds the size limit");
      }
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /** Rewrites a file, unless it is missing or another process replaces it meanwhile. */
  void rewrite(Path file, Rewriter rewriter) throws IOException {
    byte[] stored = read(file);
    byte[] rewritten = stored == null ? null : rewriter.apply(stored);
    if (stored != null && rewritten != null) {
      replaceIf(file, rewritten, () -> has(file, stored));
    }
  }

  private static boolean has(Path file, byte[] content) {
    try {
      return Arrays.equals(content, read(file));
    } catch (IOException e) {
      return false;
    }
  }

  /** Replaces a file if a condition holds, which is tested under the directory's lock. */
  void replaceIf(Path file, byte[] bytes, BooleanSupplier condition) throws IOException {
    if (bytes.length > DiskCache.FILE_BYTES_MAX) {
      throw new IOException("more than " + DiskCache.FILE_BYTES_MAX + " bytes");
    }
    Path temporary =
        Files.createTempFile(directory, TEMPORARY_PREFIX, TEMPORARY, ownerOnly("rw-------"));
    try {
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
          channel.write(buffer);
        }
        channel.force(true);
      }
      CacheLock lock = CacheLock.acquire(directory);
      try {
        if (!condition.getAsBoolean()) {
          return;
        }
        Files.move(
            temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      } finally {
        lock.close();
      }
    } finally {
      Files.deleteIfExists(temporary);
    }
    try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
      entries.force(true);
    } catch (IOException e) {
      // Some platforms cannot open a directory. The rename is still atomic.
    }
  }
}
