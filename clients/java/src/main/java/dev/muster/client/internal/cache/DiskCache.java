package dev.muster.client.internal.cache;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.concurrent.Timer;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the last known version of each resource in its own file. If the client has a credential, a
 * version with a secret is encrypted, and is encrypted again when the credential rotates.
 *
 * <p>The cache is only a fallback, so failures are logged and not thrown. Thread-safe; processes
 * may share a directory.
 */
public final class DiskCache {
  public static final int FILES_MAX = 10_000;
  public static final int FILE_BYTES_MAX = 64 << 20;
  public static final long ABANDONED_AFTER_MILLIS = 10 * 60_000;
  public static final long CREDENTIAL_CHECK_MILLIS = 1_000;
  private static final Logger LOG = new Log(DiskCache.class);

  private final CacheFiles files;

  /** Null if the client has no credential. */
  private final @Nullable CacheKeys keys;

  /** Null unless the credential is in a file. */
  private final @Nullable KeyHandover handover;

  private final AtomicInteger fileCount = new AtomicInteger();

  /** The versions that this process last wrote or read, to skip writes that are not newer. */
  private final Map<String, ResourceSnapshot> known = new ConcurrentHashMap<>();

  /** The actions whose failure has already been logged. */
  private final Set<String> failing = ConcurrentHashMap.newKeySet();

  /** Changes share the read lock, so that {@link #close} and a rotation can wait for them. */
  private final ReadWriteLock changes = new ReentrantReadWriteLock();

  private final HeldLocks locks = new HeldLocks();

  private volatile boolean isClosed;

  private interface Change {
    void run() throws IOException;
  }

  /** Opens the cache of a client without a credential, which encrypts nothing. */
  public DiskCache(Path directory) throws IOException {
    this(directory, null, null);
  }

  /**
   * Creates the directory if needed, accessible only to its owner.
   *
   * @param credential returns the current text from which the key is derived. Without it, nothing
   *     is encrypted
   * @param credentialFile the file that has this text, if any. The cache then also opens if the
   *     file has been rotated since the last process ended, as {@link KeyHandover} describes
   */
  public DiskCache(
      Path directory, @Nullable Supplier<String> credential, @Nullable Path credentialFile)
      throws IOException {
    files = new CacheFiles(directory);
    handover =
        credentialFile == null
            ? null
            : new KeyHandover(directory, credentialFile.toAbsolutePath().toString());
    keys =
        credential == null
            ? null
            : new CacheKeys(credential, handover == null ? null : handover.receive());
    fileCount.set(files.list().size());
    files.deleteAbandoned();
  }

  /**
   * Caches a resource unless the cached version is as new. A deletion is cached only if the
   * resource already has a file.
   *
   * @param resource its path below {@code /api/v1/}
   */
  public void write(String resource, ResourceSnapshot snapshot) {
    unlessClosed(changes.readLock(), () -> write(resource, snapshot, false));
  }

  /**
   * Caches a watched resource even if it does not exist, so that an offline start can tell an
   * absent resource from an uncached one. Plain reads do not cache absence, because reading many
   * names would fill the disk.
   */
  public void writeWatched(String resource, ResourceSnapshot snapshot) {
    unlessClosed(changes.readLock(), () -> write(resource, snapshot, true));
  }

  private void write(String resource, ResourceSnapshot snapshot, boolean cacheAbsence) {
    known.compute(
        resource,
        (name, before) -> {
          if (isUpToDate(before, snapshot)) {
            return before;
          }
          Path file = files.of(resource);
          boolean exists = Files.exists(file);
          boolean isCacheable = snapshot.exists() || cacheAbsence;
          if (!exists && (!isCacheable || fileCount.get() >= FILES_MAX)) {
            return before;
          }
          String action = "cache " + resource + " in " + file;
          try {
            ResourceSnapshot cached = replace(resource, file, snapshot);
            if (!exists) {
              fileCount.incrementAndGet();
            }
            failing.remove(action);
            // Omit the content, which the watches already hold in memory.
            return cached.withoutContent();
          } catch (IOException | RuntimeException e) {
            logFailure(action, e);
            return before;
          }
        });
  }

