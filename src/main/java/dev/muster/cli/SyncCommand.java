package dev.muster.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "sync",
    description = "Keep configuration in files, and run a command when they change.",
    showEndOfOptionsDelimiterInUsageHelp = true)
final class SyncCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR")
  Path directory = Path.of(".");

  @Parameters(
      index = "1..*",
      paramLabel = "COMMAND",
      description = "The reload command. If it fails, the previous files are restored.")
  List<String> command = new ArrayList<>();

  @Option(
      names = "--prefix",
      paramLabel = "FOLDER",
      description = "Write this folder's items. Default: all items.")
  @Nullable String prefix;

  @Option(
      names = "--app",
      paramLabel = "NAME",
      description = "Write this application's effective configuration instead.")
  @Nullable String app;

  @Option(
      names = "--profile",
      paramLabel = "PROFILES",
      description = "Comma-separated profiles of the application.")
  @Nullable String profile;

  @Option(
      names = "--as",
      paramLabel = "properties|yaml|flat",
      description = "The application's file format. Default: properties.")
  @Nullable String form;

  @Option(
      names = "--file",
      paramLabel = "NAME",
      description = "The application's file. Default: application.EXT.")
  @Nullable String file;

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "A label for variants and rollouts. Can be repeated.")
  List<String> labels = new ArrayList<>();

  @Option(
      names = "--client-name",
      paramLabel = "NAME",
      description = "The name in rollouts and delivery reports. Default: random.")
  String clientName = "sync-" + UUID.randomUUID().toString().substring(0, 8);

  @Option(names = "--mode", paramLabel = "OCTAL", description = "File permissions. Default: 640.")
  String mode = "640";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The time limit of the command. Default: 60.")
  int timeoutSeconds = 60;

  @Option(names = "--once", description = "Exit after the first update.")
  boolean once;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  /** Each item's last reported revision, or 0 after a failure. */
  private final Map<String, Long> applied = new HashMap<>();

  SyncCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ApiClient api = connection.open();
    SyncSource source = source(api);
    SyncDirectory files = new SyncDirectory(directory, permissions());
    boolean started = false;
    for (int failures = 0; ; ) {
      boolean hasRead = false;
      try {
        SyncSource.Snapshot snapshot = source.read();
        hasRead = true;
        if (!started && snapshot.revisions().isEmpty()) {
          throw new CliException(
              (app == null ? "There are no items to write" : "No item configures '" + app + "'")
                  + " in namespace '"
                  + connection.namespace()
                  + "'.");
        }
        do {
          String failure = install(files, snapshot.files());
          report(api, snapshot.revisions(), failure);
          if (once) {
            return failure == null ? 0 : Cli.EXIT_CHECK_FAILED;
          }
          started = true;
          failures = 0;
        } while (!source.awaitChange());
      } catch (CliException | IOException e) {
        CliException failure = Cli.describe(e);
        // At the start, only an unavailable server is worth waiting for.
        if (once || (!started && (hasRead || !failure.isTransient()))) {
          throw failure;
        }
        terminal.note("Keeping the files and retrying: " + failure.getMessage());
        TimeUnit.SECONDS.sleep(1L << Math.min(failures++, 4));
      }
    }
  }

  private SyncSource source(ApiClient api) {
    String name = app;
    if (name == null) {
      if (profile != null || form != null || file != null) {
        throw new CliException("--profile, --as and --file require --app.");
      }
      String folder = prefix == null || prefix.isEmpty() ? "" : prefix.replaceFirst("/?$", "/");
      return new FolderSource(api, connection, this::identify, folder);
    }
    if (prefix != null) {
      throw new CliException("Use either --app or --prefix.");
    }
    String as = Objects.requireNonNullElse(form, "properties");
    return new EffectiveSource(
        api,
        () ->
            identify(connection.request("GET", "effective", name))
                .param("profile", profile)
                .param("labels", joinedLabels()),
        as,
        Objects.requireNonNullElse(file, "application." + (as.equals("flat") ? "json" : as)));
  }

  private ApiRequest identify(ApiRequest request) {
    return request.header("Muster-Client", clientName).header("Muster-Labels", joinedLabels());
  }

  private @Nullable String joinedLabels() {
    return labels.isEmpty() ? null : String.join(",", labels);
  }

  private Set<PosixFilePermission> permissions() {
    if (!mode.matches("0?[4-7][0-7]{2}")) {
      throw new CliException(
          "--mode must be octal permissions that let the owner read, such as 640.");
    }
    int bits = Integer.parseInt(mode, 8);
    StringBuilder symbols = new StringBuilder();
    for (int i = 0; i < 9; i++) {
      symbols.append((bits & (0400 >> i)) == 0 ? '-' : "rwx".charAt(i % 3));
    }
    return PosixFilePermissions.fromString(symbols.toString());
  }

  /** Writes the files and runs the command if necessary. Returns why the command failed, if so. */
  private @Nullable String install(SyncDirectory files, Map<String, byte[]> contents)
      throws IOException, InterruptedException {
    Map<String, byte[]> previous = files.read(contents.keySet());
    Set<String> changed = files.write(contents);
    if (!changed.isEmpty()) {
      terminal.result(
          ApiClient.JSON.valueToTree(Map.of("changed", changed)),
          "Updated " + String.join(", ", changed));
    }
    if (!files.isReloadPending()) {
      return null;
    }
    String failure = command.isEmpty() ? null : reload();
    if (failure == null) {
      files.markReloaded();
    } else if (previous.isEmpty() || changed.isEmpty()) {
      terminal.note(failure);
    } else {
      files.write(previous);
      terminal.note(failure + " Restored the previous files.");
    }
    return failure;
  }

  private @Nullable String reload() throws InterruptedException {
    Process process;
    try {
      process = new ProcessBuilder(command).inheritIO().start();
    } catch (IOException e) {
      return "The reload command did not start: " + e.getMessage() + ".";
    }
    if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      return "The reload command did not finish within " + timeoutSeconds + " s.";
    }
    return process.exitValue() == 0
        ? null
        : "The reload command exited with " + process.exitValue() + ".";
  }

  /**
   * Reports the result for each new revision, so that a failure halts its rollout. A failure before
   * the first success is not reported: the application may not have started yet.
   */
  private void report(ApiClient api, Map<String, Long> revisions, @Nullable String failure) {
    if (failure != null && applied.isEmpty()) {
      return;
    }
    try {
      revisions.forEach(
          (item, revision) -> {
            if (!revision.equals(applied.get(item))) {
              api.json(
                  identify(connection.itemRequest("PUT", "reports", item))
                      .param("revision", revision)
                      .param("failed", failure));
              applied.put(item, failure == null ? revision : 0);
            }
          });
    } catch (CliException e) {
      terminal.note("Cannot report the delivery: " + e.getMessage());
    }
  }
}
