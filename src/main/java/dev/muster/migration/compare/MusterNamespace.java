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

    /**
     * Returns the folder of a further Git repository that holds the item, with its slash, or "".
     */
    String repository() {
      return name.startsWith("@") ? name.substring(0, name.indexOf('/') + 1) : "";
    }

    String file() {
      return name.substring(name.lastIndexOf('/') + 1);
    }
  }

  /** Returns the base of a protocol's routes, such as {@code /spring}. */
  ComparedServer adapter(String path) {
    return server.withBasePath(ComparedServer.encode("/ns/%s", namespace) + path);
  }

  /** Returns whether the namespace has a bridge of a type that the token may see. */
  boolean hasBridge(String type) {
    var list = server.get("/api/v1/namespaces/%s/bridges", namespace);
    return list.isSuccess() && list.json("/bridges").findValuesAsText("type").contains(type);
  }

  /** Returns false only if the namespace is known to have no Git source. */
  boolean mayHaveSource() {
    return !server.get("/api/v1/namespaces/%s/source", namespace).isMissing();
  }

  List<Item> items(boolean withContent) {
    List<Item> items = new ArrayList<>();
    String cursor = "";
    do {
      String path =
          "/api/v1/namespaces/%s/configs?content=%s&limit=1000"
              + (cursor.isEmpty() ? "" : "&cursor=%s");
      var page = server.get(path, namespace, withContent, cursor);
      if (page.isMissing()) {
        throw new ReadException(
            "Muster has no namespace '" + namespace + "'. Check --url and --namespace.", true);
      }
      for (JsonNode item : page.json("/items")) {
        items.add(
            new Item(
                item.path("name").asText(),
                item.path("secret").asBoolean(),
                item.path("content").asText("")));
      }
      cursor = page.json("").path("next").asText("");
    } while (!cursor.isEmpty());
    return items;
  }
}
