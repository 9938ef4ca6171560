package dev.muster.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the resource addresses that roles grant permissions on. Does not validate the names. */
public final class Addresses {
  public static final Address NAMESPACES = Address.of(TreeAddresses.NAMESPACES);

  private Addresses() {}

  /** Returns the address of a namespace, or of something in it. */
  public static Address namespace(String namespace, String... childSegments) {
    return concat(childSegments, TreeAddresses.NAMESPACES, namespace);
  }

  public static Address configs(String namespace) {
    return new Address(List.of(TreeAddresses.NAMESPACES, namespace, TreeAddresses.CONFIGS));
  }

  public static Address item(String namespace, String name) {
    return TreeAddresses.ofItem(namespace, name);
  }

  private static Address concat(String[] children, String... parents) {
    String[] segments = Arrays.copyOf(parents, parents.length + children.length);
    System.arraycopy(children, 0, segments, parents.length, children.length);
    return new Address(List.of(segments));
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
    return new Address(
        List.of(TreeAddresses.NAMESPACES, namespace, TreeAddresses.SERVICES, service));
  }

  public static @Nullable String namespaceOf(Address address) {
    List<String> segments = address.segments();
    return segments.size() > 1 && segments.get(0).equals(TreeAddresses.NAMESPACES)
        ? segments.get(1)
        : null;
  }
}
