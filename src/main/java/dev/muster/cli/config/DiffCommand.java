package dev.muster.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "diff",
    description = "Compare the items of two namespaces. Exits with 3 if they differ.")
public final class DiffCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "NAMESPACE", description = "Has the values on the left.")
  String first = "";

  @Parameters(index = "1", paramLabel = "NAMESPACE", description = "Has the values on the right.")
  String second = "";

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public DiffCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    var diff = new NamespaceDiff(connection.open(), first, second);
    int exitCode = diff.print(terminal, diff.differences(), this::heading);
    if (exitCode == 0 && !terminal.json) {
      terminal.note("The namespaces have the same items. The content of secrets is not compared.");
    }
    return exitCode;
  }

  private String heading(JsonNode item) {
    String kind =
        switch (item.path("action").asText()) {
          case "delete" -> "only in " + first;
          case "create" -> "only in " + second;
          default -> "differs";
        };
    return kind + ": " + item.path("name").asText() + (item.has("secret") ? " (secret)" : "");
  }
}
