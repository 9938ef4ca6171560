package dev.muster.cli;

import dev.muster.format.edit.EnvText;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
      description = "The reload command. If it fails, the files are rolled back.")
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
      paramLabel = "properties|yaml|flat|typed|env",
      description = "The application's file format. Default: properties.")
  @Nullable String form;

  @Option(
      names = "--env-prefix",
      paramLabel = "PREFIX",
      description = "The start of each variable's name with --as env, such as APP_.")
  String envPrefix = "";

  @Option(
      names = "--file",
      paramLabel = "NAME",
      description = "The application's file. Default: application.EXT or .env.")
  @Nullable String file;

  @Option(
      names = "--keep-references",
      description =
          "Leave references for the application to resolve, instead of resolving them with this environment.")
  boolean keepsReferences;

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

  /** The items whose last report was that the application needs a restart. */
  private final Set<String> awaitingRestart = new HashSet<>();

  /** The files that the application is assumed to have started with. */
  private Map<String, byte[]> initialFiles = Map.of();

  private final Set<String> unsetVariables = new HashSet<>();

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
    String cluster = "";
    for (int failures = 0; ; ) {
      boolean hasRead = false;
      try {
        SyncSource.Snapshot snapshot = source.read();
        hasRead = true;
        boolean isNewCluster = !cluster.equals(api.cluster());
        // A cluster that is still being set up must not empty the directory.
        if ((!started || isNewCluster) && snapshot.revisions().isEmpty()) {
          throw new CliException(
              (app == null ? "There are no items to write" : "No item configures '" + app + "'")
                  + " in namespace '"
                  + connection.namespace()
                  + "'.");
        }
        if (isNewCluster) {
          cluster = api.cluster();
          applied.replaceAll((item, revision) -> 0L);
        }
        String problem = snapshot.problem();
        if (problem != null) {
          // The reason may name the keys of a secret item, so it is not part of the report.
          report(
              api, snapshot.revisions(), "The configuration cannot be written to the file.", false);
          throw new CliException(problem, 422);
        }
        do {
          String failure = install(files, snapshot.files());
          report(api, snapshot.revisions(), failure, needsRestart(snapshot.files()));
          if (once) {
            return failure == null ? 0 : Cli.EXIT_CHECK_FAILED;
          }
          started = true;
          failures = 0;
        } while (!source.awaitChange() && cluster.equals(api.cluster()));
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
    if (!envPrefix.isEmpty() && !"env".equals(form)) {
      throw new CliException("--env-prefix requires --as env.");
    }
    String name = app;
    if (name == null) {
      if (profile != null || form != null || file != null || keepsReferences) {
        throw new CliException("--profile, --as, --file and --keep-references require --app.");
      }
      String folder = prefix == null || prefix.isEmpty() ? "" : prefix.replaceFirst("/?$", "/");
      return new FolderSource(api, connection, this::identify, folder);
    }
    if (prefix != null) {
      throw new CliException("Use either --app or --prefix.");
    }
    PropertyForm as =
        PropertyForm.named(Objects.requireNonNullElse(form, "properties"))
            .orElseThrow(
                () -> new CliException("--as must be properties, yaml, flat, typed or env."));
    return new EffectiveSource(
        api,
        () ->
            identify(connection.request("GET", "effective", name))
                .param("profile", profile)
                .param("labels", joinedLabels()),
        as,
        EnvText.requirePrefix(envPrefix, rule -> new CliException("--env-prefix " + rule + ".")),
        Objects.requireNonNullElse(file, as.fileName()),
        keepsReferences ? null : this::environment);
  }

  /**
   * Looks up a referenced key in the environment, as written and then in upper case. Muster's own
   * variables are left out, because they hold credentials.
   */
  private Optional<String> environment(String key) {
    String variable = EnvText.variable(key);
    if (variable.startsWith("MUSTER_")) {
      return Optional.empty();
    }
    Optional<String> value = connection.variable(key).or(() -> connection.variable(variable));
    if (value.isEmpty() && key.equals(variable) && unsetVariables.add(key)) {
      terminal.note(
          key
              + " is not set here, so its default applies if it has one. If the application's environment sets it, use --keep-references.");
    }
    return value;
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
    if (initialFiles.isEmpty()) {
      initialFiles = previous.isEmpty() ? contents : previous;
    }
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
      terminal.note(failure + " Rolled the files back.");
    }
    return failure;
  }

  /** Returns whether the files have changed without a command that tells the application. */
  private boolean needsRestart(Map<String, byte[]> contents) {
    return command.isEmpty()
        && !(contents.keySet().equals(initialFiles.keySet())
            && contents.keySet().stream()
                .allMatch(name -> Arrays.equals(contents.get(name), initialFiles.get(name))));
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
  private void report(
      ApiClient api, Map<String, Long> revisions, @Nullable String failure, boolean needsRestart) {
    if (failure != null && applied.isEmpty()) {
      return;
    }
    if (!needsRestart) {
      applied.keySet().removeAll(awaitingRestart);
      awaitingRestart.clear();
    }
    try {
      revisions.forEach(
          (item, revision) -> {
            if (!revision.equals(applied.get(item))) {
              api.json(
                  identify(connection.itemRequest("PUT", "reports", item))
                      .param("revision", revision)
                      .param("failed", failure)
                      .param("restart", needsRestart ? "true" : null));
              applied.put(item, failure == null ? revision : 0);
              if (needsRestart) {
                awaitingRestart.add(item);
              }
            }
          });
    } catch (CliException e) {
      terminal.note("Cannot report the delivery: " + e.getMessage());
    }
  }
}
