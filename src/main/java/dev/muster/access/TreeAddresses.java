package dev.muster.access;

import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.List;

/**
 * Where access to a node of the tree is given: what it is elsewhere in the API, or its own address
 * if it is nothing.
 */
public final class TreeAddresses {
  public static final String NAMESPACES = "namespaces";
  public static final String CONFIGS = "configs";
  public static final String SERVICES = "services";

  private TreeAddresses() {}

  /** The address of a node, by the segments of its path. */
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
   * The address of what belongs to an item whose name is one segment of the path.
   *
   * @param namespace where in the path its namespace is; the item comes next
   */
  public static Address ofItem(List<String> path, int namespace) {
    return in(path, namespace, CONFIGS, named(path, namespace));
  }

  /** All namespaces, or what is below the one at a place of the path. */
  private static Address in(List<String> path, int at, String kind, List<String> named) {
    if (path.size() <= at) {
      return Address.of(NAMESPACES);
    }
    List<String> address = new ArrayList<>(List.of(NAMESPACES, path.get(at), kind));
    address.addAll(named.subList(at + 1, named.size()));
    return new Address(address);
  }

  /** The path with an item's name, which is one segment there, in its own segments. */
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
