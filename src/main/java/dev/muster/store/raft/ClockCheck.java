package dev.muster.store.raft;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/** Warns if this node's clock is far behind the cluster's time, which distorts TTL expiry. */
final class ClockCheck {
  private static final long SKEW_MILLIS_MAX = 60_000;

  private static final Duration WARN_INTERVAL = Duration.ofMinutes(10);
  private static final Logger LOG = Logger.getLogger(ClockCheck.class);

  private final String self;
  private final LongSupplier clusterMillis;

  private long nextWarningNanos = System.nanoTime();

  ClockCheck(String self, LongSupplier clusterMillis) {
    this.self = self;
    this.clusterMillis = clusterMillis;
  }

  void check() {
    long aheadMillis = clusterMillis.getAsLong() - System.currentTimeMillis();
    long now = System.nanoTime();
    if (aheadMillis > SKEW_MILLIS_MAX && now - nextWarningNanos > 0) {
      nextWarningNanos = now + WARN_INTERVAL.toNanos();
      LOG.warnf(
          "%s: the cluster's time is %d s ahead of this node's clock. TTL nodes may expire"
              + " early or late. Check that the clocks of all members are synchronized.",
          self, aheadMillis / 1_000);
    }
  }
}
