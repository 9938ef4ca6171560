package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "token", description = "Create, list and revoke API tokens.")
record TokenCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "List tokens.")
  void list() throws IOException {
    JsonNode all =
        connection.open().list("tokens", () -> new ApiRequest("GET", "access", "tokens"));
    terminal.result(all, Terminal.table(all, "name", "roles", "expires", "lastUsed"));
  }

  @Command(description = "Create a token and print it. It cannot be shown again.")
  void create(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--role", required = true, split = ",", paramLabel = "ROLE")
          List<String> roles,
      @Option(
              names = "--days",
              paramLabel = "N",
              description = "Expire after this many days. Default: never.")
          @Nullable Integer days)
      throws IOException {
    Map<String, Object> body = new HashMap<>(Map.of("name", name, "roles", roles));
    if (days != null) {
      body.put("expiresInSeconds", Duration.ofDays(days).toSeconds());
    }
    JsonNode created =
        connection.open().json(new ApiRequest("POST", "access", "tokens").json(body));
    terminal.result(created, created.path("token").asText());
  }

  @Command(description = "Revoke a token.")
  void revoke(@Parameters(paramLabel = "NAME") String name) throws IOException {
    terminal.result(
        connection.open().json(new ApiRequest("DELETE", "access", "tokens", name)),
        "Revoked token " + name + ".");
  }
}
