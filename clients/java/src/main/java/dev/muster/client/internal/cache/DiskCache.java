package dev.muster.client.internal.cache;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Stores the last known version of each resource in its own file: a few header lines, then the
 * content. The first line holds the SHA-256 of the rest. Files are written to a temporary name,
 * fsynced and renamed, so they are always complete.
 *
 * <p>The cache is only a fallback, so failures are logged and not thrown. Thread-safe; processes
 * may share a directory.
 */
public final class DiskCache {
  public static final int FILES_MAX = 10_000;
  public static final int FILE_BYTES_MAX = 64 << 20;
  public static final long ABANDONED_AFTER_MILLIS = 10 * 60_000;
  private static final Logger LOG = System.getLogger(DiskCache.class.getName());
  private static final String MAGIC = "muster-cache 2 ";

  /** The format of version 0.3.0 and earlier, which lacks the line with the cluster. */
  private static final String MAGIC_WITHOUT_CLUSTER = "muster-cache 1 ";

  private static final String SUFFIX = ".cache";
  private static final String LOCK_SUFFIX = ".lock";
  private static final String TEMPORARY_PREFIX = "new-";
  private static final String TEMPORARY = ".tmp";
  private static final int SHA256_HEX_CHARS = 64;

  private final Path directory;
  private final AtomicInteger fileCount = new AtomicInteger();

  /** The versions that this process last wrote or read, to skip writes that are not newer. */
  private final Map<String, ResourceSnapshot> known = new ConcurrentHashMap<>();

  /** The resources whose write failure has already been logged. */
  private final Set<String> failing = ConcurrentHashMap.newKeySet();

  /** Changes to the directory share the read lock, so that {@link #close} can wait for them. */
  private final ReadWriteLock changes = new ReentrantReadWriteLock();

  private final HeldLocks locks = new HeldLocks();

  private volatile boolean isClosed;

