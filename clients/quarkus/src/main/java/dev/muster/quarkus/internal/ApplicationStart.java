package dev.muster.quarkus.internal;

import io.quarkus.runtime.Application;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects the end of Quarkus's startup. {@code StartupEvent} precedes the HTTP server, and
 * observing {@code HttpServerStart} would break the build of applications that have none.
 */
public final class ApplicationStart {
  private static final long POLL_MILLIS = 50;

  private ApplicationStart() {}

  /** Completes when the application that is starting has started, and never if it fails to. */
  public static CompletableFuture<@Nullable Void> completion() {
    CompletableFuture<@Nullable Void> started = new CompletableFuture<>();
    poll(Application.currentApplication(), started);
    return started;
  }

  private static void poll(
      @Nullable Application application, CompletableFuture<@Nullable Void> started) {
    if (application == null || application.isStarted()) {
      started.complete(null);
    } else if (application.equals(Application.currentApplication())) {
      CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS)
          .execute(() -> poll(application, started));
    }
  }
}
