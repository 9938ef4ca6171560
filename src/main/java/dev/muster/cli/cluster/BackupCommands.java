package dev.muster.cli.cluster;

import dev.muster.backup.Backup;
import dev.muster.backup.BackupFiles;
import dev.muster.backup.BackupFormat;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.OutputFile;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "backup", description = "Save and verify backups.")
public record BackupCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "Download a backup of the whole cluster and check its checksum.")
  void save(@Parameters(paramLabel = "FILE") Path file) throws IOException {
    OutputFile target = OutputFile.at(file);
    var response = connection.open().send(new ApiRequest("GET", "cluster", "backup"));
    try (InputStream download = terminal.withProgress("Downloading", -1, response.body())) {
      BackupFiles.save(file, download::transferTo);
    } catch (FileSystemException local) {
      throw local;
    } catch (IOException broken) {
      throw new CliException(
          "The download is not a whole backup, so nothing was written: " + broken.getMessage());
    }
    long revision = response.headers().firstValueAsLong("Muster-Revision").orElseThrow();
    terminal.result(
        ApiClient.JSON
            .createObjectNode()
            .put("file", file.toString())
            .put("revision", revision)
            .put("replaced", target.isReplaced()),
        "Saved revision " + revision + " to " + target.describe() + ".");
  }

  @Command(description = "Check a backup offline and show what it contains.")
  void verify(@Parameters(paramLabel = "FILE") Path file) throws IOException {
    Backup.Summary summary = read(file, terminal).summary();
    terminal.result(
        ApiClient.JSON.valueToTree(summary),
        "%s is intact: revision %d, taken at %s, namespaces %s."
                .formatted(file, summary.revision(), summary.createdAt(), summary.namespaces())
            + "\n"
            + describeMasterKeys(summary));
  }

  static String describeMasterKeys(Backup.Summary summary) {
    return summary.masterKeys().isEmpty()
        ? "The backup needs no master key."
        : "The backup needs these master keys of the cluster that made it: "
            + String.join(", ", summary.masterKeys())
            + ".";
  }

  static Backup read(Path file, Terminal terminal) throws IOException {
    try (InputStream content =
        terminal.withProgress("Verifying", Files.size(file), Files.newInputStream(file))) {
      return BackupFormat.read(content);
    }
  }
}
