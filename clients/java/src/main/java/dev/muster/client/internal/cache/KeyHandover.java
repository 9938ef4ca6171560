package dev.muster.client.internal.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Passes a cache's key from one process to the next, because their credential's file can be rotated
 * between them, as a projected token is while its container restarts.
 *
 * <p>The key is stored in the cache, wrapped with a random key of the user's that is kept on a
 * tmpfs. That one never reaches the disk, and lasts as long as the pod, or until the host reboots.
 * Without a tmpfs, nothing is passed on. Thread-safe.
 */
final class KeyHandover {
  /** Kubernetes gives each pod its own, which outlives the pod's containers. */
  static final Path TMPFS = Path.of("/dev/shm");

  private static final int KEY_BYTES = 32;

  private final Path directory;
  private final Path file;
  private final Path tmpfs;
  private volatile @Nullable CacheKey left;

  /**
   * Creates the handover of one of a cache directory's keys.
   *
   * @param name includes the credential's path, so that a process with another one gets no key
   */
  KeyHandover(Path directory, String name) {
    this(directory, name, TMPFS);
  }

  KeyHandover(Path directory, String name, Path tmpfs) {
    this.directory = directory;
    this.file = directory.resolve(CacheFormat.sha256(name.getBytes(UTF_8)) + ".key");
    this.tmpfs = tmpfs;
  }

  /** Returns the key that the last process has left, or null if none can be read. */
  @Nullable CacheKey receive() {
    try {
      byte[] wrapped = CacheFiles.read(file);
      CacheKey received = wrapped == null || !hasTmpfs() ? null : userKey().unwrap(wrapped);
      left = received;
      return received;
    } catch (IOException unreadable) {
      return null; // The next call of leave() reports the cause.
    }
  }

  /** Stores a key for the next process. Tries each key only once. */
  void leave(CacheKey key) throws IOException {
    CacheKey before = left;
    left = key;
    if ((before == null || !before.isSameAs(key)) && hasTmpfs()) {
      new CacheFiles(directory).replaceIf(file, userKey().wrap(key), () -> true);
    }
  }

  private boolean hasTmpfs() throws IOException {
    return Files.isDirectory(tmpfs) && Files.getFileStore(tmpfs).type().equals("tmpfs");
  }

  /** Reads the user's key. The first process creates it, with a link that replaces no other's. */
  private CacheKey userKey() throws IOException {
    Path candidate = Files.createTempFile(tmpfs, "muster-", ".tmp"); // Only its owner can read it.
    try {
      Object user = owner(candidate);
      Path shared = tmpfs.resolve("muster-" + user + ".key");
      byte[] random = new byte[KEY_BYTES];
      new SecureRandom().nextBytes(random);
      try {
        Files.createLink(shared, Files.write(candidate, random));
      } catch (FileAlreadyExistsException exists) {
        if (!owner(shared).equals(user)) {
          throw new IOException(shared + " belongs to another user", exists);
        }
      }
      return new CacheKey(HexFormat.of().formatHex(Files.readAllBytes(shared)));
    } finally {
      Files.delete(candidate);
    }
  }

  private static Object owner(Path path) throws IOException {
    return Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
  }
}
