package dev.muster.client;

import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether watches can share a poll. They cannot before the client knows the cluster that
 * their ETags belong to, or after a proxy or a server has refused such a poll, for example as too
 * large. Thread-safe.
 */
final class BatchSupport {
  /** How long the client sends separate requests after a refusal. */
  static final long RETRY_MILLIS = 5 * 60_000;

  /** The statuses that refuse the form of a request. */
  private static final Set<Integer> REFUSALS = Set.of(400, 404, 405, 413);

  private final CurrentCluster cluster;
  private final Timer timer;
  private volatile long retryMillis;

  BatchSupport(CurrentCluster cluster, Timer timer) {
    this.cluster = cluster;
    this.timer = timer;
    this.retryMillis = timer.nowMillis();
  }

  boolean isAvailable() {
    return !cluster.identity().isEmpty() && timer.nowMillis() - retryMillis >= 0;
  }

  /**
   * Returns whether the outcome of a batch means that its parts need separate requests, and then
   * suspends batches.
   */
  boolean isRefused(@Nullable ApiResponse response, @Nullable Throwable failure) {
    int status = response == null ? Futures.toMusterException(failure).status() : response.status();
    // A proxy's 403 is a failure. Muster's own is a response, and concerns one item.
    boolean isRefused = REFUSALS.contains(status) || (response == null && status == 403);
    if (isRefused) {
      retryMillis = timer.nowMillis() + RETRY_MILLIS;
    }
    return isRefused;
  }
}
