package dev.muster.client;

import dev.muster.client.internal.concurrent.SystemTimer;
import java.time.Duration;
import java.util.Optional;

/**
 * The application's part of a restart; see {@link Muster#allowRestarts}. All methods except {@link
 * #lastFailure} may block. That one and {@link #isReady} can run at the same time as the others,
 * which run one after another.
 */
public interface RestartHandler {
  /** The exit code of a process that asks to be started again: {@code EX_TEMPFAIL}. */
  int EXIT_CODE = 75;

  /**
   * Returns whether the application can do its work, regardless of {@link #stopTraffic}. The client
   * asks every two seconds, and takes an exception for false.
   */
  boolean isReady();

  /**
   * Names the checks that made the last {@link #isReady} false, so that a halt can name them. The
   * text leaves the process, and must contain no secret.
   */
  default Optional<String> lastFailure() {
    return Optional.empty();
  }

  /**
   * Fails the application's readiness probe and {@linkplain Muster#drain drains} its instances. The
   * application must keep serving, and must not report critical health for this. An exception is
   * logged, and does not stop the restart.
   */
  void stopTraffic();

  /** Undoes {@link #stopTraffic}, because Muster has withdrawn its request or does not respond. */
  void resumeTraffic();

  /**
   * Ends the process. By default, runs the shutdown hooks as SIGTERM does, and exits with {@value
   * #EXIT_CODE} when they have finished or the timeout has passed.
   */
  default void exit(Duration timeout) {
    // A shutdown hook may close the client's own timer.
    var unused =
        new SystemTimer().after(timeout.toMillis(), () -> Runtime.getRuntime().halt(EXIT_CODE));
    Runtime.getRuntime().exit(EXIT_CODE);
  }
}
