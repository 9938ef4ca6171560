package dev.muster.cli.config;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.OutputFile;
import dev.muster.cli.output.Terminal;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.archive.BundleFormat;
import dev.muster.config.transfer.archive.ImportOptions;
import dev.muster.file.StagedFile;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "export", description = "Save a namespace's items as a zip, without its secrets.")
public final class ExportCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The archive, or - for standard output.")
  String file = "";

  @Option(names = "--prefix", description = "Export only the items with this prefix.")
  @Nullable String prefix;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public ExportCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  /** An archive that has been read back as an import would read it. */
  private record Download(Bytes archive, Bundle content, long revision) {}

  @Override
  public Integer call() throws IOException {
    Download download = file.equals("-") ? pipe() : save(OutputFile.at(Path.of(file)));
    var secrets = download.content.omittedSecrets();
    if (!secrets.isEmpty()) {
      terminal.warn("The export omits these secrets: " + String.join(", ", secrets));
    }
    return 0;
  }

  private Download pipe() throws IOException {
    if (terminal.json) {
      throw new CliException("The archive and --json cannot share standard output. Name a file.");
    }
    if (terminal.isOnScreen()) {
      throw new CliException("The archive is binary. Name a file, or redirect standard output.");
    }
    Download download = download();
    terminal.content(download.archive.array());
    terminal.note(summary(download) + ".");
    return download;
  }

  private Download save(OutputFile target) throws IOException {
    Download download = download();
    try (var staged = new StagedFile(target.path())) {
      staged.write(download.archive.array());
      staged.replace();
    }
    ObjectNode result =
        ApiClient.JSON
            .createObjectNode()
            .put("namespace", connection.namespace())
            .put("revision", download.revision)
            .put("file", file)
            .put("replaced", target.isReplaced())
            .put("items", download.content.items().size());
    download.content.omittedSecrets().forEach(result.putArray("omittedSecrets")::add);
    terminal.result(result, summary(download) + " to " + target.describe() + ".");
    return download;
  }

  private Download download() throws IOException {
    var response =
        connection.open().send(connection.request("GET", "export").param("prefix", prefix));
    try (InputStream body = response.body()) {
      byte[] archive = body.readNBytes(TransferLimits.ARCHIVE_BYTES_MAX);
      return new Download(
          Bytes.wrap(archive),
          BundleFormat.MUSTER.read(archive, ImportOptions.DEFAULT),
          response.headers().firstValueAsLong("Muster-Revision").orElseThrow());
    } catch (IOException | TransferException broken) {
      throw new CliException(
          "The download is not a whole export, so nothing was written: " + broken.getMessage());
    }
  }

  private String summary(Download download) {
    int count = download.content.items().size();
    return "Exported %d %s of namespace %s at revision %d"
        .formatted(count, count == 1 ? "item" : "items", connection.namespace(), download.revision);
  }
}
