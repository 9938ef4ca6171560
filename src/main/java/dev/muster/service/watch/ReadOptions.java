package dev.muster.service.watch;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The consistency of a read, and whether it waits for a change.
 *
 * @param minRevision the newest revision that the caller has seen on any node
 * @param known the versions that the caller already has
 * @param timeout how long to wait for a version that is not known
 */
public record ReadOptions(
    boolean linearizable, long minRevision, List<Long> known, Duration timeout) {
  public static final ReadOptions LOCAL = new ReadOptions(false, 0, List.of(), Duration.ZERO);
  public static final ReadOptions LINEARIZABLE = new ReadOptions(true, 0, List.of(), Duration.ZERO);

  /** Makes the read conditional. It never returns a state older than the known versions. */
  public ReadOptions waitingFor(List<Long> versions, Duration wait) {
    return new ReadOptions(
        linearizable,
        versions.isEmpty() ? minRevision : Math.max(minRevision, Collections.max(versions)),
        versions,
        wait);
  }

  public ReadOptions atLeast(long revision) {
    return new ReadOptions(linearizable, Math.max(minRevision, revision), known, timeout);
  }
}
