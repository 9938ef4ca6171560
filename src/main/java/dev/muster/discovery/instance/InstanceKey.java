package dev.muster.discovery.instance;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;

/** Identifies an instance and its node in the tree. The constructor validates the names. */
public record InstanceKey(String namespace, String service, String id) {
  /**
   * The parent of all namespaces' services. Scans for instances skip the other nodes that ZooKeeper
   * clients create here, because those are never named like an instance id.
   */
  public static final Path SERVICES = Path.of("/services");

  /** The depth of a service's path. Its instances are its children. */
  public static final int SERVICE_DEPTH = 3;

  private static final String FIRST_ID = NamespaceNodes.FIRST_INSTANCE_ID;

  private static final String BEFORE_FIRST_ID = "/";

  public InstanceKey {
    DiscoveryLimits.checkNamespace(namespace);
    DiscoveryLimits.checkName("service", service);
    DiscoveryLimits.checkName("id", id);
  }

  public static InstanceKey of(Path node) {
    return new InstanceKey(node.segment(1), node.segment(2), node.name());
  }

  /** Returns the parent of a namespace's services, which exists as long as the namespace does. */
  public static Path namespacePath(String namespace) {
    return SERVICES.child(DiscoveryLimits.checkNamespace(namespace));
  }

  /** Returns the services of all namespaces by path, sorted by namespace and name. */
  public static Map<Path, Node> allServices(State state) {
    Map<Path, Node> all = new LinkedHashMap<>();
    for (var namespace : state.tree().children(SERVICES).entrySet()) {
      Path parent = SERVICES.trustedChild(namespace.getKey());
      namespace
          .getValue()
          .children()
          .forEach((name, node) -> all.put(parent.trustedChild(name), node));
    }
    return all;
  }

  public static Path servicePath(String namespace, String service) {
    return namespacePath(namespace).child(DiscoveryLimits.checkName("service", service));
  }

  /** Returns a service's instances by id, without the children that hold service-wide data. */
  public static SortedMap<String, Node> instances(Node service) {
    return NamespaceNodes.instances(service);
  }

  /** Returns the instances after an id. An empty id selects all. */
  public static SortedMap<String, Node> instances(Node service, String afterId) {
    String after = afterId.compareTo(FIRST_ID) < 0 ? BEFORE_FIRST_ID : afterId;
    return service.children().tailMap(after, false);
  }

  public static int count(Node service) {
    return service.children().size() - service.children().headMap(FIRST_ID).size();
  }

  /** Returns whether the path has the form of an instance's path. */
  public static boolean isInstance(Path path) {
    return path.depth() == SERVICE_DEPTH + 1 && path.isAtOrUnder(SERVICES) && isId(path.name());
  }

  /** Returns whether a child of a service is an instance. */
  public static boolean isId(String child) {
    return child.compareTo(FIRST_ID) >= 0;
  }

  public Path servicePath() {
    return SERVICES.child(namespace).child(service);
  }

  public Path path() {
    return servicePath().child(id);
  }
}
