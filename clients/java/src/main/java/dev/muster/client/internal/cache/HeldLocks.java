package dev.muster.client.internal.cache;

import dev.muster.client.internal.Log;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The file locks by which a client shows other processes that it is alive. Unlike a process id,
 * they work between containers that share a volume. Thread-safe.
 */
final class HeldLocks {
  private static final Logger LOG = new Log(HeldLocks.class);

  /** A process must not open a locked file again, because closing it would release the lock. */
  private static final Set<Path> OPEN_IN_PROCESS = ConcurrentHashMap.newKeySet();

  private final Map<Path, FileChannel> channels = new HashMap<>();
  private boolean isClosed;

  /** Returns false only if another client holds the lock, and not if the file cannot be locked. */
  synchronized boolean tryLock(Path file) {
    if (isClosed || channels.containsKey(file)) {
      return true;
    }
    if (!OPEN_IN_PROCESS.add(file)) {
      return false;
    }
    try {
      FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      channels.put(file, channel);
      if (!CacheLock.tryLock(channel)) {
        release(file);
        return false;
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot lock " + file, e);
      release(file);
    }
    return true;
  }

  synchronized void unlock(Path file) {
    if (channels.containsKey(file)) {
      release(file);
    }
  }

  synchronized void close() {
    isClosed = true;
    List.copyOf(channels.keySet()).forEach(this::release);
  }

  private void release(Path file) {
    FileChannel channel = channels.remove(file);
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "Cannot close " + file, e);
    }
    OPEN_IN_PROCESS.remove(file);
  }
}
