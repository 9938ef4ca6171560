package dev.muster.cli.run;

import dev.muster.client.internal.agent.Verdict;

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

  Verdict verdict() {
    return isFailedStart ? Verdict.failedStart(reason) : Verdict.failed(reason);
  }
}
