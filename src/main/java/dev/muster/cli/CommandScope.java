package dev.muster.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/**
 * Runs a command. If it changes something or finds nothing, a last line on standard error names the
 * namespace and the context that it has used.
 */
record CommandScope(ConnectionOptions connection, Terminal terminal) implements IExecutionStrategy {
  /** A supervisor restarts these commands, and they must return to the same cluster. */
  private static final Set<String> DAEMONS = Set.of("run", "sync");

  @Override
  public int execute(ParseResult parsed) {
    String command = parsed.hasSubcommand() ? parsed.subcommand().commandSpec().name() : "";
    connection.followsCurrentContext = terminal.isPresent() && !DAEMONS.contains(command);
    int code = new RunLast().execute(parsed);
    // A wrapper's output belongs to its program, and a pipeline may parse both streams as JSON.
    boolean isQuiet =
        DAEMONS.contains(command)
            || command.equals("lock")
            || (terminal.json && !terminal.isPresent());
    if (!isQuiet && (connection.trail().hasWrite() || terminal.hasFoundNothing())) {
      note(connection.trail().namespace());
    }
    return code;
  }

  /** Prints a command's error, and where it has occurred. In JSON, those are two more fields. */
  void fail(ParseResult command, CliException error) {
    Optional<String> namespace =
        connection
            .trail()
            .namespace()
            .filter(name -> connection.trail().hasWrite() || error.hasStatus(404));
    if (terminal.json && error.problem() instanceof ObjectNode problem) {
      namespace.ifPresent(name -> problem.putIfAbsent("namespace", problem.textNode(name)));
      connection.usedContext().ifPresent(name -> problem.put("context", name));
    }
    terminal.error(error);
    if (terminal.json) {
      return;
    }
    NameSuggestion.show(connection, terminal, command, error);
    if (error.hasCode("token-needed")) {
      connection.usedContext().ifPresent(this::explainMissingToken);
    }
    note(namespace);
  }

  private void explainMissingToken(String context) {
    terminal.note(
        "A context ignores MUSTER_TOKEN. Give it a token with 'muster context set %s --token-file FILE'."
            .formatted(context));
  }

  private void note(Optional<String> namespace) {
    String place =
        Stream.of(
                namespace.map(name -> "namespace '" + name + "'"),
                connection.usedContext().map(name -> "context '" + name + "'"))
            .flatMap(Optional::stream)
            .collect(Collectors.joining(" in "));
    if (!place.isEmpty()) {
      terminal.note("Used " + place + ".");
    }
  }
}
