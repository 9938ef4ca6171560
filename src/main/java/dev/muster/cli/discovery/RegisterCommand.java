package dev.muster.cli.discovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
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
  private static final List<String> KEPT_FIELDS =
      List.of("ports", "weight", "zone", "region", "version", "tags", "metadata", "checks");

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

  @Option(names = "--replace", description = "Remove the fields and checks that are not named.")
  boolean replaces;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public RegisterCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();
    ObjectNode body =
        !replaces && api.jsonIfExists(request("GET")) instanceof ObjectNode current
            ? current.retain(KEPT_FIELDS)
            : ApiClient.JSON.createObjectNode();
    setFields(body);
    var response = api.send(request("PUT").json(body));
    terminal.result(
        ApiClient.json(response),
        "%s instance %s of %s. %s"
            .formatted(
                response.statusCode() == 201 ? "Registered" : "Updated",
                instance,
                service,
                body.path("checks").isEmpty()
                    ? "It has no check, so it counts as healthy until you deregister it."
                    : "It gets traffic while its checks pass."));
    return 0;
  }

  private ApiRequest request(String method) {
    return connection.request(method, "services", service, "instances", instance);
  }

  /** Sets what the options name. Tags replace all tags, and metadata only the same keys. */
  private void setFields(ObjectNode body) {
    body.setAll(
        body.objectNode()
            .put("ephemeral", false)
            .put("address", address)
            .put("port", port)
            .put("zone", zone)
            .put("version", version)
            .put("weight", weight)
            .removeNulls());
    if (!tags.isEmpty()) {
      tags.forEach(body.putArray("tags")::add);
    }
    metadata.forEach(body.withObjectProperty("metadata")::put);
    if (checksTcp) {
      check(body, "tcp");
    }
    if (checkedPath != null) {
      check(body, "http").put("path", checkedPath);
    }
  }

  /** Returns the instance's first check of a type, which is added if there is none. */
  private static ObjectNode check(ObjectNode body, String type) {
    ArrayNode checks = body.withArrayProperty("checks");
    return checks
        .valueStream()
        .filter(check -> check.path("type").asText().equals(type))
        .map(ObjectNode.class::cast)
        .findFirst()
        .orElseGet(() -> checks.addObject().put("id", type).put("type", type));
  }
}
