package dev.muster.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "user", description = "Manage the users who sign in with a password.")
public record UserCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "List users.")
  void list() throws IOException {
    JsonNode all = connection.open().list("users", () -> new ApiRequest("GET", "access", "users"));
    terminal.result(all, Terminal.table(all, "name", "roles", "disabled", "lastSignIn"));
  }

  @Command(description = "Create a user and print a generated password.")
  void create(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--role", required = true, split = ",", paramLabel = "ROLE")
          List<String> roles)
      throws IOException {
    JsonNode created =
        connection
            .open()
            .json(user("PUT", name).header("If-None-Match", "*").json(Map.of("roles", roles)));
    terminal.result(created, created.path("password").asText());
  }

  @Command(description = "Change a user. Settings that you do not name stay.")
  void update(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--role",
              split = ",",
              paramLabel = "ROLE",
              description = "Replace the roles.")
          @Nullable List<String> roles,
      @Option(names = "--disabled", arity = "1", paramLabel = "true|false")
          @Nullable Boolean disabled,
      @Option(names = "--reset-password", description = "Generate a password and print it.")
          boolean resetPassword)
      throws IOException {
    ApiClient api = connection.open();
    JsonNode current = api.json(user("GET", name).linearizable());
    Map<String, Object> body =
        Map.of(
            "roles", roles == null ? current.path("roles") : roles,
            "disabled", disabled == null ? current.path("disabled") : disabled,
            "drawPassword", resetPassword);
    JsonNode updated =
        api.json(user("PUT", name).ifMatch(current.path("revision").asLong()).json(body));
    terminal.result(updated, updated.path("password").asText("Updated user " + name + "."));
  }

  @Command(description = "Delete a user and end their sessions.")
  void delete(@Parameters(paramLabel = "NAME") String name) throws IOException {
    terminal.result(connection.open().json(user("DELETE", name)), "Deleted user " + name + ".");
  }

  private static ApiRequest user(String method, String name) {
    return new ApiRequest(method, "access", "users", name);
  }
}
