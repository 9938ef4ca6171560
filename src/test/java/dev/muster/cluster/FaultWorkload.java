package dev.muster.cluster;

import java.time.Duration;

/** A workload that keeps the cluster busy while {@link Nemesis} injects faults. */
interface FaultWorkload {
  /** Called before each fault. */
  void nextPhase();

  /** Runs an action, during which the clients may slow down to leave it CPU time. */
  default void throttleDuring(Runnable action) {
    action.run();
  }

  /** Waits until the given number of further operations are acknowledged. */
  void awaitProgress(int more, Duration within);

  /**
   * Called when the cluster has recovered from a fault.
   *
   * @param faultStartNanos when the fault was injected, by {@link System#nanoTime}
   */
  default void recovered(long faultStartNanos) {}
}
