package dev.muster.cli.sync;

import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.lock.LockLease;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.process.ChildProcess;
import dev.muster.cli.reader.ApplicationTypo;
import dev.muster.cli.reader.ReaderOptions;
import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.format.edit.EnvText;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "sync",
    description = "Keep configuration in files, and run a command when they change.",
    showEndOfOptionsDelimiterInUsageHelp = true)
public final class SyncCommand implements Callable<Integer> {
  private static final Duration LOCK_TTL = Duration.ofSeconds(15);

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

  @Mixin final ReaderOptions reader = new ReaderOptions();

  @Option(
      names = "--as",
      paramLabel = "properties|yaml|flat|typed|env",
      description = "The application's file format. Default: properties.")
  @Nullable String form;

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
      names = "--client-name",
      paramLabel = "NAME",
      description = "The name in rollouts and delivery reports. Default: random.")
  String clientName = "sync-" + UUID.randomUUID().toString().substring(0, 8);

  @Option(
      names = "--mode",
      paramLabel = "OCTAL",
      description = "File permissions. Default: 640, or less if the file has less.")
  @Nullable String mode;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The time limit of the command. Default: 60.")
  int timeoutSeconds = 60;

  @Option(
      names = "--lock",
      paramLabel = "LOCK",
      description = "Hold this lock during each update and its command, so that hosts take turns.")
  @Nullable String lock;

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
  private boolean started;
  private String cluster = "";

  public SyncCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    ApiClient api = connection.open();
    SyncSource source = source(api);
    SyncDirectory files =
        new SyncDirectory(
            directory,
            permissions(Objects.requireNonNullElse(mode, "640")),
            mode != null,
            terminal::note);
    for (int failures = 0; ; ) {
      boolean hasRead = false;
      try {
        // Without a quorum, old files are better than none. The next update replaces them.
        boolean isLocal = failures > 0 && !started && files.isUnused();
        SyncSource.Snapshot snapshot = source.read(isLocal);
        if (app != null && !started) {
          ApplicationTypo.check(api, connection, app, snapshot.revisions().keySet());
        }
        hasRead = true;
        accept(api, snapshot);
        do {
          String failure;
          try (LockLease turn = lockFor(files, snapshot)) {
            for (boolean isHeld = false; turn != null && !isHeld; ) {
              isHeld = turn.acquire(LOCK_TTL.toSeconds());
              // The change may have been withdrawn meanwhile, and a silent process counts as ended.
              snapshot = source.read(false);
              accept(api, snapshot);
            }
            failure = install(files, snapshot.files());
            report(api, snapshot.revisions(), failure, needsRestart(snapshot.files()));
          }
          if (once) {
            return failure == null ? 0 : ExitCodes.CHECK_FAILED;
          }
          started = true;
          failures = 0;
        } while (!source.awaitChange() && cluster.equals(api.cluster()));
      } catch (CliException | IOException e) {
        CliException failure = CliException.of(e);
        // At the start, only an unavailable server is worth waiting for.
        if (once || (!started && (hasRead || !failure.isTransient()))) {
          throw failure;
        }
        terminal.note("Keeping the files and retrying: " + failure.getMessage());
        Thread.sleep(ExponentialBackoff.pauseMillis(++failures, 1_000, 16_000));
      }
    }
  }

  /** Follows a snapshot's cluster. Fails if the snapshot must not replace the files. */
  private void accept(ApiClient api, SyncSource.Snapshot snapshot) {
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
      report(api, snapshot.revisions(), "The configuration cannot be written to the file.", false);
      throw new CliException(problem, 422);
    }
  }

  /** Returns a session for the lock, or null if no lock is needed for this snapshot. */
  private @Nullable LockLease lockFor(SyncDirectory files, SyncSource.Snapshot snapshot)
      throws IOException {
    Map<String, byte[]> contents = snapshot.files();
    return lock != null
            && (files.isReloadPending() || differ(contents, files.read(contents.keySet())))
        ? new LockLease(connection, lock, LOCK_TTL)
        : null;
  }

  private SyncSource source(ApiClient api) {
    if (!reader.envPrefix.isEmpty() && !"env".equals(form)) {
      throw new CliException("--env-prefix requires --as env.");
    }
    String name = app;
    if (name == null) {
      if (reader.profile != null || form != null || file != null || keepsReferences) {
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
        () -> reader.effective(connection, name, clientName),
        as,
        reader.validEnvPrefix(),
        Objects.requireNonNullElse(file, as.fileName()),
        keepsReferences ? null : this::environment);
  }

  /** Looks up a referenced key, and warns once if it looks like a variable that is not set. */
  private Optional<String> environment(String key) {
    Optional<String> value = connection.referencedVariable(key);
    boolean isVariable = key.equals(EnvText.variable(key)) && !key.startsWith("MUSTER_");
    if (value.isEmpty() && isVariable && unsetVariables.add(key)) {
      terminal.note(
          key
              + " is not set here, so its default applies if it has one. If the application's environment sets it, use --keep-references.");
    }
    return value;
  }

  private ApiRequest identify(ApiRequest request) {
    return reader.identify(request, clientName);
  }

  private static Set<PosixFilePermission> permissions(String mode) {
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
    return command.isEmpty() && differ(contents, initialFiles);
  }

  private static boolean differ(Map<String, byte[]> files, Map<String, byte[]> others) {
    return !files.keySet().equals(others.keySet())
        || files.keySet().stream()
            .anyMatch(name -> !Arrays.equals(files.get(name), others.get(name)));
  }

  private @Nullable String reload() throws InterruptedException {
    ChildProcess process;
    try {
      process = new ChildProcess(new ProcessBuilder(command));
    } catch (IOException e) {
      return "The reload command did not start: " + e.getMessage() + ".";
    }
    if (!process.awaitExit(Duration.ofSeconds(timeoutSeconds))) {
      process.stop(Duration.ZERO);
      return "The reload command did not finish within " + timeoutSeconds + " s.";
    }
    return process.exitCode() == 0
        ? null
        : "The reload command exited with " + process.exitCode() + ".";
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
