package dev.muster.cli.config;

import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.config.transfer.TransferLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "import",
    description = "Publish a zip of files, or an export of Muster, Nacos, Consul or Apollo.")
public final class ImportCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The archive, or - for standard input.")
  String file = "";

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "muster, directory, nacos, consul or apollo. Default: detected.")
  @Nullable String format;

  @Option(names = "--root", paramLabel = "FOLDER", description = "Read only this folder of a zip.")
  @Nullable String root;

  @Option(
      names = "--environment",
      paramLabel = "NAME",
      description = "The environment to take from an Apollo export.")
  @Nullable String environment;

  @Mixin UploadOptions upload = new UploadOptions();

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public ImportCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (Files.isDirectory(Path.of(file))) {
      throw new CliException(file + " is a directory. Publish it with 'apply'.");
    }
    byte[] archive = ConfigCommands.bytes(file, "archive", TransferLimits.ARCHIVE_BYTES_MAX);
    ApiRequest request =
        connection
            .request("POST", "import")
            .param("format", format)
            .param("root", root)
            .param("environment", environment)
            .header("Content-Type", "application/octet-stream");
    return upload.run(connection, terminal, request, archive);
  }
}
