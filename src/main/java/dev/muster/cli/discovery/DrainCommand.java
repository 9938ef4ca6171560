package dev.muster.cli.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.ProcessText;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "drain",
    description = "Take an instance out of traffic and wait until its clients have confirmed that.")
public final class DrainCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "SERVICE")
  String service = "";

  @Parameters(index = "1", paramLabel = "INSTANCE")
  String instance = "";

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Exit with 3 after this long. Default: 90.")
  int waitSeconds = 90;

  @Option(names = "--cancel", description = "Return the instance to traffic.")
  boolean cancel;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public DrainCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();
    if (cancel) {
      JsonNode cancelled = api.json(request("DELETE"));
      terminal.result(cancelled, describeCancelled(api));
      return 0;
    }
    Instant deadline = Instant.now().plusSeconds(waitSeconds);
    long remaining = waitSeconds;
    JsonNode status;
    do {
      status = api.json(request("PUT").waiting(remaining));
      if (status.path("drained").asBoolean()) {
        terminal.result(status, instance + " is drained.");
        return 0;
      }
      remaining = Duration.between(Instant.now(), deadline).toSeconds();
    } while (remaining > 0 && status.path("draining").asBoolean());
    terminal.result(
        status,
        status.path("draining").asBoolean()
            ? "%s is still draining. Nodes that have not confirmed: %s. Clients:%n%s"
                .formatted(
                    instance,
                    status.path("silentNodes"),
                    ProcessText.table(
                        status.path("unconfirmed"), "address", "userAgent", "query", "node"))
            : "The drain was cancelled.");
    return ExitCodes.CHECK_FAILED;
  }

  /** Says whether the instance gets traffic again. The token may lack the right to read that. */
  private String describeCancelled(ApiClient api) {
    String cancelled = "The drain of " + instance + " is cancelled";
    ApiRequest read = connection.request("GET", "services", service, "instances", instance);
    try {
      JsonNode traffic = api.json(read.linearizable()).path("traffic");
      return switch (traffic.path("result").asText()) {
        case "out" -> cancelled + ", but it gets no traffic: " + traffic.path("reason").asText();
        case "warning" -> cancelled + ", but it has a warning.";
        default -> instance + " is back in traffic.";
      };
    } catch (CliException unreadable) {
      return cancelled + ".";
    }
  }

  private ApiRequest request(String method) {
    return connection.request(method, "services", service, "instances", instance, "drain");
  }
}
