package dev.muster.cli.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "maintenance", description = "Take hosts out of traffic, in all namespaces.")
public record MaintenanceCommands(ConnectionOptions connection, Terminal terminal) {
  private static final String HOST = "The address or name that the instances have registered.";

  @Command(description = "List the hosts in maintenance.")
  void list() throws IOException {
    var all = connection.open().listVisible("hosts", () -> new ApiRequest("GET", "hosts"));
    terminal.list(all, "address", "since", "reason");
  }

  @Command(
      description =
          "Take a host's current and future instances out of traffic. Exits with 3 if it has none.")
  int begin(
      @Parameters(paramLabel = "HOST", description = HOST) String host,
      @Option(
              names = "--reason",
              paramLabel = "TEXT",
              defaultValue = "Maintenance",
              description = "What its instances show as the reason.")
          String reason,
      @Option(names = "--dry-run", description = "Only show what it would take out of traffic.")
          boolean dryRun,
      @Option(names = "--force", description = "Accept a host that has no instance yet.")
          boolean force)
      throws IOException {
    ApiClient api = connection.open();
    JsonNode preview = api.json(request("GET", host).appendPath("preview"));
    if (preview.path("instances").asInt() == 0 && !force) {
      terminal.result(preview, "");
      terminal.note(
          "No instance is registered at %s, so nothing was changed. A host name and its IP address are different hosts. To hold back the instances that register later, add --force."
              .formatted(host));
      return ExitCodes.CHECK_FAILED;
    }
    if (dryRun) {
      print(preview, "would be in maintenance");
    } else {
      print(api.json(request("PUT", host).json(Map.of("reason", reason))), "is in maintenance");
    }
    return 0;
  }

  @Command(description = "End a host's maintenance.")
  void end(@Parameters(paramLabel = "HOST", description = HOST) String host) throws IOException {
    print(connection.open().json(request("DELETE", host)), "has left maintenance");
  }

  private void print(JsonNode result, String state) {
    int count = result.path("instances").asInt();
    terminal.result(
        result,
        "%s %s, with %d %s."
            .formatted(
                result.path("address").asText(),
                state,
                count,
                count == 1 ? "instance" : "instances"));
  }

  private static ApiRequest request(String method, String host) {
    return new ApiRequest(method, "hosts", host, "maintenance");
  }
}
