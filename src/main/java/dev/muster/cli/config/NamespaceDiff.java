package dev.muster.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.plan.PlanText;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** Compares the items that the caller may read in two namespaces, but no secret's content. */
final class NamespaceDiff {
  /** A namespace's items by name, and whether those are only the ones that the caller may read. */
  private record Side(String namespace, Map<String, JsonNode> items, boolean isFiltered) {}

  private final ApiClient api;
  private final Side before;
  private final Side after;

  NamespaceDiff(ApiClient api, String before, String after) throws IOException {
    this.api = api;
    this.before = read(api, before);
    this.after = read(api, after);
  }

  private static Side read(ApiClient api, String namespace) throws IOException {
    ApiClient.Entries listed =
        api.listVisibleAfter(
            new ApiRequest("GET", "namespaces", namespace),
            "items",
            () -> new ApiRequest("GET", "namespaces", namespace, "configs").param("content", true));
    Map<String, JsonNode> items = new HashMap<>();
    listed.rows().forEach(item -> items.put(item.path("name").asText(), item));
    return new Side(namespace, items, listed.isFiltered());
  }

  /**
   * Returns each differing item's name, its changed keys, whether it is a secret on either side,
   * and the action that would make the first namespace equal to the second.
   */
  List<ObjectNode> differences() {
    SortedSet<String> names = new TreeSet<>(before.items.keySet());
    names.addAll(after.items.keySet());
    return names.stream().flatMap(name -> difference(name).stream()).toList();
  }

  /** Prints differences, each below its heading, and returns the exit code. */
  int print(Terminal terminal, List<ObjectNode> differences, Function<JsonNode, String> heading) {
    List<String> lines = new ArrayList<>();
    for (JsonNode item : differences) {
      lines.add(heading.apply(item));
      if (item.hasNonNull("note")) {
        lines.add("  " + item.path("note").asText());
      }
      for (JsonNode key : item.path("keys")) {
        lines.add(
            PlanText.change(
                key.path("key").asText(), key.at("/before/value"), key.at("/after/value")));
      }
    }
    ArrayNode json = ApiClient.JSON.createArrayNode().addAll(differences);
    terminal.result(json, String.join("\n", lines));
    if (before.isFiltered || after.isFiltered) {
      terminal.note("Only the items that you may read in both namespaces were compared.");
    }
    return differences.isEmpty() ? 0 : ExitCodes.CHECK_FAILED;
  }

  private Optional<ObjectNode> difference(String name) {
    JsonNode first = before.items.get(name);
    JsonNode second = after.items.get(name);
    ObjectNode difference = ApiClient.JSON.createObjectNode().put("name", name);
    boolean wasSecret = first != null && first.path("secret").asBoolean();
    boolean isSecret = second != null && second.path("secret").asBoolean();
    if (wasSecret || isSecret) {
      difference.put("secret", true);
    }
    if (first == null || second == null) {
      return lacks(first == null ? before : after, name)
          ? Optional.of(difference.put("action", first == null ? "create" : "delete"))
          : Optional.empty();
    }
    difference.put("action", "replace");
    if (wasSecret != isSecret) {
      String owner = (isSecret ? after : before).namespace;
      return Optional.of(difference.put("note", "It is a secret only in " + owner + "."));
    }
    if (isSecret
        || (Arrays.equals(content(first), content(second))
            && first.path("contentType").equals(second.path("contentType")))) {
      return Optional.empty();
    }
    JsonNode diff =
        api.json(
            itemRequest("POST", before, "diff", name)
                .asRead()
                .header("Content-Type", second.path("contentType").asText())
                .body(BodyPublishers.ofByteArray(content(second))));
    diff.path("keys").forEach(difference.putArray("keys")::add);
    if (diff.hasNonNull("note")) {
      difference.set("note", diff.path("note"));
    }
    return Optional.of(difference);
  }

  /** Returns whether an item that a list does not have is absent, and not only hidden. */
  private boolean lacks(Side side, String name) {
    if (!side.isFiltered) {
      return true;
    }
    try {
      api.json(itemRequest("GET", side, "metadata", name));
      return true; // It was created after the list was read.
    } catch (CliException failure) {
      if (failure.hasStatus(403) || failure.hasStatus(404)) {
        return failure.hasStatus(404);
      }
      throw failure;
    }
  }

  private static ApiRequest itemRequest(String method, Side side, String collection, String name) {
    return new ApiRequest(method, "namespaces", side.namespace, collection)
        .appendPath(name.split("/", -1));
  }

  private static byte[] content(JsonNode item) {
    return item.hasNonNull("contentBase64")
        ? Base64.getDecoder().decode(item.path("contentBase64").asText())
        : item.path("content").asText().getBytes(StandardCharsets.UTF_8);
  }
}
