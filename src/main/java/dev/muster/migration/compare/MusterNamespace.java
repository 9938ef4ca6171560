package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** The Muster namespace under comparison. */
public record MusterNamespace(ComparedServer server, String namespace) {
  /**
   * A configuration item.
   *
   * @param content empty if it is secret or binary, or was not requested
   */
  record Item(String name, boolean secret, String content) {
    List<String> segments() {
      return List.of(name.split("/", -1));
    }

    String file() {
      return name.substring(name.lastIndexOf('/') + 1);
    }
  }

  /** Returns the base of a protocol's routes, such as {@code /spring}. */
  ComparedServer adapter(String path) {
    return server.withBasePath(ComparedServer.encode("/ns/%s", namespace) + path);
  }

  List<Item> items(boolean withContent) {
    return list("configs?content=" + withContent + "&", "items").stream()
        .map(
            item ->
                new Item(
                    item.path("name").asText(),
                    item.path("secret").asBoolean(),
                    item.path("content").asText("")))
        .toList();
  }

  private List<JsonNode> list(String resource, String field) {
    List<JsonNode> all = new ArrayList<>();
    String cursor = "";
    do {
      String query = cursor.isEmpty() ? "limit=1000" : "limit=1000&cursor=%s";
      var page = server.get("/api/v1/namespaces/%s/" + resource + query, namespace, cursor);
      if (page.isMissing()) {
        throw new ReadException(
            "Muster has no namespace '" + namespace + "'. Check --url and --namespace.", true);
      }
      page.json("/" + field).forEach(all::add);
      cursor = page.json("").path("next").asText("");
    } while (!cursor.isEmpty());
    return all;
  }
}
