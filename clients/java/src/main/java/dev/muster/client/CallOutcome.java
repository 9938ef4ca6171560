package dev.muster.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the end of a call says about the instance that was called. */
enum CallOutcome {
  /** The instance responded, even if with an error status. */
  RESPONDED,
  NOT_CONNECTED,
  /** The connection broke, possibly after the request was sent. */
  BROKEN,
  TIMED_OUT,
  /** The failure says nothing about the instance, as when the caller was interrupted. */
  UNRELATED;

  private static final int CAUSES_MAX = 16;

  /** Classifies a failure. HTTP libraries share no type for timeouts, so names identify them. */
  static CallOutcome of(@Nullable Throwable failure) {
    if (failure == null) {
      return RESPONDED;
    }
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX).toList();
    if (causes.stream().anyMatch(CallOutcome::isConnectFailure)) {
      return NOT_CONNECTED;
    }
    if (causes.stream()
        .anyMatch(cause -> cause.getClass().getName().endsWith("TimeoutException"))) {
      return TIMED_OUT;
    }
    if (causes.stream()
        .anyMatch(cause ->
            cause instanceof InterruptedException || cause instanceof InterruptedIOException)) {
      return UNRELATED;
    }
    return causes.stream().anyMatch(IOException.class::isInstance) ? BROKEN : UNRELATED;
  }

  private static boolean isConnectFailure(Throwable cause) {
    return cause instanceof ConnectException
        || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException
        || cause instanceof UnresolvedAddressException
        || cause.getClass().getName().endsWith("ConnectTimeoutException")
        || (cause instanceof SocketTimeoutException
            && "connect timed out".equalsIgnoreCase(cause.getMessage()));
  }
}
