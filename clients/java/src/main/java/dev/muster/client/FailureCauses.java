package dev.muster.client;

import java.util.HashSet;
import java.util.Set;

/**
 * The distinct causes of failure during one outage. They let a retry loop warn once about each
 * cause, even if several of them alternate. Not thread-safe.
 */
final class FailureCauses {
  /** Limits the warnings if a cause has a different message every time. */
  static final int CAUSES_MAX = 10;

  private final Set<String> seen = new HashSet<>();

  /** Records a failure, and returns whether its cause is new in this outage. */
  boolean add(MusterException failure) {
    return seen.size() < CAUSES_MAX && seen.add(cause(failure));
  }

  /** Ends the outage, and returns whether there was one. */
  boolean clear() {
    boolean hadFailed = !seen.isEmpty();
    seen.clear();
    return hadFailed;
  }

  /**
   * All network and TLS errors have the same code, so their innermost exception tells them apart.
   * Numbers in its message, such as ports, do not count.
   */
  private static String cause(MusterException failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String error = root instanceof MusterException ? "" : root.toString().replaceAll("[0-9]+", "");
    return failure.status() + " " + failure.code() + " " + error;
  }
}
