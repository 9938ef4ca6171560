package dev.muster.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Takes items from a queue for one session, oldest first. An item is held by one session at a time,
 * and a session holds one item per queue. Open several sessions to process items in parallel.
 *
 * <p>Methods throw {@link MusterException} with {@link MusterException#UNKNOWN_SESSION} after the
 * session ends, {@link MusterException#CLAIM_DIFFERS} while it holds an item from this queue, and
 * {@link MusterException#UNAVAILABLE} if no server responds. An item granted to an abandoned
 * request is returned to the queue in the background.
 */
public interface QueueConsumer {
  /** Takes the oldest available item, or returns empty if there is none. */
  Optional<QueueItem> tryTake();

  /**
   * Waits for an item, and returns empty on timeout. An interrupt fails the call with {@link
   * MusterException#INTERRUPTED}.
   *
   * @param max the longest wait, rounded up to whole seconds
   */
  Optional<QueueItem> take(Duration max);
}
