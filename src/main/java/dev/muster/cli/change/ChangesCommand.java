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
    description = "List the changes that have reached clients, newest first.")
public final class ChangesCommand implements Callable<Integer> {
  @Option(names = "--app", description = "Only this application's items, including shared ones.")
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
            .request("GET", "changes")
            .param("app", app)
            .param("since", Points.resolve(since))
            .param("until", Points.resolve(until))
            .param("diff", diff)
            .param("limit", limit);
    JsonNode page = connection.open().json(request);
    JsonNode changes = page.path("changes");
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
      terminal.note("There are older changes. Raise --limit, or set --until.");
    }
    if (page.path("filtered").asBoolean()) {
      terminal.note(Terminal.FILTERED);
    }
    return 0;
  }

  /** Has the column of allowed harms only if a change has some. */
  private static String table(ArrayNode rows) {
    boolean hasAllowed = rows.valueStream().anyMatch(row -> row.has("allowed"));
    return Terminal.table(
        rows,
        Stream.of("revision", "at", "origin", "outcome", "authors", "items", "allowed", "message")
            .filter(column -> hasAllowed || !column.equals("allowed"))
            .toArray(String[]::new));
  }

  private static ObjectNode row(JsonNode change) {
    ObjectNode row = change.deepCopy();
    if (change.has("bake")) {
      row.put(
          "bake",
          (change.at("/bake/state").asText() + ". " + change.at("/bake/why").asText()).strip());
    }
    int more = change.path("itemCount").asInt() - 1;
    row.put("items", change.at("/items/0/name").asText() + (more > 0 ? " +" + more : ""));
    return change.path("rollback").asBoolean()
        ? row.put("origin", change.path("origin").asText() + " rollback")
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
            "message",
            "allowed",
            "request")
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
            .collect(Collectors.joining("\n", "\n", ""));
  }
}
