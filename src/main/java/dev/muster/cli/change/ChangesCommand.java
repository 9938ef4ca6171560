package dev.muster.cli.change;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.Points;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "changes",
    description = "List the changes, deployments, outages and operators' actions, newest first.")
public final class ChangesCommand implements Callable<Integer> {
  @Option(
      names = "--app",
      description = "Only this application, its shared items and the services that it watches.")
  @Nullable String app;

  @Option(names = "--since", paramLabel = "POINT", description = "Start after this. " + Points.HELP)
  @Nullable String since;

  @Option(names = "--until", paramLabel = "POINT", description = "End with this.")
  @Nullable String until;

  @Option(names = "--diff", description = "Show the diff of each item.")
  boolean diff;

  @Option(names = "--limit", defaultValue = "20", description = "Default: 20.")
  int limit;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public ChangesCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiRequest request =
        connection
            .request("GET", "timeline")
            .param("app", app)
            .param("since", Points.resolve(since))
            .param("until", Points.resolve(until))
            .param("diff", diff)
            .param("limit", limit);
    JsonNode page = connection.open().json(request);
    ArrayNode changes = ApiClient.JSON.createArrayNode();
    page.path("entries").forEach(entry -> changes.add(flatten(entry)));
    ArrayNode rows = ApiClient.JSON.createArrayNode();
    changes.forEach(change -> rows.add(row(change)));
    terminal.result(
        changes,
        diff
            ? changes
                .valueStream()
                .map(ChangesCommand::withDiffs)
                .collect(Collectors.joining("\n\n"))
            : table(rows));
    for (JsonNode change : changes) {
      String why = String.join(" ", change.findValuesAsText("why"));
      if (!diff && !terminal.json && !why.isEmpty()) {
        terminal.note("Revision " + change.path("revision") + ": " + why);
      }
    }
    if (page.has("next")) {
      terminal.note("There are older entries. Raise --limit, or set --until.");
    }
    if (page.path("filtered").asBoolean()) {
      terminal.note(Terminal.FILTERED);
    }
    return 0;
  }

  /** Returns an entry with the fields of its change, if it has one, as its own. */
  private static JsonNode flatten(JsonNode entry) {
    ObjectNode flat = entry.deepCopy();
    return flat.remove("change") instanceof ObjectNode change ? flat.setAll(change) : flat;
  }

  /** Returns what an entry other than a change has done, with the values before and after. */
  static String describe(JsonNode entry) {
    String summary = entry.path("summary").asText();
    return entry.has("before")
        ? "%s [%s -> %s]"
            .formatted(summary, entry.path("before").asText(), entry.path("after").asText())
        : summary;
  }

  /** Has the column of allowed harms only if a change has some. */
  private static String table(ArrayNode rows) {
    boolean hasAllowed = rows.valueStream().anyMatch(row -> row.has("allowed"));
    return Terminal.table(
        rows,
        Stream.of(
                "revision",
                "at",
                "origin",
                "outcome",
                "authors",
                "subject",
                "allowed",
                "undo",
                "message")
            .filter(column -> hasAllowed || !column.equals("allowed"))
            .toArray(String[]::new));
  }

  private static ObjectNode row(JsonNode change) {
    ObjectNode row = change.deepCopy();
    if (!change.has("items")) {
      return row.put("origin", change.path("kind").asText())
          .put("authors", change.path("actor").textValue())
          .put("subject", change.path("service").textValue())
          .put("message", describe(change));
    }
    if (change.has("bake")) {
      row.put(
          "bake",
          (change.at("/bake/state").asText() + ". " + change.at("/bake/why").asText()).strip());
    }
    int more = change.path("itemCount").asInt() - 1;
    row.put("subject", change.at("/items/0/name").asText() + (more > 0 ? " +" + more : ""));
    String rollback = change.has("forced") ? " forced rollback" : " rollback";
    return change.path("rollback").asBoolean()
        ? row.put("origin", change.path("origin").asText() + rollback)
        : row;
  }

  private static String withDiffs(JsonNode change) {
    return Terminal.details(
            row(change),
            "revision",
            "at",
            "origin",
            "outcome",
            "why",
            "bake",
            "authors",
            "service",
            "message",
            "allowed",
            "request",
            "undo")
        + change
            .path("items")
            .valueStream()
            .map(item ->
                item.path("unified").asText("").isEmpty()
                    ? item.path("name").asText()
                        + ": no diff. "
                        + item.path("whyNoDiff")
                            .asText(item.has("unified") ? "The content is unchanged." : "")
                    : item.path("unified").asText().stripTrailing())
            .map("\n"::concat)
            .collect(Collectors.joining());
  }
}
