package dev.muster.cli.discovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "register",
    description = "Register an instance that needs no heartbeats, and stays until 'deregister'.")
public final class RegisterCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "SERVICE")
  String service = "";

  @Parameters(index = "1", paramLabel = "INSTANCE", description = "An ID, unique in the service.")
  String instance = "";

  @Option(names = "--address", required = true, description = "An IP address or a host name.")
  String address = "";

  @Option(names = "--port", required = true, description = "The port that clients call.")
  int port;

  @Option(names = "--tag", paramLabel = "TAG", description = "A tag. Can be repeated.")
  List<String> tags = new ArrayList<>();

  @Option(names = "--meta", paramLabel = "KEY=VALUE", description = "Metadata. Can be repeated.")
  Map<String, String> metadata = new LinkedHashMap<>();

  @Option(names = "--zone", description = "The rack, data center or availability zone.")
  @Nullable String zone;

  @Option(names = "--version", description = "The version of the instance's software.")
  @Nullable String version;

  @Option(names = "--weight", description = "The relative share of traffic. Default: 1.")
  @Nullable Integer weight;

  @Option(names = "--check-tcp", description = "Give it traffic only while its port is open.")
  boolean checksTcp;

  @Option(
      names = "--check-http",
      paramLabel = "PATH",
      description = "Give it traffic only while this path returns 2xx.")
  @Nullable String checkedPath;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public RegisterCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    var request = connection.request("PUT", "services", service, "instances", instance);
    var response = connection.open().send(request.json(registration()));
    terminal.result(
        ApiClient.json(response),
        "%s instance %s of %s. %s"
            .formatted(
                response.statusCode() == 201 ? "Registered" : "Updated",
                instance,
                service,
                checksTcp || checkedPath != null
                    ? "It gets traffic while its checks pass."
                    : "It has no check, so it counts as healthy until you deregister it."));
    return 0;
  }

  private ObjectNode registration() {
    ObjectNode body =
        ApiClient.JSON
            .createObjectNode()
            .put("ephemeral", false)
            .put("address", address)
            .put("port", port)
            .put("zone", zone)
            .put("version", version)
            .put("weight", weight)
            .removeNulls();
    tags.forEach(body.putArray("tags")::add);
    metadata.forEach(body.putObject("metadata")::put);
    ArrayNode checks = body.putArray("checks");
    if (checksTcp) {
      checks.addObject().put("id", "tcp").put("type", "tcp");
    }
    if (checkedPath != null) {
      checks.addObject().put("id", "http").put("type", "http").put("path", checkedPath);
    }
    return body;
  }
}
