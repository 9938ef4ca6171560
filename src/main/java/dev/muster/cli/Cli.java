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
import dev.muster.cli.change.UndoCommand;
import dev.muster.cli.cluster.BackupCommands;
import dev.muster.cli.cluster.ClusterCommand;
import dev.muster.cli.cluster.DoctorCommand;
import dev.muster.cli.cluster.RestoreCommands;
import dev.muster.cli.cluster.ServerCommand;
import dev.muster.cli.cluster.SetupCommand;
import dev.muster.cli.completion.Completion;
import dev.muster.cli.config.ApplyCommand;
import dev.muster.cli.config.ConfigCommands;
import dev.muster.cli.config.DiffCommand;
import dev.muster.cli.config.ExportCommand;
import dev.muster.cli.config.ImportCommand;
import dev.muster.cli.config.NamespaceCommands;
import dev.muster.cli.config.PromoteCommand;
import dev.muster.cli.config.SearchCommand;
import dev.muster.cli.config.ValidateCommand;
import dev.muster.cli.context.ContextCommands;
import dev.muster.cli.discovery.DeregisterCommand;
import dev.muster.cli.discovery.DrainCommand;
import dev.muster.cli.discovery.MaintenanceCommands;
import dev.muster.cli.discovery.RegisterCommand;
import dev.muster.cli.discovery.ServicesCommand;
import dev.muster.cli.discovery.WeightsCommand;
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
  private final Subcommands subcommands = new Subcommands();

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
    subcommands.add("server", () -> new ServerCommand(server));
    subcommands.add("setup", () -> new SetupCommand(terminal));
    subcommands.add("context", () -> new ContextCommands(connection, terminal));
    subcommands.add("namespace", () -> new NamespaceCommands(connection, terminal));
    subcommands.add("config", () -> new ConfigCommands(connection, terminal));
    subcommands.add("app", () -> new AppCommands(connection, terminal));
    subcommands.add("restarts", () -> new RestartCommands(connection, terminal));
    subcommands.add("validate", () -> new ValidateCommand(terminal));
    subcommands.add("apply", () -> new ApplyCommand(connection, terminal));
    subcommands.add("export", () -> new ExportCommand(connection, terminal));
    subcommands.add("import", () -> new ImportCommand(connection, terminal));
    subcommands.add("search", () -> new SearchCommand(connection, terminal));
    subcommands.add("changes", () -> new ChangesCommand(connection, terminal));
    subcommands.add("undo", () -> new UndoCommand(connection, terminal));
    subcommands.add("rollback", () -> new RollbackCommand(connection, terminal));
    subcommands.add("source", () -> new SourceCommands(connection, terminal));
    subcommands.add("diff", () -> new DiffCommand(connection, terminal));
    subcommands.add("promote", () -> new PromoteCommand(connection, terminal));
    subcommands.add("request", () -> new RequestCommands(connection, terminal));
    subcommands.add("rollout", () -> new RolloutCommands(connection, terminal));
    subcommands.add("sync", () -> new SyncCommand(connection, terminal));
    subcommands.add("run", () -> new RunCommand(connection, terminal));
    subcommands.add("services", () -> new ServicesCommand(connection, terminal));
    subcommands.add("weights", () -> new WeightsCommand(connection, terminal));
    subcommands.add("drain", () -> new DrainCommand(connection, terminal));
    subcommands.add("register", () -> new RegisterCommand(connection, terminal));
    subcommands.add("deregister", () -> new DeregisterCommand(connection, terminal));
    subcommands.add("maintenance", () -> new MaintenanceCommands(connection, terminal));
    subcommands.add("lock", () -> new LockCommand(connection, terminal));
    subcommands.add("token", () -> new TokenCommands(connection, terminal));
    subcommands.add("user", () -> new UserCommands(connection, terminal));
    subcommands.add("role", () -> new RoleCommands(connection, terminal));
    subcommands.add("audit", () -> new AuditCommand(connection, terminal));
    subcommands.add("cluster", () -> new ClusterCommand(connection, terminal));
    subcommands.add("backup", () -> new BackupCommands(connection, terminal));
    subcommands.add("restore", () -> new RestoreCommands(connection, terminal));
    subcommands.add("migrate", () -> new MigrateCommands(connection, terminal));
    subcommands.add("bridge", () -> new BridgeCommands(connection, terminal));
    subcommands.add("compare", () -> new CompareCommands(connection, terminal));
    subcommands.add("zookeeper", () -> new ZooKeeperCommands(terminal));
    subcommands.add("doctor", () -> new DoctorCommand(connection, terminal));
  }

  private CommandLine configure(List<String> arguments) {
    var scope = new CommandScope(connection, terminal);
    subcommands.register(commands, arguments);
    commands
        .setExpandAtFiles(false)
        .setAllowSubcommandsAsOptionParameters(true)
        .setUsageHelpWidth(100)
        .setOut(new PrintWriter(out, true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(err, true, StandardCharsets.UTF_8))
        .setExecutionStrategy(scope)
        .setExecutionExceptionHandler((failure, command, parsed) -> {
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
        "validate",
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
    for (String name : commandNames) {
      CommandLine command = commands;
      for (String word : name.split(" ", -1)) {
        command = command == null ? null : command.getSubcommands().get(word);
      }
      if (command != null) {
        CommandSpec spec = command.getCommandSpec();
        for (OptionSpec option : CommandSpec.forAnnotatedObject(mixin).options()) {
          spec.remove(spec.findOption(option.longestName()));
        }
      }
    }
  }

  /** Runs a command line and returns its exit code. */
  public static int run(Runnable server, String... arguments) {
    // Picocli would search the class path for Groovy, and load JDBC, for each command.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty("picocli.converters.excludes", "java.sql.*");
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
