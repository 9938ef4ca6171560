package dev.muster.cli;

import dev.muster.cli.access.AuditCommand;
import dev.muster.cli.access.RoleCommands;
import dev.muster.cli.access.TokenCommands;
import dev.muster.cli.access.UserCommands;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.app.AppCommands;
import dev.muster.cli.app.RestartCommands;
import dev.muster.cli.change.ChangesCommand;
import dev.muster.cli.change.RequestCommands;
import dev.muster.cli.change.RollbackCommand;
import dev.muster.cli.change.RolloutCommands;
import dev.muster.cli.cluster.BackupCommands;
import dev.muster.cli.cluster.ClusterCommand;
import dev.muster.cli.cluster.DoctorCommand;
import dev.muster.cli.cluster.RestoreCommands;
import dev.muster.cli.cluster.ServerCommand;
import dev.muster.cli.cluster.SetupCommand;
import dev.muster.cli.completion.Completion;
import dev.muster.cli.config.ApplyCommand;
import dev.muster.cli.config.ConfigCommands;
import dev.muster.cli.config.ExportCommand;
import dev.muster.cli.config.ImportCommand;
import dev.muster.cli.config.NamespaceCommands;
import dev.muster.cli.config.PromoteCommand;
import dev.muster.cli.config.SearchCommand;
import dev.muster.cli.context.ContextCommands;
import dev.muster.cli.discovery.DeregisterCommand;
import dev.muster.cli.discovery.DrainCommand;
import dev.muster.cli.discovery.MaintenanceCommands;
import dev.muster.cli.discovery.RegisterCommand;
import dev.muster.cli.discovery.ServicesCommand;
import dev.muster.cli.lock.LockCommand;
import dev.muster.cli.migrate.BridgeCommands;
import dev.muster.cli.migrate.CompareCommands;
import dev.muster.cli.migrate.MigrateCommands;
import dev.muster.cli.migrate.ZooKeeperCommands;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.PlanText;
import dev.muster.cli.run.RunCommand;
import dev.muster.cli.source.SourceCommands;
import dev.muster.cli.sync.SyncCommand;
import dev.muster.file.Platform;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The root {@code muster} command, which registers and runs the subcommands. */
@Command(
    name = "muster",
    description = "Runs and manages Muster.",
    synopsisSubcommandLabel = "COMMAND")
public final class Cli {
  @Mixin final ConnectionOptions connection;
  @Mixin final Terminal terminal;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  boolean help;

  @Option(names = "--version", versionHelp = true, description = "Show the version.")
  boolean version;

  private final PrintStream out;
  private final PrintStream err;
  private final CommandLine commands;
  private final List<Object> subcommands;

  /** Creates the commands. {@code server} runs a node until it stops. */
  public Cli(
      Map<String, String> environment,
      PrintStream out,
      PrintStream err,
      Terminal.Attached attached,
      Runnable server) {
    connection = new ConnectionOptions(environment);
    terminal = new Terminal(out, err, attached);
    this.out = out;
    this.err = err;
    commands = new CommandLine(this);
    subcommands =
        List.of(
            new ServerCommand(server),
            new SetupCommand(terminal),
            new ContextCommands(connection, terminal),
            new NamespaceCommands(connection, terminal),
            new ConfigCommands(connection, terminal),
            new AppCommands(connection, terminal),
            new RestartCommands(connection, terminal),
            new ApplyCommand(connection, terminal),
            new ExportCommand(connection, terminal),
            new ImportCommand(connection, terminal),
            new SearchCommand(connection, terminal),
            new ChangesCommand(connection, terminal),
            new RollbackCommand(connection, terminal),
            new SourceCommands(connection, terminal),
            new PromoteCommand(connection, terminal),
            new RequestCommands(connection, terminal),
            new RolloutCommands(connection, terminal),
            new SyncCommand(connection, terminal),
            new RunCommand(connection, terminal),
            new ServicesCommand(connection, terminal),
            new DrainCommand(connection, terminal),
            new RegisterCommand(connection, terminal),
            new DeregisterCommand(connection, terminal),
            new MaintenanceCommands(connection, terminal),
            new LockCommand(connection, terminal),
            new TokenCommands(connection, terminal),
            new UserCommands(connection, terminal),
            new RoleCommands(connection, terminal),
            new AuditCommand(connection, terminal),
            new ClusterCommand(connection, terminal),
            new BackupCommands(connection, terminal),
            new RestoreCommands(connection, terminal),
            new MigrateCommands(connection, terminal),
            new BridgeCommands(connection, terminal),
            new CompareCommands(connection, terminal),
            new ZooKeeperCommands(terminal),
            new DoctorCommand(connection, terminal));
  }

