package dev.muster.cluster.robustness;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Records the violations that the clients of a {@link DeliveryWorkload} observe. */
final class DeliveryLog {
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();

  /** Returns content that names the item and its sequence number. */
  static String content(String item, long sequence) {
    return item + " " + sequence;
  }

  static long sequence(String content) {
    return Long.parseLong(content.substring(content.lastIndexOf(' ') + 1));
  }

  void addViolation(String description) {
    violations.add(description);
  }

  Queue<String> violations() {
    return violations;
  }
}
