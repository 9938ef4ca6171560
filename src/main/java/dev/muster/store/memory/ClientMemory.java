package dev.muster.store.memory;

import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * The heap budget for client connections, requests and watches. Thread-safe.
 *
 * <p>Each {@link Use} has a guaranteed part, and the rest is a common pool. A use may hold at most
 * {@value #POOL_FACTOR} times what is still free in the pool, so one use can take most of the
 * budget, but never all of it. Network switches divide their packet buffers by the same rule, known
 * as dynamic thresholds.
 */
public final class ClientMemory {
  private static final int POOL_FACTOR = 8;
  private static final int BUDGET_PARTS = 64;

  /** What the memory is used for. The names appear in metrics. */
  public enum Use {
    HTTP_CONNECTIONS(1),
    /** Connections beyond the limit, which serve one request. They never draw on the pool. */
    HTTP_RESERVE(4),
    /** Large request heads, small bodies, and pipelined or multiplexed requests. */
    REQUESTS(2),
    /** The item lists and responses that long polls retain to detect a change. */
    POLL_DATA(1),
    SUBSCRIBERS(1),
    ZOOKEEPER_CONNECTIONS(1),
    ZOOKEEPER_WATCHES(1),
    ZOOKEEPER_BUFFERS(6),
    NACOS_CONNECTIONS(1),
    NACOS_WATCHES(1),
    /** Counts only rejections. Sessions are replicated, so their limit is the cluster's. */
    SESSIONS(0),
    /** Counts only rejections. Unsent responses are outside the heap. */
    RESPONSES(0);

    private final int guaranteedParts;

    Use(int guaranteedParts) {
      this.guaranteedParts = guaranteedParts;
    }

    /** Returns false for a use that has a limit of its own. */
    public boolean isBudgeted() {
      return guaranteedParts > 0;
    }
  }

  private final long budgetBytes;
  private final Map<Use, Long> usedBytes = new EnumMap<>(Use.class);
  private final Map<Use, Long> rejections = new EnumMap<>(Use.class);
  private final IdentityHashMap<Object, SharedReservation> shared = new IdentityHashMap<>();
  private long poolFreeBytes;

  private static final class SharedReservation {
    final long bytes;
    int holders;

    SharedReservation(long bytes) {
      this.bytes = bytes;
    }
  }

  public ClientMemory(long budgetBytes) {
    this.budgetBytes = budgetBytes;
    poolFreeBytes = budgetBytes;
    for (Use use : Use.values()) {
      poolFreeBytes -= guaranteedBytes(use);
    }
  }

  /** Opens an account that returns memory to the budget as soon as it is released. */
  public MemoryAccount account(Use use) {
    return account(use, 0);
  }

  /** Opens an account that keeps up to the given amount of released memory for its next use. */
  public MemoryAccount account(Use use, long retainedBytes) {
    return new MemoryAccount(this, use, retainedBytes);
  }

  /** Reserves memory, or counts a rejection and returns false. */
  public boolean tryReserve(Use use, long bytes) {
    return tryReserve(use, bytes, 0);
  }

  /**
   * Reserves memory for a client that already holds {@code ownBytes}. These count twice, so that
   * the largest clients are rejected while small ones still fit.
   */
  synchronized boolean tryReserve(Use use, long bytes, long ownBytes) {
    if (!fits(use, bytes, ownBytes)) {
      countRejection(use);
      return false;
    }
    adjust(use, bytes);
    return true;
  }

  /** Returns whether a reservation would succeed now. */
  private boolean fits(Use use, long bytes, long ownBytes) {
    long pooled = pooledBytes(use, bytes);
    long free = poolFreeBytes - (pooled - pooledBytes(use, 0));
    return pooled == 0 || (use != Use.HTTP_RESERVE && pooled + ownBytes <= POOL_FACTOR * free);
  }

  /** Records a change without checking the limit. A negative amount releases memory. */
  public synchronized void adjust(Use use, long bytes) {
    poolFreeBytes -= pooledBytes(use, bytes) - pooledBytes(use, 0);
    usedBytes.merge(use, bytes, Long::sum);
  }

  /**
   * Reserves {@link Use#POLL_DATA} for an object that many polls may hold. It counts once, until
   * each successful call is matched by {@link #unshare}.
   */
  public synchronized boolean tryShare(Object data, long bytes) {
    if (!shared.containsKey(data) && !tryReserve(Use.POLL_DATA, bytes)) {
      return false;
    }
    shared.computeIfAbsent(data, first -> new SharedReservation(bytes)).holders++;
    return true;
  }

  public synchronized void unshare(Object data) {
    SharedReservation entry = shared.get(data);
    if (entry != null && --entry.holders == 0) {
      shared.remove(data);
      adjust(Use.POLL_DATA, -entry.bytes);
    }
  }

  public synchronized void countRejection(Use use) {
    rejections.merge(use, 1L, Long::sum);
  }

  public synchronized long rejections(Use use) {
    return rejections.getOrDefault(use, 0L);
  }

  public synchronized long usedBytes(Use use) {
    return usedBytes.getOrDefault(use, 0L);
  }

  public long budgetBytes() {
    return budgetBytes;
  }

  private long guaranteedBytes(Use use) {
    return budgetBytes / BUDGET_PARTS * use.guaranteedParts;
  }

  /** Returns how much of the pool the use would hold after growing by the given bytes. */
  private long pooledBytes(Use use, long growth) {
    return Math.max(0, usedBytes(use) + growth - guaranteedBytes(use));
  }
}