  /** Returns whether the cached version is from the same cluster, and newer or the same. */
  private boolean isUpToDate(@Nullable ResourceSnapshot cached, ResourceSnapshot snapshot) {
    if (cached == null || !cached.cluster().equals(snapshot.cluster())) {
      return false;
    }
    boolean isStoredAlike = keys == null || cached.isSecret() == snapshot.isSecret();
    return cached.asOf() > snapshot.asOf()
        || (cached.modified() == snapshot.modified() && isStoredAlike);
  }

  /** Returns the version in the file afterwards, which may be a newer one from another process. */
  private ResourceSnapshot replace(String resource, Path file, ResourceSnapshot snapshot)
      throws IOException {
    byte[] plain = CacheFormat.encode(resource, snapshot, keys != null);
    var kept = new AtomicReference<@Nullable ResourceSnapshot>();
    files.replaceIf(
        file,
        keys != null && snapshot.isSecret() ? keys.current().encrypt(plain) : plain,
        () -> {
          Stored found = load(resource);
          if (found != null && !found.isExposed && isUpToDate(found.snapshot, snapshot)) {
            kept.set(found.snapshot);
          }
          return kept.get() == null;
        });
    return Objects.requireNonNullElse(kept.get(), snapshot);
  }

  /**
   * Encrypts the plain files that turn out to hold a secret, whichever process has written them.
   *
   * @param prefix the start of the resources to consider
   */
  public void encrypt(String prefix, BiPredicate<String, ResourceSnapshot> holdsSecret) {
    if (keys == null) {
      return;
    }
    CacheKeys own = keys;
    CacheFiles.Rewriter encryption =
        stored -> {
          CacheFormat.Entry entry = plainEntry(stored);
          return entry != null
                  && entry.resource().startsWith(prefix)
                  && holdsSecret.test(entry.resource(), entry.snapshot())
              ? own.current().encrypt(stored)
              : null;
        };
    change("encrypt the cache of " + prefix, () -> files.deletePlainTemporaries(prefix));
    change("encrypt the cache of " + prefix, () -> rewriteAll(encryption));
  }

  private static CacheFormat.@Nullable Entry plainEntry(byte[] stored) {
    try {
      return CacheKey.isEncrypted(stored) ? null : CacheFormat.decode(stored);
    } catch (IOException corrupt) {
      return null;
    }
  }

