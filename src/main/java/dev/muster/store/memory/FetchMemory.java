package dev.muster.store.memory;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The heap budget for data that this node reads from other servers: Git commits, and the instances
 * and keys of bridges. Thread-safe.
 *
 * <p>The size of a fetch is not known in advance, so a fetch is charged as it grows. Small fetches
 * run concurrently in a shared pool. One fetch at a time may outgrow the pool and use the rest of
 * the budget. Any other fetch that outgrows the pool is aborted, waits for its turn without holding
 * memory, and starts again. Fetches therefore cannot deadlock, and only a fetch that is too large
 * on its own fails.
 */
public final class FetchMemory {
  /** The limit of a request outside {@link #call}, such as the write of a single instance. */
  public static final long UNBUDGETED_BYTES_MAX = 1 << 20;

  private static final ThreadLocal<@Nullable Fetch> CURRENT = new ThreadLocal<>();

  private final Semaphore largeTurn = new Semaphore(1, true);
  private final long budgetBytes;
  private final long poolBytesMax;
  private final long retainedBytesMax;

  /** Guarded by this, as are all other counters. */
  private long poolBytes;

  private long retainedBytes;

  /** Downloads and processes data. Must be safe to repeat after a failed {@link Fetch#charge}. */
  @FunctionalInterface
  public interface Task<T extends @Nullable Object, E extends Exception> {
    T run() throws E;
  }

  /** A {@link Task} without a result. */
  @FunctionalInterface
  public interface Action<E extends Exception> {
    void run() throws E;
  }

  /** Reports data that does not fit in the budget even after waiting. */
  public static final class TooLargeException extends MusterException {
    private static final long serialVersionUID = 1L;

    private TooLargeException(String detail) {
      super(ErrorCode.LIMIT_EXCEEDED, detail);
    }
  }

  public FetchMemory(long budgetBytes) {
    this.budgetBytes = budgetBytes;
    this.poolBytesMax = budgetBytes / 8;
    this.retainedBytesMax = budgetBytes / 3;
  }

  /**
   * Runs a task as the {@link #current} fetch of this thread, and releases its memory afterwards.
   * Blocks while the task waits for its turn. Calls must not be nested.
   *
   * @throws TooLargeException if the task does not fit, even if it caught or wrapped that exception
   */
  public <T extends @Nullable Object, E extends Exception> T call(Task<T, E> task) throws E {
    for (boolean waitsForTurn = false; ; waitsForTurn = true) {
      var fetch = new Fetch(true);
      if (waitsForTurn) {
        largeTurn.acquireUninterruptibly();
        fetch.hasTurn = true;
      }
      try {
        T result = fetch.asCurrent(task);
        if (fetch.rejection == null) {
          return result;
        }
      } catch (Exception failure) {
        if (fetch.rejection == null) {
          throw failure;
        }
      } finally {
        fetch.end();
      }
      if (fetch.hasTurn) {
        throw Objects.requireNonNull(fetch.rejection);
      }
    }
  }

  /** Like {@link #call}, for a task without a result. */
  public <E extends Exception> void run(Action<E> action) throws E {
    call(() -> {
      action.run();
      return true;
    });
  }

  /** Returns this thread's fetch, or a new one of {@link #UNBUDGETED_BYTES_MAX} if it has none. */
  public Fetch current() {
    return Objects.requireNonNullElseGet(CURRENT.get(), () -> new Fetch(false));
  }

  /** Opens an account for the results that a bridge keeps from one fetch to the next. */
  public Retention retention() {
    return new Retention();
  }

  private static TooLargeException tooLarge(long limitBytes, String purpose) {
    return new TooLargeException(
        "The data needs more than the %d MiB of memory that this node's heap leaves for %s. Raise the heap, or fetch less."
            .formatted(limitBytes >> 20, purpose));
  }

  /** The memory of one attempt of a task. Any thread may charge it. */
  public final class Fetch {
    private final boolean isBudgeted;
    private long bytes;
    private boolean hasEnded;
    private volatile boolean hasTurn;
    private volatile @Nullable TooLargeException rejection;

    private Fetch(boolean isBudgeted) {
      this.isBudgeted = isBudgeted;
    }

    /** Runs a part of this fetch on another thread, which has no fetch of its own. */
    public void join(Runnable part) {
      asCurrent(() -> {
        part.run();
        return true;
      });
    }

    private <T extends @Nullable Object, E extends Exception> T asCurrent(Task<T, E> part)
        throws E {
      CURRENT.set(isBudgeted ? this : null);
      try {
        return part.run();
      } finally {
        CURRENT.remove();
      }
    }

    /** Counts memory that the fetch is about to use, or throws to abort it. Never blocks. */
    public void charge(long moreBytes) {
      synchronized (FetchMemory.this) {
        if (!hasEnded && rejection == null && tryGrow(moreBytes)) {
          return;
        }
        if (rejection == null) {
          rejection = tooLarge(limitBytes(), isBudgeted ? "one fetch" : "a single response");
        }
        throw rejection;
      }
    }

    public void release(long unusedBytes) {
      synchronized (FetchMemory.this) {
        if (!hasEnded) {
          add(-unusedBytes);
        }
      }
    }

    private boolean tryGrow(long moreBytes) {
      if (isPooled() && poolBytes + moreBytes > poolBytesMax) {
        // A fetch that has been waiting goes first.
        if (largeTurn.hasQueuedThreads() || !largeTurn.tryAcquire()) {
          return false;
        }
        poolBytes -= bytes;
        hasTurn = true;
      }
      if (bytes + moreBytes > limitBytes()) {
        return false;
      }
      add(moreBytes);
      return true;
    }

    private void add(long moreBytes) {
      bytes += moreBytes;
      if (isPooled()) {
        poolBytes += moreBytes;
      }
    }

    private boolean isPooled() {
      return isBudgeted && !hasTurn;
    }

    private long limitBytes() {
      return isBudgeted ? budgetBytes - poolBytesMax - retainedBytes : UNBUDGETED_BYTES_MAX;
    }

    private void end() {
      synchronized (FetchMemory.this) {
        add(-bytes);
        hasEnded = true;
        if (hasTurn) {
          largeTurn.release();
        }
      }
    }
  }

  /** Memory that stays in use between fetches. All accounts share a third of the budget. */
  public final class Retention implements AutoCloseable {
    private long bytes;
    private boolean isClosed;

    private Retention() {}

    /**
     * Sets the amount. Does nothing once the account is closed.
     *
     * @throws TooLargeException if the amount does not fit, in which case it stays as it was
     */
    public void resize(long newBytes) {
      synchronized (FetchMemory.this) {
        if (isClosed) {
          return;
        }
        long availableBytes = retainedBytesMax - retainedBytes + bytes;
        if (newBytes > availableBytes) {
          throw tooLarge(availableBytes, "the listings of bridges");
        }
        retainedBytes += newBytes - bytes;
        bytes = newBytes;
      }
    }

    @Override
    public void close() {
      synchronized (FetchMemory.this) {
        resize(0);
        isClosed = true;
      }
    }
  }
}
