package dev.muster.cli;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make a command wait for the change that it starts. */
final class WaitOptions {
  static final String TIMEOUT = "Stop waiting after this long, and exit with 3. Default: no limit.";

  @Option(
      names = "--wait",
      description =
          "Wait until all clients get the change. Exits with 3 if it halts, is paused or ends unpublished.")
  boolean isWaiting;

  @Option(names = "--wait-bake", description = BakeWait.OPTION)
  boolean waitsForBake;

  @Option(names = "--timeout", paramLabel = "SECONDS", description = "Implies --wait. " + TIMEOUT)
  @Nullable Integer timeoutSeconds;

  boolean isRequested() {
    return isWaiting || waitsForBake || timeoutSeconds != null;
  }

  /** Waits for a change request if the options ask for it, and returns the exit code. */
  int forRequest(ConnectionOptions connection, Terminal terminal, long number) throws IOException {
    return isRequested()
        ? new ChangeWait(connection, terminal, timeoutSeconds)
            .withBake(waitsForBake)
            .forRequest(number)
        : 0;
  }

  /** Waits for an item's rollout if the options ask for it, and returns the exit code. */
  int forRollout(ConnectionOptions connection, Terminal terminal, String item) throws IOException {
    return isRequested()
        ? new ChangeWait(connection, terminal, timeoutSeconds)
            .withBake(waitsForBake)
            .forRollout(item)
        : 0;
  }
}