  /** Creates the directory if needed, accessible only to its owner. */
  public DiskCache(Path directory) throws IOException {
    this.directory = directory;
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, ownerOnly("rwx------"));
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
      for (Path ignored : found) {
        fileCount.incrementAndGet();
      }
    }
    deleteAbandonedFiles();
  }

  /** Deletes temporary files left by killed processes. Recent ones may still be in use. */
  private void deleteAbandonedFiles() throws IOException {
    Instant cutoff = Instant.now().minusMillis(ABANDONED_AFTER_MILLIS);
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(directory, TEMPORARY_PREFIX + "*" + TEMPORARY)) {
      for (Path abandoned : found) {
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
  }

  private static FileAttribute<?>[] ownerOnly(String permissions) {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /**
   * Caches a resource unless the cached version is as new. A deletion is cached only if the
   * resource already has a file.
   *
   * @param resource its path below {@code /api/v1/}
   */
  public void write(String resource, ResourceSnapshot snapshot) {
    unlessClosed(() -> write(resource, snapshot, false));
  }

  /**
   * Caches a watched resource even if it does not exist, so that an offline start can tell an
   * absent resource from an uncached one. Plain reads do not cache absence, because reading many
   * names would fill the disk.
   */
  public void writeWatched(String resource, ResourceSnapshot snapshot) {
    unlessClosed(() -> write(resource, snapshot, true));
  }

  private void write(String resource, ResourceSnapshot snapshot, boolean cacheAbsence) {
    known.compute(
        resource,
        (name, before) -> {
          if (isUpToDate(before, snapshot)) {
            return before;
          }
          Path file = file(resource);
          boolean exists = Files.exists(file);
          boolean isCacheable = snapshot.exists() || cacheAbsence;
          if (!exists && (!isCacheable || fileCount.get() >= FILES_MAX)) {
            return before;
          }
          try {
            ResourceSnapshot cached = replace(resource, file, snapshot);
            if (!exists) {
              fileCount.incrementAndGet();
            }
            failing.remove(resource);
            // Omit the content, which the watches already hold in memory.
            return cached.withoutContent();
          } catch (IOException | RuntimeException e) {
            LOG.log(
                failing.add(resource) ? Level.WARNING : Level.DEBUG,
                "Cannot cache " + resource + " in " + file + "; will retry",
                e);
            return before;
          }
        });
  }

  /** Returns whether the cached version is from the same cluster, and newer or the same. */
  private static boolean isUpToDate(@Nullable ResourceSnapshot cached, ResourceSnapshot snapshot) {
    return cached != null
        && cached.cluster().equals(snapshot.cluster())
        && (cached.asOf() > snapshot.asOf() || cached.modified() == snapshot.modified());
  }

  /** Returns the version in the file afterwards, which may be a newer one from another process. */
  private ResourceSnapshot replace(String resource, Path file, ResourceSnapshot snapshot)
      throws IOException {
    byte[] bytes = encode(resource, snapshot);
    if (bytes.length > FILE_BYTES_MAX) {
      throw new IOException("more than " + FILE_BYTES_MAX + " bytes");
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
        ResourceSnapshot found = read(resource, file);
        if (found != null && isUpToDate(found, snapshot)) {
          return found;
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
    return snapshot;
  }

  /** Removes a resource from the cache, if it is there. */
  public void delete(String resource) {
    unlessClosed(() -> remove(resource));
  }

  private void remove(String resource) {
    known.remove(resource);
    try {
      if (Files.deleteIfExists(file(resource))) {
        fileCount.decrementAndGet();
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot remove " + resource + " from the cache", e);
    }
  }

  /**
   * Locks a resource until it is unlocked, the cache is closed or the process ends. The lock is
   * advisory. Returns false if another client holds it.
   */
  public boolean tryLock(String resource) {
    return locks.tryLock(file(resource, LOCK_SUFFIX));
  }

  public void unlock(String resource) {
    locks.unlock(file(resource, LOCK_SUFFIX));
  }

  private void unlessClosed(Runnable change) {
    changes.readLock().lock();
    try {
      if (!isClosed) {
        change.run();
      }
    } finally {
      changes.readLock().unlock();
    }
  }

  /** Waits for the writes in progress and ignores later ones, so the directory can be removed. */
  public void close(long timeoutMillis) {
    isClosed = true;
    locks.close();
    try {
      if (changes.writeLock().tryLock(timeoutMillis, TimeUnit.MILLISECONDS)) {
        changes.writeLock().unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the cached revisions, possibly without content. Reads the disk only once. */
  public @Nullable ResourceSnapshot readMetadata(String resource) {
    ResourceSnapshot found = known.get(resource);
    return found == null ? read(resource) : found;
  }

  /** Returns the cached version, or null if it is missing or corrupt. */
  public @Nullable ResourceSnapshot read(String resource) {
    ResourceSnapshot found = read(resource, file(resource));
    if (found != null) {
      known.merge(resource, found.withoutContent(), (a, b) -> a.isNewerThan(b) ? a : b);
    }
    return found;
  }

  private static @Nullable ResourceSnapshot read(String resource, Path file) {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new IOException("the file exceeds the size limit");
      }
      return decode(resource, Files.readAllBytes(file));
    } catch (NoSuchFileException e) {
      return null;
    } catch (IOException | RuntimeException e) {
      LOG.log(
          Level.WARNING,
          "The cache file " + file + " of " + resource + " is corrupt and was ignored: " + e);
      return null;
    }
  }

  private Path file(String resource) {
    return file(resource, SUFFIX);
  }

  private Path file(String resource, String suffix) {
    return directory.resolve(sha256(resource.getBytes(StandardCharsets.UTF_8)) + suffix);
  }

  private static byte[] encode(String resource, ResourceSnapshot snapshot) {
    ByteArrayOutputStream rest = new ByteArrayOutputStream();
    rest.writeBytes(
        String.join(
                "\n",
                resource,
                Long.toString(snapshot.asOf()),
                Long.toString(snapshot.modified()),
                snapshot.contentType(),
                snapshot.cluster(),
                "")
            .getBytes(StandardCharsets.UTF_8));
    rest.writeBytes(snapshot.content());
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes((MAGIC + sha256(rest.toByteArray()) + "\n").getBytes(StandardCharsets.US_ASCII));
    all.writeBytes(rest.toByteArray());
    return all.toByteArray();
  }

  private static ResourceSnapshot decode(String resource, byte[] all) throws IOException {
    int headChars = MAGIC.length() + SHA256_HEX_CHARS + 1;
    if (all.length < headChars) {
      throw new IOException("the file is truncated");
    }
    byte[] rest = Arrays.copyOfRange(all, headChars, all.length);
    String head = new String(all, 0, headChars, StandardCharsets.US_ASCII);
    boolean hasCluster = head.startsWith(MAGIC);
    if (!head.equals((hasCluster ? MAGIC : MAGIC_WITHOUT_CLUSTER) + sha256(rest) + "\n")) {
      throw new IOException("checksum mismatch or unknown format");
    }
    String[] lines = new String[hasCluster ? 5 : 4];
    int start = 0;
    for (int i = 0; i < lines.length; i++) {
      int end = start;
      while (rest[end] != '\n') {
        end++;
      }
      lines[i] = new String(rest, start, end - start, StandardCharsets.UTF_8);
      start = end + 1;
    }
    if (!lines[0].equals(resource)) {
      throw new IOException("the file belongs to " + lines[0]);
    }
    return new ResourceSnapshot(
        hasCluster ? lines[4] : "",
        Long.parseLong(lines[1]),
        Long.parseLong(lines[2]),
        lines[3],
        Arrays.copyOfRange(rest, start, rest.length));
  }

  private static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every Java platform has SHA-256.
    }
  }
}
