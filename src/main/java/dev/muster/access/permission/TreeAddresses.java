package dev.muster.access.permission;

import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Collections;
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
      case "config" -> inNamespace(path, 1, CONFIGS, path);
      case "history" -> ofItem(path, 1);
      case SERVICES -> inNamespace(path, 1, SERVICES, path);
      default -> outsideNamespaces(path);
    };
  }

  /** Returns the address of a node that belongs to no namespace. */
  public static Address outsideNamespaces(List<String> path) {
    List<String> address = new ArrayList<>(List.of("tree"));
    address.addAll(path);
    return new Address(address);
  }

  /** Returns the address of an item. Does not validate the names. */
  public static Address ofItem(String namespace, String item) {
    if (item.indexOf('/') < 0) {
      return new Address(List.of(NAMESPACES, namespace, CONFIGS, item));
    }
    List<String> address = new ArrayList<>(List.of(NAMESPACES, namespace, CONFIGS));
    Collections.addAll(address, item.split("/", -1));
    return new Address(address);
  }

  /** Returns the address of the item whose encoded name follows the namespace at this index. */
  public static Address ofItem(List<String> path, int namespaceIndex) {
    return inNamespace(path, namespaceIndex, CONFIGS, expandItemName(path, namespaceIndex));
  }

  /**
   * Returns an address within the namespace at the index, or that of all namespaces if the path
   * ends earlier.
   */
  private static Address inNamespace(
      List<String> path, int namespaceIndex, String kind, List<String> expanded) {
    if (path.size() <= namespaceIndex) {
      return Address.of(NAMESPACES);
    }
    List<String> address = new ArrayList<>(List.of(NAMESPACES, path.get(namespaceIndex), kind));
    address.addAll(expanded.subList(namespaceIndex + 1, expanded.size()));
    return new Address(address);
  }

  /** Decodes the item's name in the path and splits it at its slashes. */
  private static List<String> expandItemName(List<String> path, int namespaceIndex) {
    int itemIndex = namespaceIndex + 1;
    if (path.size() <= itemIndex) {
      return path;
    }
    List<String> parts = new ArrayList<>(path.subList(0, itemIndex));
    parts.addAll(List.of(Segments.decode(path.get(itemIndex)).split("/", -1)));
    parts.addAll(path.subList(itemIndex + 1, path.size()));
    return parts;
  }
}
