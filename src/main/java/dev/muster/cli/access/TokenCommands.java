package dev.muster.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.file.StagedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "token", description = "Create, list and revoke API tokens.")
public record TokenCommands(ConnectionOptions connection, Terminal terminal) {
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
          @Nullable Integer days,
      @Option(
              names = "--save",
              paramLabel = "FILE",
              description =
                  "Write it to a private file instead. A failure leaves the file as it is.")
          @Nullable Path file)
      throws IOException {
    Map<String, Object> body = new HashMap<>(Map.of("name", name, "roles", roles));
    if (days != null) {
      body.put("expiresInSeconds", Duration.ofDays(days).toSeconds());
    }
    ApiRequest request = new ApiRequest("POST", "access", "tokens").json(body);
    if (file == null) {
      JsonNode created = connection.open().json(request);
      terminal.result(created, created.path("token").asText());
    } else {
      terminal.result(createInto(file, request), "Saved token " + name + " in " + file + ".");
    }
  }

  /**
   * Returns the response without the token. The file is staged before the request, because a token
   * that cannot be written is lost.
   */
  private JsonNode createInto(Path file, ApiRequest request) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException(file + " is not a regular file.");
    }
    try (var staged = new StagedFile(file)) {
      var created = (ObjectNode) connection.open().json(request);
      String line = created.required("token").asText() + "\n";
      try {
        staged.write(line.getBytes(StandardCharsets.UTF_8));
        staged.replace();
      } catch (IOException failure) {
        throw new CliException(
            "The token was created, but saving it failed. Revoke it, and create it again. "
                + CliException.of(failure).getMessage());
      }
      return created.without("token");
    }
  }

  @Command(description = "Revoke a token.")
  void revoke(@Parameters(paramLabel = "NAME") String name) throws IOException {
    terminal.result(
        connection.open().json(new ApiRequest("DELETE", "access", "tokens", name)),
        "Revoked token " + name + ".");
  }
}
