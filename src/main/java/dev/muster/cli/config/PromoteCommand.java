package dev.muster.cli.config;

import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.AttributionOptions;
import dev.muster.cli.plan.PlanOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "promote",
    description = {
      "Promote items or keys from another namespace, and leave the rest as it is.",
      "Without any, lists the differences and exits with 3 if there are some."
    })
public final class PromoteCommand implements Callable<Integer> {
  @Option(names = "--from", required = true, paramLabel = "NAMESPACE", description = "The source.")
  String from = "";

  @Parameters(paramLabel = "ITEM", description = "Promote the whole item.")
  List<String> items = new ArrayList<>();

  /** Two arguments, because item names and keys may both contain any separator. */
  @Option(
      names = "--key",
      arity = "2",
      paramLabel = "ITEM KEY",
      hideParamSyntax = true,
      description = "Promote one key of an item. Can be repeated.")
  List<String> itemsAndKeys = new ArrayList<>();

  @Option(
      names = "--document",
      paramLabel = "PROFILES",
      description =
          "Promote the keys only in the document for these profiles; * is the one without any.")
  @Nullable String document;

  @Mixin PlanOptions plan = new PlanOptions();
  @Mixin AttributionOptions attribution = new AttributionOptions();

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public PromoteCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    if (document != null && (itemsAndKeys.isEmpty() || !items.isEmpty())) {
      throw new CliException("--document needs --key ITEM KEY, and no whole item.");
    }
    if (items.isEmpty() && itemsAndKeys.isEmpty()) {
      return listDifferences();
    }
    ApiRequest request =
        attribution
            .applyTo(connection.request("POST", "promote"))
            .param("from", from)
            .json(Map.of("items", picks()));
    return plan.runWithNotice(connection, terminal, request);
  }

  private List<Map<String, ?>> picks() {
    Map<String, List<String>> keys = new LinkedHashMap<>();
    for (int i = 0; i < itemsAndKeys.size(); i += 2) {
      String item = itemsAndKeys.get(i);
      if (items.contains(item)) {
        throw new CliException("Name either the whole of " + item + " or its keys, not both.");
      }
      keys.computeIfAbsent(item, first -> new ArrayList<>()).add(itemsAndKeys.get(i + 1));
    }
    List<Map<String, ?>> picks = new ArrayList<>();
    items.stream().distinct().forEach(item -> picks.add(Map.of("name", item)));
    keys.forEach((item, picked) ->
        picks.add(
            document == null
                ? Map.of("name", item, "keys", picked)
                : Map.of("name", item, "keys", picked, "document", document)));
    return picks;
  }

  /** Lists what can be promoted, which no secret can. */
  private int listDifferences() throws IOException {
    var diff = new NamespaceDiff(connection.open(), connection.namespace(), from);
    int exitCode =
        diff.print(
            terminal,
            diff.differences().stream().filter(item -> !item.has("secret")).toList(),
            item -> item.path("action").asText() + " " + item.path("name").asText());
    terminal.note(
        exitCode == 0
            ? "The items have the same content. 'muster diff' also lists the secrets that one lacks."
            : "Nothing was changed. Name the items, or keys with --key ITEM KEY, to promote them.");
    return exitCode;
  }
}
