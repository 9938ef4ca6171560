package dev.muster.client;

import java.time.Duration;

/**
 * The terms on which Muster may restart a process.
 *
 * @param single whether Muster may restart the process while no other one serves
 * @param delay how long the process keeps serving after its readiness has failed, so that load
 *     balancers notice
 * @param timeout how long the shutdown may take
 */
public record RestartOptions(boolean single, Duration delay, Duration timeout) {
  /** The delay covers Kubernetes' default probe, which needs three failures ten seconds apart. */
  public static final RestartOptions DEFAULT =
      new RestartOptions(false, Duration.ofSeconds(35), Duration.ofSeconds(30));

  public RestartOptions {
    if (delay.isNegative() || timeout.toMillis() <= 0) {
      throw new IllegalArgumentException(
          "The restart delay must not be negative, and the restart timeout must be positive");
    }
  }
}
