package dev.muster.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the resource addresses that roles grant permissions on. Does not validate the names. */
public final class Addresses {
  public static final Address NAMESPACES = Address.of(TreeAddresses.NAMESPACES);

  private Addresses() {}

  /** Returns the address of a namespace, or of something in it. */
  public static Address namespace(String namespace, String... childSegments) {
    List<String> segments = new ArrayList<>(List.of(TreeAddresses.NAMESPACES, namespace));
    Collections.addAll(segments, childSegments);
    return new Address(segments);
  }

  public static Address configs(String namespace) {
    return namespace(namespace, TreeAddresses.CONFIGS);
  }

  public static Address item(String namespace, String name) {
    return namespace(namespace, (TreeAddresses.CONFIGS + "/" + name).split("/", -1));
  }

  /** Returns the folder that holds every item with the prefix: {@code web} for {@code web/ap}. */
  public static Address itemPrefix(String namespace, String prefix) {
    int end = prefix.lastIndexOf('/');
    return end > 0 ? item(namespace, prefix.substring(0, end)) : configs(namespace);
  }

  public static Address services(String namespace) {
    return namespace(namespace, TreeAddresses.SERVICES);
  }

  public static Address service(String namespace, String service) {
    return namespace(namespace, TreeAddresses.SERVICES, service);
  }

  static @Nullable String namespaceOf(Address address) {
    List<String> segments = address.segments();
    return segments.size() > 1 && segments.get(0).equals(TreeAddresses.NAMESPACES)
        ? segments.get(1)
        : null;
  }
}
