package dev.muster.protocol.zookeeper;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/** Request statistics for the four-letter commands. Thread-safe. */
final class ServerStats {
  private final LongAdder received = new LongAdder();
  private final LongAdder answered = new LongAdder();
  private final LongAdder waiting = new LongAdder();
  private final LongAdder nanos = new LongAdder();
  private final LongAccumulator least = new LongAccumulator(Math::min, Long.MAX_VALUE);
  private final LongAccumulator most = new LongAccumulator(Math::max, 0);

  void received() {
    received.increment();
  }

  /** Records a response and its latency. */
  void answered(long tookNanos) {
    answered.increment();
    nanos.add(tookNanos);
    least.accumulate(tookNanos);
    most.accumulate(tookNanos);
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
    return answered.sum();
  }

  double averageMillis() {
    long count = answered.sum();
    return count == 0 ? 0 : nanos.sum() / 1e6 / count;
  }

  long leastMillis() {
    return answered.sum() == 0 ? 0 : least.get() / 1_000_000;
  }

  long mostMillis() {
    return most.get() / 1_000_000;
  }

  void reset() {
    received.reset();
    answered.reset();
    nanos.reset();
    least.reset();
    most.reset();
  }
}
