package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "services", description = "List services, or the instances of one.")
final class ServicesCommand implements Callable<Integer> {
  @Parameters(paramLabel = "SERVICE", arity = "0..1")
  @Nullable String service;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  ServicesCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();
    String name = service;
    if (name == null) {
      var all = api.listVisible("services", () -> connection.request("GET", "services"));
      terminal.list(all, "name", "instances", "serving", "passing", "drained");
    } else {
      JsonNode all =
          api.list("instances", () -> connection.request("GET", "services", name, "instances"));
      terminal.result(
          all,
          Terminal.table(
              withTrafficAsText(all),
              "id",
              "address",
              "port",
              "health",
              "zone",
              "version",
              "draining",
              "traffic"));
      if (all.isEmpty()) {
        terminal.note("No instance of '" + name + "' is registered.");
      }
    }
    return 0;
  }

  /**
   * Returns a copy of the instances in which each one's traffic is a text such as "out (drained)".
   */
  private static JsonNode withTrafficAsText(JsonNode instances) {
    JsonNode rows = instances.deepCopy();
    for (JsonNode row : rows) {
      JsonNode reason = row.at("/traffic/reason");
      ((ObjectNode) row)
          .put(
              "traffic",
              row.at("/traffic/result").asText("-")
                  + (reason.isTextual() ? " (" + reason.asText() + ")" : ""));
    }
    return rows;
  }
}
