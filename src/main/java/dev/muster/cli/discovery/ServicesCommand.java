package dev.muster.cli.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "services", description = "List services, or the instances or the history of one.")
public final class ServicesCommand implements Callable<Integer> {
  private static final int NAMED_INSTANCES_MAX = 3;

  @Parameters(index = "0", paramLabel = "SERVICE", arity = "0..1")
  @Nullable String service;

  @Parameters(
      index = "1",
      paramLabel = "INSTANCE",
      arity = "0..1",
      description = "Show only this instance's history.")
  @Nullable String instance;

  @Option(
      names = "--history",
      description = "Show when and why its instances arrived, left and went.")
  boolean history;

  @Option(
      names = "--dismiss",
      description = "End its outage, and stop expecting its crashed instances.")
  boolean dismiss;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public ServicesCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();
    String name = service;
    if (name == null && (history || dismiss)) {
      throw new CliException("--history and --dismiss need the name of a service.");
    } else if (name != null && dismiss) {
      terminal.result(
          api.json(connection.request("DELETE", "services", name, "outage")),
          "No crashed instance of " + name + " is expected any longer.");
    } else if (name != null && (history || instance != null)) {
      showHistory(
          api.json(
              connection.request("GET", "services", name, "history").param("instance", instance)));
    } else if (name == null) {
      var all =
          api.listVisibleAfter(
              connection.request("GET"), "services", () -> connection.request("GET", "services"));
      if (!terminal.json) {
        all.rows().forEach(row -> separateMaintenance((ObjectNode) row));
      }
      terminal.list(
          all,
          "name",
          "instances",
          "serving",
          "passing",
          "drained",
          "maintenance",
          "missing",
          "status");
    } else {
      JsonNode all =
          api.list("instances", () -> connection.request("GET", "services", name, "instances"));
      terminal.result(
          all,
          Terminal.table(
              withTrafficAsText(all),
              "id",
              "address",
              "port",
              "health",
              "zone",
              "version",
              "draining",
              "traffic"));
      if (all.isEmpty()) {
        terminal.note(
            "No instance of '" + name + "' is registered. --history shows those that have gone.");
      }
    }
    return 0;
  }

  /** Removes the instances in maintenance from a service's count of drained ones. */
  private static void separateMaintenance(ObjectNode service) {
    int drained = service.path("drained").asInt() - service.path("maintenance").asInt();
    service.put("drained", drained == 0 ? null : Integer.valueOf(drained));
  }

  private void showHistory(JsonNode found) {
    ArrayNode rows = ApiClient.JSON.createArrayNode();
    for (JsonNode event : found.path("events")) {
      rows.addObject()
          .put("time", time(event.path("atMillis")))
          .put("instances", instancesOf(event))
          .put("event", event.path("summary").asText() + repeats(event))
          .put("by", event.path("actor").asText("-"));
    }
    String size =
        "The service is %s: %d of %d expected instances are serving."
            .formatted(
                found.path("status").asText(),
                found.path("serving").asInt(),
                found.path("expected").asInt());
    terminal.result(
        found,
        size
            + (rows.isEmpty()
                ? " No event is recorded."
                : "\n" + Terminal.table(rows, "time", "instances", "event", "by")));
  }

  /** Names the instance that was asked for, or the first few. */
  private String instancesOf(JsonNode event) {
    List<String> ids = event.path("instances").propertyStream().map(Map.Entry::getKey).toList();
    if (instance != null) {
      return ids.contains(instance) ? instance : "perhaps " + instance;
    }
    boolean hasMore = ids.size() > NAMED_INSTANCES_MAX || !event.path("complete").asBoolean();
    return ids.isEmpty()
        ? "-"
        : String.join(",", ids.subList(0, Math.min(ids.size(), NAMED_INSTANCES_MAX)))
            + (hasMore ? ",..." : "");
  }

  private static String repeats(JsonNode event) {
    int count = event.path("count").asInt();
    return count == 1
        ? ""
        : " [%d times until %s]".formatted(count, time(event.path("untilMillis")));
  }

  private static String time(JsonNode millis) {
    return Instant.ofEpochMilli(millis.asLong()).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /**
   * Returns a copy of the instances in which each one's traffic is a text such as "out (drained)",
   * and its health says if no node can check it.
   */
  private static JsonNode withTrafficAsText(JsonNode instances) {
    JsonNode rows = instances.deepCopy();
    for (JsonNode row : rows) {
      if (row.has("unchecked")) {
        ((ObjectNode) row).put("health", row.path("health").asText() + " (unchecked)");
      }
      JsonNode reason = row.at("/traffic/reason");
      ((ObjectNode) row)
          .put(
              "traffic",
              row.at("/traffic/result").asText("-")
                  + (reason.isTextual() ? " (" + reason.asText() + ")" : ""));
    }
    return rows;
  }
}
