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
  private final LongAdder waiting = new LongAdder();

  void received() {
    received.increment();
  }

  /** Adjusts the number of outstanding requests by a signed amount. */
  void outstanding(int more) {
    waiting.add(more);
  }

  long outstanding() {
    return waiting.sum();
  }

  long requests() {
    return received.sum();
  }

  long answers() {
    return reads.count() + updates.count();
  }

  double averageMillis() {
    return (reads.sumMillis() + updates.sumMillis()) / Math.max(1, answers());
  }

  long leastMillis() {
    return Stream.of(reads, updates)
        .filter(kind -> kind.count() > 0)
        .mapToLong(LatencySummary::minMillis)
        .min()
        .orElse(0);
  }

  long mostMillis() {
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
