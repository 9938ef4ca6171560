package dev.muster.cluster;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Records the delivery latencies and violations of a {@link Delivery} run. */
final class DeliveryLog {
  private final Map<String, Long> sentNanos = new ConcurrentHashMap<>();
  private final Queue<Long> latencyNanos = new ConcurrentLinkedQueue<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();

  /** Returns content that names the item and its sequence number. */
  static String content(String item, long sequence) {
    return item + " " + sequence;
  }

  static long sequence(String content) {
    return Long.parseLong(content.substring(content.lastIndexOf(' ') + 1));
  }

  void recordSent(String content) {
    sentNanos.put(content, System.nanoTime());
  }

  void recordDelivered(String content) {
    Long sent = sentNanos.get(content);
    if (sent != null) {
      latencyNanos.add(System.nanoTime() - sent);
    }
  }

  void addViolation(String description) {
    violations.add(description);
  }

  Queue<String> violations() {
    return violations;
  }

  /** Summarizes the latencies so far, from sending a write until a client has its content. */
  String latencies() {
    long[] sorted = latencyNanos.stream().mapToLong(Long::longValue).toArray();
    Arrays.sort(sorted);
    return sorted.length == 0
        ? "nothing was delivered"
        : String.format(
            Locale.ROOT,
            "%,d deliveries, p50 %.1f ms, p99 %.1f ms, last %.1f ms",
            sorted.length,
            sorted[sorted.length / 2] / 1e6,
            sorted[(int) (sorted.length * 0.99)] / 1e6,
            sorted[sorted.length - 1] / 1e6);
  }
}
