package dev.muster.discovery.health.runner;

/** Receives this node's check events for metrics. Methods must not block or throw. */
public interface CheckListener {
  /** The outcome of a probe that was skipped. */
  String NOT_ASKED = "not_asked";

  /**
   * Reports a finished probe.
   *
   * @param outcome passing, warning, critical, or {@link #NOT_ASKED}
   */
  default void probed(String type, String outcome, long nanos) {}

  /** Reports that another node had a better result than a failed or skipped probe. */
  default void disputed() {}
}
