package dev.muster.cli.sync;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.process.SignalHandlers;
import dev.muster.cli.reader.ReaderOptions;
import dev.muster.client.Muster;
import dev.muster.client.internal.agent.Agent;
import dev.muster.config.harm.SyncedFolder;
import dev.muster.format.edit.EnvText;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
    description = "Keep configuration or instances in files, and run a command when they change.",
    showEndOfOptionsDelimiterInUsageHelp = true)
public final class SyncCommand implements Callable<Integer> {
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
      description =
          "Write this application's effective configuration, or give it to the templates.")
  @Nullable String app;

  @Option(
      names = "--template",
      paramLabel = "NAME.qute",
      description = "Write the file NAME from this Qute template. Can be repeated.")
  List<Path> templates = new ArrayList<>();

  @Option(
      names = "--check",
      paramLabel = "COMMAND",
      description = "Must accept a template's new file, which replaces {}, as in 'nginx -t -c {}'.")
  @Nullable String check;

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
      description = "File permissions. Default: those of the existing file, or 640.")
  @Nullable String mode;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The time limit of the command and of the check. Default: 60.")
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
  private final Set<String> unsetVariables = new HashSet<>();

  public SyncCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireMatchingOptions();
    Duration timeout = Duration.ofSeconds(timeoutSeconds);
    FileCheck fileCheck = check == null ? null : new FileCheck(check, timeout);
    var files =
        new SyncDirectory(
            directory,
            owner(),
            permissions(Objects.requireNonNullElse(mode, "640")),
            mode != null,
            terminal::note);
    var reload = new ReloadCommand(new UserCommand(command, timeout), files, terminal);
    var installer =
        new FileInstaller(files, fileCheck, command.isEmpty() ? null : reload, terminal);
    if (templates.isEmpty() && app == null) {
      reader.labels.add(SyncedFolder.label(folder()));
    }
    var client = Muster.builder().clientName(clientName);
    try (Agent agent = connection.openAgent(client, reader.labels, terminal::note);
        SyncSource source = source(agent, files);
        var signals = new SignalHandlers()) {
      var reports = new DeliveryReports(agent, false);
      var loop = new SyncLoop(agent, source, installer, reports, lock, terminal::note);
      if (once) {
        return loop.update() ? 0 : ExitCodes.CHECK_FAILED;
      }
      signals.add("HUP", () -> readTemplatesAgain(source));
      loop.follow(false);
      return 0;
    }
  }

  /** Describes what the files are made from, which differs between commands in one directory. */
  private String owner() {
    if (!templates.isEmpty()) {
      return "templates " + templates.stream().map(Path::getFileName).sorted().toList();
    }
    return app != null
        ? "app %s %s %s".formatted(app, form, file)
        : "folder %s %s".formatted(connection.namespace(), folder());
  }

  private String folder() {
    return prefix == null || prefix.isEmpty() ? "" : prefix.replaceFirst("/?$", "/");
  }

  private void readTemplatesAgain(SyncSource source) {
    try {
      if (source instanceof TemplateSource rendering) {
        rendering.replaceTemplates(new Templates(templates));
        terminal.note("Read the templates again.");
      }
    } catch (CliException | IOException e) {
      terminal.note("Keeping the previous templates: " + CliException.of(e).getMessage());
    }
  }

  private void requireMatchingOptions() {
    if (!reader.envPrefix.isEmpty() && !"env".equals(form)) {
      throw new CliException("--env-prefix requires --as env.");
    }
    if (app == null
        && (reader.profile != null || form != null || file != null || keepsReferences)) {
      throw new CliException("--profile, --as, --file and --keep-references require --app.");
    }
    if (app != null && prefix != null) {
      throw new CliException("Use either --app or --prefix.");
    }
    if (templates.isEmpty()) {
      if (check != null) {
        throw new CliException("--check requires --template.");
      }
    } else if (prefix != null || form != null || file != null) {
      throw new CliException("--template cannot be combined with --prefix, --as or --file.");
    } else if (command.isEmpty() && !once) {
      // Drains would be confirmed although the program has not read the file.
      throw new CliException(
          "--template requires a reload command after --, or --once. If the program watches its"
              + " files, use the command 'true'.");
    }
  }

  private SyncSource source(Agent agent, SyncDirectory files) throws IOException {
    AppValues values = app == null ? null : appValues(agent, app);
    if (!templates.isEmpty()) {
      // Hosts with one name would confirm drains for each other.
      String subscriber = clientName + "-" + UUID.randomUUID().toString().substring(0, 8);
      return new TemplateSource(
          new Templates(templates),
          new InstanceLists(agent, once ? null : subscriber, InstanceLists.Pace.DEFAULT),
          values,
          files,
          terminal::warn);
    }
    if (values == null) {
      return new FolderSource(agent.folder(folder()), folder());
    }
    PropertyForm as = EffectiveSource.form(Objects.requireNonNullElse(form, "properties"));
    return new EffectiveSource(
        values, as, reader.validEnvPrefix(), Objects.requireNonNullElse(file, as.fileName()));
  }

  private AppValues appValues(Agent agent, String name) {
    return new AppValues(
        agent, name, reader, List.of(), keepsReferences ? null : this::environment);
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
}
