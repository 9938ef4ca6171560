package dev.muster.cli.app;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.RestartText;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AttributionOptions;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "restarts",
    description = "Show, pause and continue the restarts that Muster does for changes.")
public record RestartCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(
      description =
          "Show how many processes are updated and available, and what holds the next restart. Exits with 3 if restarts are paused or have stopped.")
  int status(@Parameters(paramLabel = "APP", arity = "0..1") @Nullable String app)
      throws IOException {
    ApiClient api = connection.open();
    ObjectNode restarts = api.json(connection.request("GET", "restarts")).deepCopy();
    ArrayNode rows = restarts.withArrayProperty("applications");
    if (app != null) {
      api.json(connection.itemRequest("GET", "applications", app)); // Fails for a misspelt name.
      rows.removeIf(row -> !row.path("name").asText().equals(app));
    }
    String none = rows.isEmpty() ? "No process has opted in to restarts.\n" : "";
    terminal.result(restarts, (none + RestartText.of(connection.namespace(), restarts)).strip());
    if (app == null && restarts.path("filtered").asBoolean()) {
      terminal.note(Terminal.FILTERED);
    }
    List<String> states = rows.findValuesAsText("state");
    return restarts.has("paused") || states.contains("stopped") ? ExitCodes.CHECK_FAILED : 0;
  }

  @Command(description = "Pause all restarts of the namespace, including those for a rollback.")
  void pause(@Mixin AttributionOptions attribution) throws IOException {
    send(
        attribution.applyTo(connection.request("POST", "restarts", "pause")),
        "Paused the namespace's restarts.",
        "The namespace's restarts were already paused.");
  }

  @Command(
      name = "continue",
      description =
          "End the namespace's pause. With APP, take that application as it is and confirm its changes instead.")
  void resume(
      @Parameters(paramLabel = "APP", arity = "0..1") @Nullable String app,
      @Mixin AttributionOptions attribution)
      throws IOException {
    if (app == null) {
      send(
          attribution.applyTo(connection.request("POST", "restarts", "continue")),
          "Ended the pause of the namespace's restarts.",
          "The namespace's restarts were not paused. To continue an application's, add its name.");
      return;
    }
    JsonNode result =
        send(
            attribution.applyTo(
                connection.itemRequest("POST", "restarts", app).appendPath("continue")),
            "Continued the restarts of " + app + ".",
            "Nothing has changed for " + app + ".");
    if (result.path("paused").asBoolean()) {
      terminal.warn(
          "The namespace's restarts are still paused. "
              + RestartText.endPause(connection.namespace()));
    }
  }

  private JsonNode send(ApiRequest request, String changed, String unchanged) throws IOException {
    JsonNode result = connection.open().json(request);
    String text = result.path("changed").asBoolean() ? changed : unchanged;
    terminal.result(result, (text + " " + result.path("why").asText()).strip());
    return result;
  }
}