  /** Rewrites every file, even if one of them fails. */
  private void rewriteAll(CacheFiles.Rewriter rewriter) throws IOException {
    IOException failure = null;
    for (Path file : files.list()) {
      try {
        if (Files.isReadable(file)) { // Another user's file is not ours to rewrite.
          files.rewrite(file, rewriter);
        }
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** Follows the credential's rotations until the cache is closed. Needs no server. */
  public void followCredential(Timer timer, Executor io) {
    if (keys != null && !isClosed) {
      followRotation();
      var unused =
          timer.after(CREDENTIAL_CHECK_MILLIS, () -> io.execute(() -> followCredential(timer, io)));
    }
  }

  /** Moves the files to the current credential's key, and leaves that key to the next process. */
  private void followRotation() {
    if (keys == null) {
      return;
    }
    keys.refresh();
    encryptAgain(keys);
    CacheKey settled = keys.settled();
    if (handover != null && settled != null) {
      change("keep the cache's key for the next start", () -> handover.leave(settled));
    }
  }

  /** Encrypts the files of earlier credentials with the current one, if there are any. */
  private void encryptAgain(CacheKeys own) {
    List<CacheKey> retired = own.retired();
    if (retired.isEmpty()) {
      return;
    }
    CacheFiles.Rewriter rotation =
        stored -> {
          byte[] plain = CacheKey.isEncrypted(stored) ? CacheKeys.decrypt(stored, retired) : null;
          return plain == null ? null : own.current().encrypt(plain);
        };
    // The write lock waits for the writes that still use a retired key.
    change(
        changes.writeLock(),
        "encrypt the cache with the new credential",
        () -> {
          rewriteAll(rotation);
          own.forget(retired);
        });
  }

  /** Removes a resource from the cache, if it is there. */
  public void delete(String resource) {
    change(
        "remove " + resource + " from the cache",
        () -> {
          known.remove(resource);
          if (Files.deleteIfExists(files.of(resource))) {
            fileCount.decrementAndGet();
          }
        });
  }

  /**
   * Locks a resource until it is unlocked, the cache is closed or the process ends. The lock is
   * advisory. Returns false if another client holds it.
   */
  public boolean tryLock(String resource) {
    return locks.tryLock(files.lockOf(resource));
  }

  public void unlock(String resource) {
    locks.unlock(files.lockOf(resource));
  }

  private void change(String action, Change change) {
    change(changes.readLock(), action, change);
  }

  private void change(Lock lock, String action, Change change) {
    unlessClosed(
        lock,
        () -> {
          try {
            change.run();
            failing.remove(action);
          } catch (IOException | RuntimeException e) {
            logFailure(action, e);
          }
        });
  }

  private void unlessClosed(Lock lock, Runnable change) {
    lock.lock();
    try {
      if (!isClosed) {
        change.run();
      }
    } finally {
      lock.unlock();
    }
  }

  private void logFailure(String action, Exception failure) {
    LOG.log(failing.add(action) ? Level.WARNING : Level.DEBUG, "Cannot " + action, failure);
  }

  /** Waits for the writes in progress and ignores later ones, so the directory can be removed. */
  public void close(long timeoutMillis) {
    try {
      if (changes.writeLock().tryLock(timeoutMillis, TimeUnit.MILLISECONDS)) {
        try {
          followRotation();
          isClosed = true;
        } finally {
          changes.writeLock().unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    isClosed = true;
    locks.close();
  }

  /** Returns the cached revisions, possibly without content. Reads the disk only once. */
  public @Nullable ResourceSnapshot readMetadata(String resource) {
    ResourceSnapshot found = known.get(resource);
    return found == null ? read(resource) : found;
  }

  /**
   * Returns the cached version, or null if it is missing, corrupt or encrypted with another
   * credential. Encrypts an item that was stored in plain text although it may be a secret.
   */
  public @Nullable ResourceSnapshot read(String resource) {
    Stored found = load(resource);
    if (found == null) {
      return null;
    }
    if (keys != null && found.isExposed) {
      CacheKeys own = keys;
      change(
          "encrypt the cache of " + resource,
          () -> {
            files.deletePlainTemporaries(resource + "\n");
            files.rewrite(
                files.of(resource),
                stored -> CacheKey.isEncrypted(stored) ? null : own.current().encrypt(stored));
          });
    }
    known.merge(resource, found.snapshot.withoutContent(), (a, b) -> a.isNewerThan(b) ? a : b);
    return found.snapshot;
  }

  /**
   * A version in a file.
   *
   * @param isExposed whether it is in plain text, although this client would encrypt it
   */
  private record Stored(ResourceSnapshot snapshot, boolean isExposed) {}

  private @Nullable Stored load(String resource) {
    Path file = files.of(resource);
    try {
      byte[] stored = CacheFiles.read(file);
      if (stored == null) {
        return null;
      }
      boolean isEncrypted = CacheKey.isEncrypted(stored);
      CacheFormat.Entry entry = CacheFormat.decode(isEncrypted ? decrypt(stored) : stored);
      if (!entry.resource().equals(resource)) {
        throw new IOException("the file belongs to " + entry.resource());
      }
      failing.remove(resource);
      return isEncrypted
          ? new Stored(entry.snapshot().asSecret(), false)
          : new Stored(entry.snapshot(), keys != null && entry.snapshot().isSecret());
    } catch (IOException | RuntimeException e) {
      LOG.log(
          failing.add(resource) ? Level.WARNING : Level.DEBUG,
          "The cache file " + file + " of " + resource + " was ignored: " + e);
      return null;
    }
  }

  private byte[] decrypt(byte[] stored) throws IOException {
    if (keys == null) {
      throw new IOException("it is encrypted, and this client has no credential or cache key file");
    }
    return keys.decrypt(stored);
  }
}
