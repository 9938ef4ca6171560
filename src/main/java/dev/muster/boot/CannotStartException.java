package dev.muster.boot;

import org.jspecify.annotations.Nullable;

/** A startup failure with an exit code. The message states the cause and the fix. */
final class CannotStartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  /** Creates a failure with the exit code {@link StartFailures#CONFIGURATION}. */
  CannotStartException(String message, @Nullable Throwable cause) {
    this(StartFailures.CONFIGURATION, message, cause);
  }

  CannotStartException(int exitCode, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  int exitCode() {
    return exitCode;
  }
}
