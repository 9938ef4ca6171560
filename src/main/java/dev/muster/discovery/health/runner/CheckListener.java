package dev.muster.discovery.health.runner;

/** Receives this node's check events for metrics. Methods must not block or throw. */
public interface CheckListener {
  /**
   * Reports a finished probe.
   *
   * @param outcome passing, warning, critical, or not_asked if the probe was skipped
   */
  default void probed(String type, String outcome, long nanos) {}

  /** Reports that another node disagreed with a critical result. */
  default void disputed() {}
}
