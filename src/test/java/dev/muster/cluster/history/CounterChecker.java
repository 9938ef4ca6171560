package dev.muster.cluster.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks a counter that clients increment by compare-and-set. Its final value must include every
 * acknowledged increment, and may include those with unknown outcomes.
 */
public final class CounterChecker {
  private CounterChecker() {}

  /**
   * Returns the violations.
   *
   * @param key the counter's key, which an operation in the history created with the value 0
   * @param end the counter's final value
   */
  public static List<String> violations(Collection<Operation> operations, String key, long end) {
    Map<String, Operation> acknowledged = new TreeMap<>();
    List<String> violations = new ArrayList<>();
    long unknown = 0;
    for (Operation operation : operations) {
      if (!operation.key().equals(key) || !(operation.request() instanceof Request.CompareAndSet)) {
        continue;
      }
      if (operation.isUnknown()) {
        unknown++;
      } else if (operation.isAcknowledgedWrite()) {
        Operation duplicate = acknowledged.put(operation.value(), operation);
        if (duplicate != null) {
          violations.add("counted to the same number twice:\n  " + duplicate + "\n  " + operation);
        }
      }
    }
    long least = acknowledged.size();
    if (end < least || end > least + unknown) {
      violations.add(
          String.format(
              "counter %s ended at %d after %d acknowledged and %d unknown increments",
              key, end, least, unknown));
    }
    return violations;
  }
}
