package dev.muster.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A barrier that lets a fixed number of sessions start and finish a computation together.
 *
 * <p>Methods throw {@link MusterException} with {@link MusterException#UNKNOWN_SESSION} after the
 * session ends, {@link MusterException#CLAIM_DIFFERS} if it has already entered, {@code
 * members-differ} if other sessions use a different member count, and {@link
 * MusterException#UNAVAILABLE} if no server responds.
 */
public interface DoubleBarrier {
  /**
   * Enters the barrier and waits for all members. Returns empty on timeout. After a timeout or an
   * interrupt ({@link MusterException#INTERRUPTED}), the session leaves in the background and is
   * counted until the servers receive that request.
   */
  Optional<Round> enter(Duration max);

  /** The members that entered together. Each stays in it until it leaves or its session ends. */
  interface Round extends AutoCloseable {
    /** Returns the revision that opened the round, which is the same for all members. */
    long id();

    /**
     * Leaves the round and waits for all other members to leave.
     *
     * @param max the longest wait, rounded up to whole seconds
     * @return whether all members left in time. If not, this member has still left, and can call
     *     again to keep waiting until its session enters a new round
     */
    boolean leave(Duration max);

    /** Leaves the round, if it has not already, without waiting for the other members. */
    @Override
    void close();
  }
}
