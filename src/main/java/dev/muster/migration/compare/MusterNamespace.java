package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.outbound.RemoteServer;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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
    return server.withBasePath(RemoteServer.encode("/ns/%s", namespace) + path);
  }

  /**
   * Returns the rules for the copies of the bridges to the old server. These are the bridges of the
   * type that have its address, or else all of the type, because they may use another of its peers.
   * Bridges that the token may not see are left out.
   */
  BridgeCopies copies(String type, ComparedServer old) {
    var list = server.get("/api/v1/namespaces/%s/bridges", namespace);
    Set<String> ofType = new HashSet<>();
    Set<String> atAddress = new HashSet<>();
    for (JsonNode bridge : list.isSuccess() ? list.json("/bridges") : List.<JsonNode>of()) {
      if (bridge.path("type").asText().equals(type)) {
        ofType.add(bridge.path("name").asText());
        List<String> parts = List.of(bridge.path("url").asText().split("[/,]"));
        if (old.urls().stream().map(URI::getRawAuthority).anyMatch(parts::contains)) {
          atAddress.add(bridge.path("name").asText());
        }
      }
    }
    return new BridgeCopies(namespace, atAddress.isEmpty() ? ofType : atAddress);
  }

  /** Returns false only if the namespace is known to have no Git source. */
  boolean mayHaveSource() {
    return !server.get("/api/v1/namespaces/%s/source", namespace).isMissing();
  }

  List<Item> items(boolean withContent) {
    List<Item> items = new ArrayList<>();
    String cursor = "";
    do {
      // A linearizable list is never filtered, so a hidden item cannot count as missing.
      String path =
          "/api/v1/namespaces/%s/configs?content=%s&limit=1000&consistency=linearizable"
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
