package dev.muster.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A distributed lock, or a set of locks acquired together, for one session. Locks are exclusive
 * unless marked as {@link #shared}. Immutable.
 *
 * <p>Locks are reentrant per session: acquiring a held lock in the same mode returns the same token
 * without a request, and the lock is freed when the last {@link Held} is released. Threads that
 * must exclude each other need separate sessions.
 *
 * <p>Methods throw {@link MusterException} with {@link MusterException#UNKNOWN_SESSION} after the
 * session ends, {@link MusterException#CLAIM_DIFFERS} if it holds these locks in another mode or
 * only some of them, {@link MusterException#INVALID_NAME}, and {@link MusterException#UNAVAILABLE}
 * if no server responds. After an unsuccessful attempt the session leaves the wait queue, in the
 * background if necessary.
 */
public interface Lock {
  /**
   * Returns a copy that acquires the named locks in shared (read) mode, or all of them if none is
   * named. Readers and writers are served in arrival order.
   *
   * @throws IllegalArgumentException if a name is not one of these locks
   */
  Lock shared(String... names);

  /** Acquires the lock without waiting. Returns empty if other sessions hold it or wait for it. */
  Optional<Held> tryAcquire();

  /**
   * Waits for the lock in arrival order, and returns empty on timeout. The session keeps its queue
   * position across server failures, and leaves the queue on timeout or interrupt ({@link
   * MusterException#INTERRUPTED}).
   *
   * @param max the longest wait, at least a millisecond; it does not affect the request rate
   */
  Optional<Held> acquire(Duration max);
}
