package dev.muster.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.AutoComplete;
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
  /** The exit code of a command that ran but found a difference, a timeout or a fault. */
  static final int EXIT_CHECK_FAILED = 3;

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

  private final CommandLine commands;

  /** Creates the commands. {@code server} runs a node until it stops. */
  Cli(
      Map<String, String> environment,
      PrintStream out,
      PrintStream err,
      boolean interactive,
      Runnable server) {
    connection = new ConnectionOptions(environment);
    terminal = new Terminal(out, err, interactive);
    commands =
        new CommandLine(this)
            .addSubcommand(new ServerCommand(server))
            .addSubcommand(new NamespaceCommands(connection, terminal))
            .addSubcommand(new ConfigCommands(connection, terminal))
            .addSubcommand(new ApplyCommand(connection, terminal))
            .addSubcommand(new PromoteCommand(connection, terminal))
            .addSubcommand(new RequestCommands(connection, terminal))
            .addSubcommand(new RolloutCommands(connection, terminal))
            .addSubcommand(new SyncCommand(connection, terminal))
            .addSubcommand(new ServicesCommand(connection, terminal))
            .addSubcommand(new DrainCommand(connection, terminal))
            .addSubcommand(new LockCommand(connection, terminal))
            .addSubcommand(new TokenCommands(connection, terminal))
            .addSubcommand(new UserCommands(connection, terminal))
            .addSubcommand(new RoleCommands(connection, terminal))
            .addSubcommand(new ClusterCommand(connection, terminal))
            .addSubcommand(new BackupCommands(connection, terminal))
            .addSubcommand(new RestoreCommands(connection, terminal))
            .addSubcommand(new CompareCommands(connection, terminal))
            .addSubcommand(new ZooKeeperCommands(terminal))
            .addSubcommand(new DoctorCommand(connection, terminal))
            .setExpandAtFiles(false)
            .setUsageHelpWidth(100)
            .setOut(new PrintWriter(out, true, StandardCharsets.UTF_8))
            .setErr(new PrintWriter(err, true, StandardCharsets.UTF_8))
            .setExecutionExceptionHandler(
                (failure, command, parsed) -> {
                  terminal.error(describe(failure));
                  return CommandLine.ExitCode.SOFTWARE;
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
        "completion",
        "backup verify",
        "restore cluster",
        "zookeeper",
        "zookeeper import",
        "zookeeper verify");
    removeOptions(terminal, "server", "completion");
  }

  /** Removes a mixin's inherited options from the commands that do not use them. */
  private void removeOptions(Object mixin, String... commandNames) {
    List<OptionSpec> options = CommandSpec.forAnnotatedObject(mixin).options();
    for (String name : commandNames) {
      CommandSpec command = commands.getCommandSpec();
      for (String word : name.split(" ", -1)) {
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
    // Java cannot detect whether standard error is a terminal, so bin/muster sets this property.
    return new Cli(System.getenv(), out, System.err, Boolean.getBoolean("cli.interactive"), server)
        .execute(arguments);
  }

  int execute(String... arguments) {
    int code = commands.execute(arguments);
    if (code == 0 && terminal.isClosed()) {
      terminal.note("Error: Cannot write to standard output.");
      return CommandLine.ExitCode.SOFTWARE;
    }
    return code;
  }

  @Command(description = "Print a completion script for bash and zsh.")
  void completion() {
    terminal.content(AutoComplete.bash("muster", commands).getBytes(StandardCharsets.UTF_8));
  }

  static CliException describe(Throwable failure) {
    if (failure instanceof CliException known) {
      return known;
    }
    if (failure instanceof UncheckedIOException && failure.getCause() != null) {
      return describe(failure.getCause());
    }
    String kind =
        failure instanceof NoSuchFileException
            ? "No such file or directory: "
            : failure instanceof AccessDeniedException ? "Permission denied: " : "";
    return new CliException(
        kind + Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
  }
}
