package dev.muster.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A distributed semaphore, which must already exist with a configured number of permits.
 *
 * <p>A session has one claim per semaphore. Acquiring the same number of permits again takes no
 * more and returns the same token, and the permits are freed when the last {@link Held} is
 * released. A different number fails with {@link MusterException#CLAIM_DIFFERS}. Other errors are
 * those of {@link Lock}, plus {@code unknown-semaphore} and {@code invalid-permits}.
 */
public interface Semaphore {
  /** Acquires permits without waiting. Returns empty if too few are free or others are waiting. */
  Optional<Held> tryAcquire(int permits);

  /** Waits for permits in arrival order, as {@link Lock#acquire} does. */
  Optional<Held> acquire(int permits, Duration max);
}
