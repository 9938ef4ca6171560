package dev.muster.store.memory;

/**
 * One connection's part of the {@link ClientMemory}. An account can keep released memory reserved,
 * so that a client that repeats a poll or sets a watch again does not compete with new clients.
 * Thread-safe.
 */
public final class MemoryAccount implements AutoCloseable {
  /** Enough for a client to re-register about a thousand watches. */
  public static final long WATCHES_RETAINED_BYTES = 512 << 10;

  private final ClientMemory memory;
  private final ClientMemory.Use use;
  private final long retainedBytes;
  private long usedBytes;
  private long reservedBytes;
  private boolean closed;

  MemoryAccount(ClientMemory memory, ClientMemory.Use use, long retainedBytes) {
    this.memory = memory;
    this.use = use;
    this.retainedBytes = retainedBytes;
  }

  /** Adds to the usage. Returns false, and changes nothing, if that does not fit. */
  public synchronized boolean tryAdd(long bytes) {
    return tryResize(usedBytes + bytes);
  }

  public synchronized void release(long bytes) {
    tryResize(usedBytes - bytes);
  }

  /** Sets the usage. Returns false if it does not fit or the account is closed. */
  public synchronized boolean tryResize(long bytes) {
    if (closed) {
      return false;
    }
    long reserved = Math.max(bytes, Math.min(reservedBytes, bytes + retainedBytes));
    if (reserved < reservedBytes) {
      memory.adjust(use, reserved - reservedBytes);
    } else if (reserved > reservedBytes
        && !memory.tryReserve(use, reserved - reservedBytes, reservedBytes)) {
      return false;
    }
    usedBytes = bytes;
    reservedBytes = reserved;
    return true;
  }

  /** Returns everything to the budget. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    memory.adjust(use, -reservedBytes);
    reservedBytes = 0;
  }
}
