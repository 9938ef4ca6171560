package dev.muster.client.internal.cache;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Serializes the check and replacement of a cache file, across threads and across the processes
 * that share the directory. Held only for the duration of a rename.
 */
public final class CacheLock {
  public static final long WAIT_MILLIS_MAX = 500;
  public static final long RETRY_MILLIS = 5;
  private static final String NAME = "lock";

  /** File locks belong to the process, and closing any channel of the file releases them. */
  private static final ReentrantLock PROCESS_LOCK = new ReentrantLock();

  private final FileChannel channel;

  private CacheLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Acquires the lock. The wait is bounded because a frozen process may hold it.
   *
   * @throws IOException if the wait times out
   */
  static CacheLock acquire(Path directory) throws IOException {
    PROCESS_LOCK.lock();
    try {
      return acquireFileLock(directory);
    } catch (IOException | RuntimeException e) {
      PROCESS_LOCK.unlock();
      throw e;
    }
  }

  private static CacheLock acquireFileLock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      long startNanos = System.nanoTime();
      while (!tryLock(channel)) {
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (waited > WAIT_MILLIS_MAX) {
          throw new IOException("another process has held the cache lock for " + waited + " ms");
        }
        Thread.sleep(RETRY_MILLIS);
      }
      return new CacheLock(channel);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      channel.close();
      throw new IOException("interrupted while waiting for the cache's lock", e);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  static boolean tryLock(FileChannel channel) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      return lock != null;
    } catch (OverlappingFileLockException e) {
      return false; // Another class loader's copy of this class holds the lock.
    }
  }

  void close() throws IOException {
    try {
      channel.close();
    } finally {
      PROCESS_LOCK.unlock();
    }
  }
}
