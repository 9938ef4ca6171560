package dev.muster.access.permission;

import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Knows the addresses on which permissions are checked, to find grants that have no effect. */
public final class ResourceAddresses {
  /** The holder of {@code admin} on this is trusted as a standby of the namespaces it can read. */
  public static final Address STANDBY = Address.of("standby");

  private static final String TREE = "tree";

  /** Permissions on these are checked as a whole, never on an address below them. */
  private static final List<String> UNDIVIDED =
      List.of("access", "audit", "clients", "cluster", "hosts", "sessions", "standby", "zones");

  private static final List<String> ROOTS =
      Stream.concat(Stream.of(TreeAddresses.NAMESPACES, TREE), UNDIVIDED.stream()).toList();

  private static final List<String> COLLECTIONS =
      List.of(
          TreeAddresses.CONFIGS,
          TreeAddresses.SERVICES,
          "barriers",
          "counters",
          "double-barriers",
          "elections",
          "groups",
          "locks",
          "queues",
          "semaphores",
          "consul-events",
          "consul-lock-delays",
          "consul-locks",
          "consul-sessions");

  private ResourceAddresses() {}

  /** Returns why a grant on the address covers no resource, or null if it can cover one. */
  public static @Nullable String mismatchReason(Address on) {
    List<String> segments = on.segments();
    if (segments.isEmpty()) {
      return null;
    }
    if (segments.stream().anyMatch(ResourceAddresses::hasInnerWildcard)) {
      return "'*' is a wildcard only at the end of a segment, and an address already covers"
          + " everything below it.";
    }
    List<String> roots = matching(segments.get(0), ROOTS);
    if (roots.isEmpty()) {
      return "An address has no /api/v1, and starts with one of /"
          + String.join(", /", ROOTS)
          + ".";
    }
    if (segments.size() == 1 || roots.contains(TREE)) {
      return null;
    }
    if (!roots.contains(TreeAddresses.NAMESPACES)) {
      return "Permissions are checked on /" + roots.get(0) + " as a whole.";
    }
    if (!NamespaceNodes.isName(segments.get(1).replace('*', 'a'))) {
      return "A namespace's name must be " + NamespaceNodes.NAME_RULE + ".";
    }
    return segments.size() == 2 || !matching(segments.get(2), COLLECTIONS).isEmpty()
        ? null
        : "Permissions in a namespace are checked on "
            + String.join(", ", COLLECTIONS)
            + ". The history, schemas, rollouts and change requests of items belong to configs.";
  }

  private static boolean hasInnerWildcard(String segment) {
    return segment.lastIndexOf('*', segment.length() - 2) >= 0;
  }

  private static List<String> matching(String segment, List<String> names) {
    return names.stream().filter(name -> Address.of(segment).covers(Address.of(name))).toList();
  }
}
