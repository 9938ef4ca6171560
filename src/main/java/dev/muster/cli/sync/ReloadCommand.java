package dev.muster.cli.sync;

import dev.muster.cli.output.Terminal;
import dev.muster.cli.sync.SyncSource.Snapshot;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reload command, and waits until the program serves the files' generation. The command's
 * output may quote the files, so their secrets are masked.
 */
record ReloadCommand(UserCommand command, SyncDirectory files, Terminal terminal)
    implements FileInstaller.Reload {
  @Override
  public @Nullable String run(Snapshot snapshot) throws IOException, InterruptedException {
    UserCommand.Result result =
        snapshot.mask().isEmpty() ? command.run() : command.capture(files.createTemporary());
    snapshot.mask().print(result.output(), terminal);
    return result.failure() == null
        ? snapshot.generation().await(command.timeout())
        : "The reload command " + result.failure() + ".";
  }
}
