package dev.muster.cluster;

import java.time.Duration;

/** Clients that keep a cluster busy, for whoever hurts it meanwhile. */
interface UnderWork {
  /** Another fault begins. */
  void nextPhase();

  /** Runs an action, during which the clients may slow down to leave it CPU time. */
  default void throttleDuring(Runnable action) {
    action.run();
  }

  /** Waits until so much more has been acknowledged. */
  void awaitProgress(int more, Duration within);

  /**
   * A fault is over, and all is whole again.
   *
   * @param struckNanos since when it was not, by {@link System#nanoTime}
   */
  default void recovered(long struckNanos) {}
}
