package dev.muster.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "search",
    description = "Find text in items, their names and the addresses of instances.")
public final class SearchCommand implements Callable<Integer> {
  private static final int PAGE_MATCHES_MAX = 1_000;

  @Parameters(paramLabel = "TEXT", description = "Literal text in any case, or a dotted key.")
  String text = "";

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "Search every namespace that you may read.")
  boolean isEverywhere;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public SearchCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ObjectNode found = search();
    List<String> lines = new ArrayList<>();
    found.path("items").forEach(item -> addItem(lines, item));
    for (JsonNode instance : found.path("instances")) {
      lines.add(
          "%s: instance %s at %s"
              .formatted(
                  name(instance, "service"),
                  instance.path("id").asText(),
                  excerpt(instance.path("address"))));
    }
    terminal.result(found, String.join("\n", lines));
    if (lines.isEmpty()) {
      String scope = isEverywhere ? "any namespace" : "namespace " + connection.namespace();
      terminal.note("Nothing matches in " + scope + ". The content of secrets is not searched.");
    }
    if (found.path("filtered").asBoolean()) {
      terminal.note(Terminal.FILTERED);
    }
    return 0;
  }

  /** Joins all pages into one. */
  private ObjectNode search() throws IOException {
    ApiClient api = connection.open();
    ObjectNode found = ApiClient.JSON.createObjectNode();
    ArrayNode items = found.putArray("items");
    ArrayNode instances = found.putArray("instances");
    String cursor = null;
    do {
      JsonNode page =
          api.json(
              new ApiRequest("GET", "search")
                  .param("q", text)
                  .param("namespace", isEverywhere ? null : connection.namespace())
                  .param("limit", PAGE_MATCHES_MAX)
                  .param("cursor", cursor));
      page.path("items").forEach(items::add);
      page.path("instances").forEach(instances::add);
      if (page.path("filtered").asBoolean()) {
        found.put("filtered", true);
      }
      cursor = page.path("next").textValue();
    } while (cursor != null);
    return found;
  }

  /** Adds an item's matches in the format of {@code grep -n}. */
  private void addItem(List<String> lines, JsonNode item) {
    String name = name(item, "item");
    if (item.hasNonNull("name")) {
      lines.add(name);
    }
    for (JsonNode line : item.path("lines")) {
      lines.add("%s:%s: %s".formatted(name, line.path("line"), excerpt(line.path("text"))));
    }
    if (item.path("moreLines").asInt() > 0) {
      lines.add("%s: further matching lines: %s".formatted(name, item.path("moreLines")));
    }
  }

  private String name(JsonNode match, String field) {
    return (isEverywhere ? match.path("namespace").asText() + "/" : "")
        + match.path(field).asText();
  }

  private static String excerpt(JsonNode parts) {
    return parts.path("before").asText()
        + parts.path("match").asText()
        + parts.path("after").asText();
  }
}
