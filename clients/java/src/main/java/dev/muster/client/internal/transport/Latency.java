package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Timer;

/**
 * Remembers how long responses have recently taken, which tells an overloaded cluster from a node
 * that has suddenly fallen silent. The estimate rises at once and falls gradually. Not thread-safe.
 */
final class Latency {
  static final long SLOW_MILLIS = 1_000;
  private static final long MEMORY_MILLIS = 30_000;

  private final Timer timer;
  private long estimateMillis;
  private long recordedMillis;

  Latency(Timer timer) {
    this.timer = timer;
  }

  void record(long millis) {
    estimateMillis = Math.max(millis, currentMillis() * 3 / 4);
    recordedMillis = timer.nowMillis();
  }

  private long currentMillis() {
    return timer.nowMillis() - recordedMillis < MEMORY_MILLIS ? estimateMillis : 0;
  }

  boolean isSlow() {
    return currentMillis() >= SLOW_MILLIS;
  }

  /** Returns how long a silence is unremarkable at this latency. */
  long toleranceMillis() {
    return 4 * currentMillis();
  }
}
