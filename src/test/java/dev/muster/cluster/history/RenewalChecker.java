package dev.muster.cluster.history;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks that a lease lasts a full TTL from the moment an acknowledged renewal was sent. A slow
 * machine can hide a violation but cannot cause one, because an expiry is only ever seen late.
 */
public final class RenewalChecker {
  private final Duration ttl;
  private final Map<String, Long> renewedAtNanos = new ConcurrentHashMap<>();
  private final Map<String, Long> goneAtNanos = new ConcurrentHashMap<>();

  public RenewalChecker(Duration ttl) {
    this.ttl = ttl;
  }

  public void recordRenewal(String lease, long sentAtNanos) {
    renewedAtNanos.merge(lease, sentAtNanos, Math::max);
  }

  /** Records the time at which a client first finds the lease expired. */
  public void recordExpired(String lease) {
    goneAtNanos.putIfAbsent(lease, System.nanoTime());
  }

  /** Returns the number of leases that were renewed and later seen to end. */
  public long checkedLeaseCount() {
    return goneAtNanos.keySet().stream().filter(renewedAtNanos::containsKey).count();
  }

  public List<String> violations() {
    return goneAtNanos.keySet().stream()
        .filter(renewedAtNanos::containsKey)
        .filter(lease -> lasted(lease).compareTo(ttl) < 0)
        .map(lease ->
            "lease %s was gone %d ms after an acknowledged renewal"
                .formatted(lease, lasted(lease).toMillis()))
        .toList();
  }

  private Duration lasted(String lease) {
    return Duration.ofNanos(goneAtNanos.get(lease) - renewedAtNanos.get(lease));
  }
}
