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
  final LongAdder requests = new LongAdder();
  final LongAdder outstanding = new LongAdder();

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
    requests.reset();
    reads.reset();
    updates.reset();
    handshakes.reset();
    rejectedConnections.reset();
    authFailures.reset();
  }
}
