package dev.muster.audit;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits how many denied or failed requests are recorded per window. Without it, a client with no
 * permissions could flood the log until retention deletes other records.
 */
final class AuditFailureLimiter {
  private final Map<String, Integer> byAddress = new HashMap<>();
  private int recorded;
  private int suppressed;

  /** Checks whether another failure from this address may be recorded, and counts it either way. */
  synchronized boolean tryAcquire(String address) {
    if (recorded >= AuditLimits.FAILURES_MAX
        || byAddress.getOrDefault(address, 0) >= AuditLimits.FAILURES_PER_ADDRESS_MAX) {
      suppressed++;
      return false;
    }
    recorded++;
    byAddress.merge(address, 1, Integer::sum);
    return true;
  }

  /** Starts a new window, and returns how many failures the last one suppressed. */
  synchronized int startWindow() {
    int count = suppressed;
    recorded = 0;
    suppressed = 0;
    byAddress.clear();
    return count;
  }
}
