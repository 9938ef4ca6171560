package dev.muster.protocol.zookeeper;

import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Request statistics for the four-letter commands. Thread-safe. */
final class ServerStats {
  final LatencySummary reads = new LatencySummary();
  final LatencySummary updates = new LatencySummary();
  final LongAdder handshakes = new LongAdder();
  final LongAdder rejectedConnections = new LongAdder();
  final LongAdder authFailures = new LongAdder();

  private final LongAdder received = new LongAdder();
  private final LongAdder outstandingRequests = new LongAdder();

  void recordRequest() {
    received.increment();
  }

  /** Adjusts the number of outstanding requests by a signed amount. */
  void outstanding(int delta) {
    outstandingRequests.add(delta);
  }

  long outstanding() {
    return outstandingRequests.sum();
  }

  long requests() {
    return received.sum();
  }

  long responses() {
    return reads.count() + updates.count();
  }

  double averageLatencyMillis() {
    return (reads.sumMillis() + updates.sumMillis()) / Math.max(1, responses());
  }

  long minLatencyMillis() {
    return Stream.of(reads, updates)
        .filter(summary -> summary.count() > 0)
        .mapToLong(LatencySummary::minMillis)
        .min()
        .orElse(0);
  }

  long maxLatencyMillis() {
    return Math.max(reads.maxMillis(), updates.maxMillis());
  }

  void reset() {
    received.reset();
    reads.reset();
    updates.reset();
    handshakes.reset();
    rejectedConnections.reset();
    authFailures.reset();
  }
}
