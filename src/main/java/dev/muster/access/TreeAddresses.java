package dev.muster.access;

import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.List;

/**
 * Maps tree paths to the resource addresses that grants refer to. Items and services have the same
 * address as in the rest of the API. Other nodes are addressed below {@code /tree}.
 */
public final class TreeAddresses {
  public static final String NAMESPACES = "namespaces";
  public static final String CONFIGS = "configs";
  public static final String SERVICES = "services";

  private TreeAddresses() {}

  /** Returns the address of the node with these path segments. */
  public static Address of(List<String> path) {
    if (path.isEmpty()) {
      return Address.ALL;
    }
    return switch (path.get(0)) {
      case "config" -> in(path, 1, CONFIGS, path);
      case "history" -> ofItem(path, 1);
      case SERVICES -> in(path, 1, SERVICES, path);
      default -> plain(path);
    };
  }

  /** Returns the address of a node that belongs to no namespace. */
  public static Address plain(List<String> path) {
    List<String> address = new ArrayList<>(List.of("tree"));
    address.addAll(path);
    return new Address(address);
  }

  /**
   * Returns the address of the item whose encoded name is one segment of the path.
   *
   * @param namespace the index of the namespace segment, which the item's segment follows
   */
  public static Address ofItem(List<String> path, int namespace) {
    return in(path, namespace, CONFIGS, named(path, namespace));
  }

  /**
   * Returns an address within the namespace at the index, or that of all namespaces if the path
   * ends earlier.
   */
  private static Address in(List<String> path, int at, String kind, List<String> named) {
    if (path.size() <= at) {
      return Address.of(NAMESPACES);
    }
    List<String> address = new ArrayList<>(List.of(NAMESPACES, path.get(at), kind));
    address.addAll(named.subList(at + 1, named.size()));
    return new Address(address);
  }

  /** Decodes the item's name in the path and splits it at its slashes. */
  private static List<String> named(List<String> path, int namespace) {
    int item = namespace + 1;
    if (path.size() <= item) {
      return path;
    }
    List<String> parts = new ArrayList<>(path.subList(0, item));
    parts.addAll(List.of(Segments.name(path.get(item)).split("/", -1)));
    parts.addAll(path.subList(item + 1, path.size()));
    return parts;
  }
}
