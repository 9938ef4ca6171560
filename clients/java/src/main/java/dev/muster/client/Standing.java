package dev.muster.client;

/**
 * The status that the servers report for an instance.
 *
 * @param isKept whether it gets traffic despite being critical, because too many instances of its
 *     service stopped sending heartbeats at once
 * @param isDraining whether it was taken out of traffic so that it can shut down
 * @param maintenance the reason its host is in maintenance, or empty if it is not
 */
public record Standing(Health health, boolean isKept, boolean isDraining, String maintenance) {
  /** The status of a healthy instance that is neither draining nor in maintenance. */
  public static final Standing PASSING = new Standing(Health.PASSING, false, false, "");
}
