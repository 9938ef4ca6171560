package dev.muster.service.tree;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.access.user.Users;
import dev.muster.config.change.SecretPast;
import dev.muster.config.item.ItemMetadata;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Permission;
import dev.muster.service.Visibility;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The permissions and confidentiality rules for every protocol that exposes tree nodes. */
public final class TreeAccess {
  /** Holds the server's own data, including tokens, roles and the audit trail. */
  private static final Path INTERNAL = Path.of("/muster");

  private TreeAccess() {}

  /** Returns the permission needed to read or write a node. */
  static Permission permissionFor(Verb verb, Path path) {
    return path.isAtOrUnder(INTERNAL)
        ? new Permission(Verb.ADMIN, Address.ALL)
        : new Permission(verb, TreeAddresses.of(path.segments()));
  }

  /** Returns the permission needed to learn that a node has changed. Events carry no data. */
  static Permission permissionForEvent(Path path) {
    List<String> segments = path.segments();
    if (path.depth() < 2 || !path.isAtOrUnder(INTERNAL)) {
      return read(TreeAddresses.of(segments));
    }
    return switch (path.segment(1)) {
      case "access", "secrets" -> new Permission(Verb.ADMIN, Address.of("access"));
      case "audit" -> new Permission(Verb.ADMIN, Address.of("audit"));
      case "namespaces" -> new Permission(null, inNamespaces(path));
      case "coordination" -> read(inNamespaces(path));
      case "schemas", "rollouts", "deliveries" -> read(TreeAddresses.ofItem(segments, 2));
      case "outboxes", "followed" -> new Permission(Verb.ADMIN, Address.ALL);
      case "webhooks" ->
          new Permission(
              Verb.ADMIN,
              path.depth() < 3 ? Addresses.NAMESPACES : Addresses.namespace(path.segment(2)));
      case "service-actor" -> new Permission(Verb.ADMIN, Address.ALL);
      case "service-status", "service-history" -> read(ofService(path));
      case "bridges" ->
          read(path.depth() < 3 ? Addresses.NAMESPACES : Addresses.services(path.segment(2)));
      case "change-requests", "sources" ->
          read(path.depth() < 3 ? Addresses.NAMESPACES : Addresses.configs(path.segment(2)));
      default -> read(Address.of("cluster"));
    };
  }

  /** Returns the children that are readable or have a readable descendant. */
  static NavigableMap<String, Node> visibleChildren(Path path, Node node, Visibility visibility) {
    if (!visibility.isFiltered() || visibility.includes(TreeAddresses.of(path.segments()))) {
      return node.children();
    }
    NavigableMap<String, Node> visible = new TreeMap<>(node.children());
    visible
        .entrySet()
        .removeIf(child -> !isVisible(path.child(child.getKey()), child.getValue(), visibility));
    return visible;
  }

  private static boolean isVisible(Path path, Node node, Visibility visibility) {
    Address address = TreeAddresses.of(path.segments());
    return visibility.includes(address)
        || (visibility.leadsTo(address) && !visibleChildren(path, node, visibility).isEmpty());
  }

  private static Permission read(Address resource) {
    return new Permission(Verb.READ, resource);
  }

  /** Maps {@code /muster/BRANCH/a/b} to {@code /namespaces/a/services/b}. */
  private static Address ofService(Path path) {
    List<String> segments = new ArrayList<>(path.segments().subList(1, path.depth()));
    segments.set(0, TreeAddresses.SERVICES);
    return TreeAddresses.of(segments);
  }

  /** Maps {@code /muster/BRANCH/a/b} to {@code /namespaces/a/b}. */
  private static Address inNamespaces(Path path) {
    List<String> segments = new ArrayList<>(path.segments().subList(1, path.depth()));
    segments.set(0, TreeAddresses.NAMESPACES);
    return new Address(segments);
  }

  /**
   * Returns whether the node holds a secret item, or one of its releases, rollouts or drafts. No
   * caller may read such data raw.
   */
  public static boolean holdsSecret(State state, Path path, Node node) {
    return ItemMetadata.isSecret(node.attributes()) || SecretPast.contains(state, path, node);
  }

  public static MusterException secretDenied(Path path) {
    return new MusterException(
        ErrorCode.NOT_ALLOWED,
        path
            + " holds a secret. Read it through the configuration API, with the reveal permission.");
  }

  /** Omits ACLs and the attributes of users, both of which contain password hashes. */
  static Map<String, String> visibleAttributes(Path path, Node node) {
    return path.isAtOrUnder(Users.PATH) ? Map.of() : node.attributes().minus(Acl.ATTRIBUTE);
  }
}
