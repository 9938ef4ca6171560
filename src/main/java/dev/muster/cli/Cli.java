package dev.muster.cli;

import dev.muster.file.Platform;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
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
  /** The exit code of a command that ran but found a harm, a difference, a timeout or a fault. */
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

  private final PrintStream out;
  private final PrintStream err;
  private final CommandLine commands;
  private final List<Object> subcommands;

  /** Creates the commands. {@code server} runs a node until it stops. */
  Cli(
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
            new NamespaceCommands(connection, terminal),
            new ConfigCommands(connection, terminal),
            new AppCommands(connection, terminal),
            new RestartCommands(connection, terminal),
            new ApplyCommand(connection, terminal),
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
            new LockCommand(connection, terminal),
            new TokenCommands(connection, terminal),
            new UserCommands(connection, terminal),
            new RoleCommands(connection, terminal),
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
            || Stream.of("-h", "--help", "completion").anyMatch(arguments::contains);
    return listsCommands ? subcommands : named;
  }

  private void configure(List<String> arguments) {
    subcommandsFor(arguments).forEach(commands::addSubcommand);
    commands
        .setExpandAtFiles(false)
        .setAllowSubcommandsAsOptionParameters(true)
        .setUsageHelpWidth(100)
        .setOut(new PrintWriter(out, true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(err, true, StandardCharsets.UTF_8))
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> {
              CliException error = describe(failure);
              if (error.problem().has("transfer")) {
                PlanText.print(terminal, error.problem().path("transfer"));
              }
              terminal.error(error);
              NameSuggestion.show(connection, terminal, command.getParseResult(), error);
              return error.hasCode("harmful-change")
                  ? EXIT_CHECK_FAILED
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

  int execute(String... arguments) {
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
