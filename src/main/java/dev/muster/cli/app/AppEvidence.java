package dev.muster.cli.app;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.ProcessText;
import dev.muster.cli.output.Terminal;
import java.io.IOException;

/** Adds to an application's status how its requests fare, and what the latest verdict rests on. */
record AppEvidence(ConnectionOptions connection, Terminal terminal, String app) {
  /** How many of the newest changes are searched for a verdict. */
  private static final int CHANGES_MAX = 100;

  /**
   * Adds {@code traffic} and {@code verdict} to the status, if there are any, and returns their
   * text.
   */
  String addTo(ObjectNode status) throws IOException {
    StringBuilder text = new StringBuilder();
    JsonNode traffic = read(connection.itemRequest("GET", "traffic", app)).path("processes");
    if (!traffic.isEmpty()) {
      status.set("traffic", traffic);
      text.append("\n\n").append(table(traffic)).append(sources(traffic));
    }
    ApiRequest timeline =
        connection.request("GET", "changes").param("app", app).param("limit", CHANGES_MAX);
    for (JsonNode change : read(timeline).path("changes")) {
      if (change.has("why") || change.path("bake").has("why")) {
        status.set("verdict", change);
        return text + "\n\n" + verdict(change);
      }
    }
    return text.toString();
  }

  /** No failure here may change the status's exit code. */
  private JsonNode read(ApiRequest request) throws IOException {
    try {
      return connection.open().json(request);
    } catch (CliException failure) {
      terminal.warn("Some evidence is missing: " + failure.getMessage());
      return MissingNode.getInstance();
    }
  }

  private static String table(JsonNode processes) {
    ArrayNode rows = ApiClient.JSON.createArrayNode();
    for (JsonNode process : processes) {
      ObjectNode row = process.path("figures").deepCopy();
      row.put("process", ProcessText.name(process));
      row.put("period", process.path("seconds").asLong() + " s");
      rows.add(
          row.put("p90", row.has("p90Millis") ? row.path("p90Millis").asLong() + " ms" : null));
    }
    return Terminal.table(
        rows, "process", "period", "requests", "serverErrors", "clientErrors", "p90");
  }

  /** Returns a table of the loggers and clients that have failed, or nothing. */
  private static String sources(JsonNode processes) {
    ArrayNode rows = ApiClient.JSON.createArrayNode();
    for (JsonNode process : processes) {
      for (JsonNode source : process.path("sources")) {
        String unit = source.has("calls") ? " of " + source.path("calls") + " calls" : " logged";
        rows.addObject()
            .put("process", ProcessText.name(process))
            .put("source", source.path("name").asText())
            .put("errors", source.path("failures") + unit);
      }
    }
    return rows.isEmpty() ? "" : "\n\n" + Terminal.table(rows, "process", "source", "errors");
  }

  private static String verdict(JsonNode change) {
    String outcome =
        "Latest verdict: revision %s, %s. %s"
            .formatted(
                change.path("revision"),
                change.path("outcome").asText(),
                change.path("why").asText())
            .strip();
    JsonNode bake = change.path("bake");
    return bake.isObject()
        ? "%s\nBake time: %s. %s"
            .formatted(outcome, bake.path("state").asText(), bake.path("why").asText())
            .strip()
        : outcome;
  }
}
