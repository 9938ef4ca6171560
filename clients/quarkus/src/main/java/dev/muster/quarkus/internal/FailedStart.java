package dev.muster.quarkus.internal;

import dev.muster.client.ConfigRejectedException;
import io.quarkus.dev.appstate.ApplicationStateNotification;
import io.quarkus.runtime.util.ExceptionUtil;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tells the configuration watch that Quarkus has failed to start. Quarkus has no event for that,
 * but it records the exception before it exits the JVM, also during static initialization.
 */
public final class FailedStart {
  private static volatile @Nullable CompletableFuture<?> start;

  private FailedStart() {}

  /** Sets the future that a failure completes, in place of that of an earlier phase or start. */
  public static void reportTo(CompletableFuture<?> started) {
    start = started;
  }

  /**
   * Reports the failure, if there was one. Call it at exit, before the clients close. A process
   * that is told to stop while it starts has not failed.
   */
  public static void report() {
    CompletableFuture<?> started = start;
    if (started == null
        || ApplicationStateNotification.getState() != ApplicationStateNotification.State.STOPPED) {
      return;
    }
    try {
      ApplicationStateNotification.waitForApplicationStart(); // Throws the recorded exception.
    } catch (RuntimeException failure) {
      // The exception's message may quote a secret.
      String cause = ExceptionUtil.getRootCause(failure).getClass().getSimpleName();
      started.completeExceptionally(
          new ConfigRejectedException("The application failed to start: " + cause));
    }
  }
}
