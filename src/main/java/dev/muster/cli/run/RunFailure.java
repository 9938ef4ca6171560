package dev.muster.cli.run;

/**
 * How a program has failed on its values.
 *
 * @param isFailedStart whether it never came up, for which the values may or may not be the cause
 */
record RunFailure(String reason, boolean isFailedStart) {
  static final RunFailure UNUSABLE =
      new RunFailure("The configuration cannot be passed as environment variables.", false);

  static RunFailure ofStart(String detail) {
    return new RunFailure("The application failed to start: " + detail, true);
  }
}
