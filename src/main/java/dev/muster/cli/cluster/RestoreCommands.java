package dev.muster.cli.cluster;

import dev.muster.backup.Backup;
import dev.muster.backup.BackupFormat;
import dev.muster.backup.ClusterRestore;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.PlanOptions;
import dev.muster.cli.plan.PlanText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "restore", description = "Restore a cluster or a namespace from a backup.")
public record RestoreCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(
      description = "Create a stopped node's data from a backup. See docs/operations/backup.md.")
  void cluster(
      @Parameters(paramLabel = "FILE") Path file,
      @Option(names = "--data-dir", paramLabel = "DIR", required = true) Path directory)
      throws IOException, InterruptedException {
    Backup backup = BackupCommands.read(file, terminal);
    long revision = ClusterRestore.restore(backup, directory);
    terminal.result(
        ApiClient.JSON.createObjectNode().put("revision", revision),
        ("Restored %s. Revisions continue from %s. Start the node with all voters in "
                + "muster.cluster.members and with muster.cluster.join=false.%n%s")
            .formatted(directory, revision, BackupCommands.describeMasterKeys(backup.summary())));
  }

  @Command(description = "Restore a namespace's items. Shows the differences first.")
  int namespace(
      @Parameters(paramLabel = "NAME") String name,
      @Parameters(paramLabel = "FILE") Path file,
      @Option(
              names = "--prefix",
              defaultValue = "",
              description = "Restore only the items with this prefix.")
          String prefix,
      @Option(names = "--prune", description = "Delete items that the backup does not have.")
          boolean prune,
      @Mixin PlanOptions plan,
      @Option(names = "--yes", description = "Do not ask for confirmation.") boolean yes,
      @Mixin AttributionOptions attribution)
      throws IOException {
    var part = new ByteArrayOutputStream();
    BackupFormat.write(BackupCommands.read(file, terminal).extract(name, prefix), part);
    Supplier<ApiRequest> request =
        () ->
            attribution
                .applyTo(new ApiRequest("POST", "namespaces", name, "restore"))
                .param("prefix", prefix)
                .param("mode", prune ? "mirror" : "merge")
                .body(BodyPublishers.ofByteArray(part.toByteArray()));
    var preview = connection.open().send(plan.applyTo(request.get(), true));
    int exitCode = PlanText.print(terminal, ApiClient.json(preview));
    if (plan.dryRun || (exitCode != 0 && !yes)) {
      return exitCode;
    }
    if (!yes && !terminal.confirm("Apply these changes?")) {
      terminal.note("Nothing was changed. Use --yes to apply without a prompt.");
      return ExitCodes.CHECK_FAILED;
    }
    return plan.run(
        connection, terminal, request.get().header("If-Match", ApiClient.etag(preview)));
  }
}
