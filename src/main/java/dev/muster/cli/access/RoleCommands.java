package dev.muster.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "role", description = "Manage roles and their grants.")
public record RoleCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "List roles.")
  void list() throws IOException {
    JsonNode all = connection.open().json(new ApiRequest("GET", "access", "roles")).path("roles");
    terminal.result(all, Terminal.table(all, "name", "builtIn", "holders", "description"));
  }

  @Command(description = "Show a role's grants.")
  void get(@Parameters(paramLabel = "NAME") String name) throws IOException {
    send(role("GET", name));
  }

  @Command(
      description = "Create or change a role. An option replaces its field, and the others stay.")
  void put(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--grant",
              paramLabel = "VERBS:ADDRESS",
              description = "For example read,publish:/namespaces/shop. Can be repeated.")
          @Nullable List<String> grants,
      @Option(
              names = "--add-grant",
              paramLabel = "VERBS:ADDRESS",
              description = "Add a grant, and keep the role's others. Can be repeated.")
          @Nullable List<String> addedGrants,
      @Option(
              names = "--holder",
              paramLabel = "PRINCIPAL",
              description = "An external identity, such as group:shop-devs. Can be repeated.")
          @Nullable List<String> holders,
      @Option(names = "--description", paramLabel = "TEXT") @Nullable String description,
      @Option(names = "--replace", description = "Remove the holders and description not named.")
          boolean replaces)
      throws IOException {
    ObjectNode body = ApiClient.JSON.createObjectNode();
    ApiRequest request = role("PUT", name);
    ApiClient api = connection.open();
    // Only --grant creates a role, so that a misspelt name does not get the added grant.
    JsonNode stored =
        grants == null ? api.json(role("GET", name)) : api.jsonIfExists(role("GET", name));
    if (stored instanceof ObjectNode current) {
      request.ifMatch(current.path("revision").asLong());
      body.setAll(
          replaces ? current.retain("grants") : current.retain("grants", "holders", "description"));
    }
    if (grants != null) {
      grants.stream().map(RoleCommands::grant).forEach(body.putArray("grants")::addPOJO);
    }
    if (addedGrants != null) {
      addedGrants.stream()
          .map(RoleCommands::grant)
          .forEach(body.withArrayProperty("grants")::addPOJO);
    }
    if (holders != null) {
      holders.forEach(body.putArray("holders")::add);
    }
    if (description != null) {
      body.put("description", description);
    }
    send(request.json(body));
  }

  @Command(description = "Delete a role that no token or user has.")
  void delete(@Parameters(paramLabel = "NAME") String name) throws IOException {
    terminal.result(connection.open().json(role("DELETE", name)), "Deleted role " + name + ".");
  }

  private static Map<String, Object> grant(String text) {
    String[] parts = text.split(":", 2);
    if (parts.length < 2) {
      throw new CliException(
          "'" + text + "' is not a grant such as read,publish:/namespaces/shop.");
    }
    return Map.of("verbs", List.of(parts[0].split(",", -1)), "on", parts[1]);
  }

  private static ApiRequest role(String method, String name) {
    return new ApiRequest(method, "access", "roles", name);
  }

  private void send(ApiRequest request) throws IOException {
    JsonNode role = connection.open().json(request);
    terminal.result(
        role,
        Terminal.details(role, "name", "description", "holders")
            + "\n"
            + Terminal.table(role.path("grants"), "verbs", "on"));
  }
}
