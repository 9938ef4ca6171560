package dev.muster.protocol.zookeeper;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** The latencies of one kind of request. Thread-safe and lock-free. */
final class LatencySummary {
  private static final int SAMPLES = 4_096;
  private static final long NO_SAMPLE = -1;

  private final LongAdder count = new LongAdder();
  private final LongAdder sumNanos = new LongAdder();
  private final LongAccumulator minMillis = new LongAccumulator(Math::min, Long.MAX_VALUE);
  private final LongAccumulator maxMillis = new LongAccumulator(Math::max, 0);

  /** Each request overwrites a random slot, which favors recent ones without a shared counter. */
  private final AtomicLongArray sampleMillis = new AtomicLongArray(SAMPLES);

  LatencySummary() {
    reset();
  }

  void record(long nanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    count.increment();
    sumNanos.add(nanos);
    minMillis.accumulate(millis);
    maxMillis.accumulate(millis);
    sampleMillis.lazySet(ThreadLocalRandom.current().nextInt(SAMPLES), millis);
  }

  long count() {
    return count.sum();
  }

  double sumMillis() {
    return sumNanos.sum() / 1e6;
  }

  long minMillis() {
    return Math.min(minMillis.get(), maxMillis());
  }

  long maxMillis() {
    return maxMillis.get();
  }

  /** Returns the statistics in milliseconds, under the keys of a summary in {@code mntr}. */
  Map<String, Object> metrics(String name) {
    long[] sorted =
        IntStream.range(0, SAMPLES)
            .mapToLong(sampleMillis::get)
            .filter(sample -> sample != NO_SAMPLE)
            .sorted()
            .toArray();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("avg_" + name, sumMillis() / Math.max(1, count()));
    values.put("min_" + name, minMillis());
    values.put("max_" + name, maxMillis());
    values.put("cnt_" + name, count());
    values.put("sum_" + name, (long) sumMillis());
    values.put("p50_" + name, quantile(sorted, 0.5));
    values.put("p95_" + name, quantile(sorted, 0.95));
    values.put("p99_" + name, quantile(sorted, 0.99));
    values.put("p999_" + name, quantile(sorted, 0.999));
    return values;
  }

  private static long quantile(long[] sorted, double fraction) {
    return sorted.length == 0 ? 0 : sorted[(int) (fraction * sorted.length)];
  }

  void reset() {
    count.reset();
    sumNanos.reset();
    minMillis.reset();
    maxMillis.reset();
    for (int i = 0; i < SAMPLES; i++) {
      sampleMillis.set(i, NO_SAMPLE);
    }
  }
}
