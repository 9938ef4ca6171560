package dev.muster.cli.config;

import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "apply",
    description = "Publish a directory's files as items, after validating all of them.")
public final class ApplyCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR")
  Path directory = Path.of(".");

  @Mixin UploadOptions upload = new UploadOptions();

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public ApplyCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    // With --prune, the server refuses an empty directory's deletions instead.
    byte[] archive = new DirectoryZip(directory, "keep".equals(upload.invalid)).pack(upload.prune);
    ApiRequest request =
        connection
            .request("POST", "import")
            .param("format", "directory")
            .header("Content-Type", "application/zip");
    return upload.run(connection, terminal, request, archive);
  }
}
