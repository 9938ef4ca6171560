package dev.muster.cli.wait;

import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that make a command wait for the change that it starts. */
public final class WaitOptions {
  public static final String TIMEOUT =
      "Stop waiting after this long, and exit with 3. Default: no limit.";

  @Option(
      names = "--wait",
      description =
          "Wait until all clients get the change. Exits with 3 if it halts, is paused or ends unpublished.")
  boolean isWaiting;

  @Mixin public FollowUpOptions followUp = new FollowUpOptions();

  @Option(names = "--timeout", paramLabel = "SECONDS", description = "Implies --wait. " + TIMEOUT)
  public @Nullable Integer timeoutSeconds;

  public boolean isRequested() {
    return isWaiting || followUp.isAnySet() || timeoutSeconds != null;
  }

  /** Waits for a change request if the options ask for it, and returns the exit code. */
  public int forRequest(ConnectionOptions connection, Terminal terminal, long number)
      throws IOException {
    return isRequested()
        ? new ChangeWait(connection, terminal, timeoutSeconds).with(followUp).forRequest(number)
        : 0;
  }

  /** Follows a direct write if the options ask for it, and returns the exit code. */
  public int forRevision(ConnectionOptions connection, Terminal terminal, long revision)
      throws IOException {
    return followUp.isAnySet()
        ? followUp.forRevision(new ChangeWait(connection, terminal, timeoutSeconds), revision)
        : 0;
  }

  /** Like {@link #forRevision}, for a write that has changed no item. */
  public int forNoChange(ConnectionOptions connection, Terminal terminal) throws IOException {
    return followUp.isAnySet()
        ? followUp.forNoChange(new ChangeWait(connection, terminal, timeoutSeconds))
        : 0;
  }

  /** Waits for an item's rollout if the options ask for it, and returns the exit code. */
  public int forRollout(ConnectionOptions connection, Terminal terminal, String item)
      throws IOException {
    return isRequested()
        ? new ChangeWait(connection, terminal, timeoutSeconds).with(followUp).forRollout(item)
        : 0;
  }
}
