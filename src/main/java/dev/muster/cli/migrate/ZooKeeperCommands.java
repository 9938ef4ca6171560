package dev.muster.cli.migrate;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.backup.Backup;
import dev.muster.backup.BackupFiles;
import dev.muster.backup.BackupFormat;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.file.TextFiles;
import dev.muster.migration.zookeeper.RemoteTree;
import dev.muster.migration.zookeeper.TreeComparison;
import dev.muster.migration.zookeeper.ZnodeFinding;
import dev.muster.migration.zookeeper.ZooKeeperImport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "zookeeper", description = "Migrate from ZooKeeper. See docs/guides/zookeeper.md.")
public record ZooKeeperCommands(Terminal terminal) {
  @Command(
      name = "import",
      description = "Convert a ZooKeeper data directory into a backup for 'restore cluster'.")
  int convert(
      @Parameters(paramLabel = "DIR", description = "ZooKeeper's dataDir. It is only read.")
          Path directory,
      @Parameters(paramLabel = "FILE", description = "The backup to write.") Path file,
      @Option(names = "--log-dir", paramLabel = "DIR", description = "ZooKeeper's dataLogDir.")
          @Nullable Path logDirectory,
      @Option(
              names = "--skip-unsupported",
              description = "Write the backup even if Muster cannot store some znodes.")
          boolean skipUnsupported)
      throws IOException {
    var imported =
        ZooKeeperImport.read(
            directory,
            logDirectory,
            Instant.now(),
            warning -> terminal.note("Warning: " + warning));
    boolean write = skipUnsupported || imported.unsupported().isEmpty();
    if (write) {
      BackupFiles.save(file, out -> BackupFormat.write(imported.backup(), out));
    }
    Backup.Summary summary = imported.backup().summary();
    String zxid = "0x" + Long.toHexString(summary.revision());
    ObjectNode result =
        ApiClient.JSON
            .createObjectNode()
            .put("written", write)
            .put("zxid", zxid)
            .put("znodes", summary.nodes())
            .put("dataBytes", summary.dataBytes());
    result.set("omitted", json(imported.omitted()));
    result.set("unsupported", json(imported.unsupported()));
    String outcome =
        write
            ? "Wrote %d znodes (%d bytes) up to zxid %s to %s."
                .formatted(summary.nodes(), summary.dataBytes(), zxid, file)
            : "Nothing was written. Fix the unsupported znodes, or use --skip-unsupported.";
    terminal.result(
        result,
        lines("Omitted ", imported.omitted())
            + lines("Unsupported ", imported.unsupported())
            + outcome);
    return write ? 0 : ExitCodes.CHECK_FAILED;
  }

  @Command(description = "Compare the znodes of two running servers. Exits with 3 if they differ.")
  int verify(
      @Parameters(paramLabel = "SOURCE", description = "ZooKeeper's HOST:PORT.") String source,
      @Parameters(paramLabel = "TARGET", description = "Muster's ZooKeeper HOST:PORT.")
          String target,
      @Option(
              names = "--source-auth",
              paramLabel = "FILE",
              description = "File with lines such as digest:USER:PASSWORD.")
          @Nullable Path sourceAuth,
      @Option(
              names = "--target-auth",
              paramLabel = "FILE",
              description = "The same for the target, which also accepts muster:TOKEN.")
          @Nullable Path targetAuth,
      @Option(names = "--exclude", paramLabel = "PATH", description = "Skip this subtree.")
          @Nullable List<String> excluded)
      throws IOException {
    try (var expected = RemoteTree.connect(source, credentials(sourceAuth));
        var actual = RemoteTree.connect(target, credentials(targetAuth))) {
      var comparison = TreeComparison.of(expected, actual, excluded == null ? List.of() : excluded);
      List<ZnodeFinding> differences = comparison.differences();
      terminal.result(
          ApiClient.JSON
              .createObjectNode()
              .put("compared", comparison.compared())
              .set("differences", json(differences)),
          lines("", differences)
              + "Compared %d znodes. Differences: %d."
                  .formatted(comparison.compared(), differences.size()));
      return differences.isEmpty() ? 0 : ExitCodes.CHECK_FAILED;
    }
  }

  private static List<String> credentials(@Nullable Path file) throws IOException {
    return file == null
        ? List.of()
        : TextFiles.read(file).lines().filter(line -> !line.isBlank()).toList();
  }

  private static ArrayNode json(List<ZnodeFinding> findings) {
    ArrayNode array = ApiClient.JSON.createArrayNode();
    findings.forEach(
        each -> array.addObject().put("path", each.path()).put("reason", each.reason()));
    return array;
  }

  private static String lines(String prefix, List<ZnodeFinding> findings) {
    return findings.stream()
        .map(each -> prefix + each.path() + ": " + each.reason() + "\n")
        .collect(Collectors.joining());
  }
}