  /**
   * Returns the commands that the arguments name, or all if they might be listed. Reading every
   * command's annotations would take most of a run's time.
   */
  private List<Object> subcommandsFor(List<String> arguments) {
    List<Object> named =
        subcommands.stream()
            .filter(each -> arguments.contains(each.getClass().getAnnotation(Command.class).name()))
            .toList();
    boolean listsCommands =
        (named.isEmpty() && !arguments.contains("--version"))
            || Stream.of("-h", "--help").anyMatch(arguments::contains);
    return listsCommands ? subcommands : named;
  }

  private CommandLine configure(List<String> arguments) {
    var scope = new CommandScope(connection, terminal);
    subcommandsFor(arguments).forEach(commands::addSubcommand);
    commands
        .setExpandAtFiles(false)
        .setAllowSubcommandsAsOptionParameters(true)
        .setUsageHelpWidth(100)
        .setOut(new PrintWriter(out, true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(err, true, StandardCharsets.UTF_8))
        .setExecutionStrategy(scope)
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> {
              CliException error = CliException.of(failure);
              if (error.problem().has("transfer")) {
                PlanText.print(terminal, error.problem().path("transfer"));
              }
              scope.fail(command.getParseResult(), error);
              return error.hasCode("harmful-change")
                  ? ExitCodes.CHECK_FAILED
                  : CommandLine.ExitCode.SOFTWARE;
            });
    commands
        .getCommandSpec()
        .version(
            "muster "
                + Objects.requireNonNullElse(
                    Cli.class.getPackage().getImplementationVersion(), "(unpackaged)"));
    removeOptions(
        connection,
        "server",
        "setup",
        "completion",
        "backup verify",
        "restore cluster",
        "zookeeper",
        "zookeeper import",
        "zookeeper verify",
        "migrate zookeeper");
    removeOptions(terminal, "server", "completion");
    return commands;
  }

  /** Removes a mixin's inherited options from the commands that do not use them. */
  private void removeOptions(Object mixin, String... commandNames) {
    List<OptionSpec> options = CommandSpec.forAnnotatedObject(mixin).options();
    for (String name : commandNames) {
      String[] words = name.split(" ", -1);
      if (!commands.getSubcommands().containsKey(words[0])) {
        continue;
      }
      CommandSpec command = commands.getCommandSpec();
      for (String word : words) {
        command = Objects.requireNonNull(command.subcommands().get(word)).getCommandSpec();
      }
      for (OptionSpec option : options) {
        command.remove(command.findOption(option.longestName()));
      }
    }
  }

  /** Runs a command line and returns its exit code. */
  public static int run(Runnable server, String... arguments) {
    PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    // Java cannot detect which streams go to a terminal, so bin/muster sets these properties.
    // A batch file cannot detect it either, so on Windows the console stands for both.
    boolean console = Platform.hasWindowsConsole();
    var attached =
        new Terminal.Attached(
            console || Boolean.getBoolean("cli.screen"),
            console || Boolean.getBoolean("cli.interactive"));
    return new Cli(System.getenv(), out, System.err, attached, server).execute(arguments);
  }

  public int execute(String... arguments) {
    if (arguments.length == 3 && arguments[0].equals(Completion.COMMAND)) {
      return Completion.run(arguments[1], arguments[2], this::configure, connection, terminal);
    }
    configure(List.of(arguments));
    int code = commands.execute(arguments);
    if (code == 0 && terminal.isClosed()) {
      terminal.note("Error: Cannot write to standard output.");
      return CommandLine.ExitCode.SOFTWARE;
    }
    return code;
  }

  @Command(description = "Print a completion script for bash and zsh.")
  void completion() {
    terminal.content(Completion.SCRIPT.getBytes(StandardCharsets.UTF_8));
  }
}
