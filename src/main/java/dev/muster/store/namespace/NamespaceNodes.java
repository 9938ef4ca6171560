package dev.muster.store.namespace;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.PlainText;
import dev.muster.store.core.State;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Locates namespaces in the tree. A namespace exists if {@code /muster/namespaces/{name}} does.
 * Otherwise {@code /config/{name}} and {@code /services/{name}} may belong to ZooKeeper clients.
 */
public final class NamespaceNodes {
  public static final Path ALL = Path.of("/muster/namespaces");
  public static final Path CONFIG = Path.of("/config");
  public static final Path COORDINATION = Path.of("/muster/coordination");
  public static final Path SOURCES = Path.of("/muster/sources");
  public static final Path LABELS = Path.of("/muster/labels");
  public static final Path WEBHOOKS = Path.of("/muster/webhooks");
  public static final Path BRIDGES = Path.of("/muster/bridges");
  public static final Path PROCESSES = Path.of("/muster/processes");
  public static final Path DELIVERIES = Path.of("/muster/deliveries");
  public static final Path READS = Path.of("/muster/reads");

  /** The parent of the leases under which other regions export instances, by namespace. */
  public static final Path REGIONS = Path.of("/muster/regions");

  /** The namespace of clients that name none. It is created on first use. */
  public static final String DEFAULT = "default";

  public static final String NAME_RULE =
      "1 to 128 ASCII letters, digits, '.', '_' or '-', starting with a letter or digit";

  /** The attribute that limits the service instances in a namespace. */
  public static final String INSTANCES_MAX = "instances-max";

  public static final long INSTANCES_MAX_DEFAULT = 100_000;

  /**
   * Ids start with a letter or digit. A service's other children start with a dot and sort first.
   */
  public static final String FIRST_INSTANCE_ID = "0";

  private static final Path SERVICES = Path.of("/services");
  private static final int NAME_CHARS_MAX = 128;

  private NamespaceNodes() {}

  public static boolean isName(String name) {
    return PlainText.isName(name, "._-", NAME_CHARS_MAX);
  }

  /** Returns the path of the node that holds the namespace's settings. */
  public static Path path(String name) {
    return ALL.child(name);
  }

  public static Path configs(String name) {
    return CONFIG.child(name);
  }

  /** Returns the path of a configuration item, whose name may contain slashes. */
  public static Path item(String name, String item) {
    return configs(name).resolve(item);
  }

  public static Path services(String name) {
    return SERVICES.child(name);
  }

  /** Returns the children of a service's node that are instances, by id. */
  public static SortedMap<String, Node> instances(Node service) {
    return service.children().tailMap(FIRST_INSTANCE_ID);
  }

  public static Path coordination(String name) {
    return COORDINATION.child(name);
  }

  public static Path source(String name) {
    return SOURCES.child(name);
  }

  /** Returns the subtree with all Spring labels of a namespace, and their files. */
  public static Path labels(String name) {
    return LABELS.child(name);
  }

  public static Path webhooks(String name) {
    return WEBHOOKS.child(name);
  }

  public static Path bridges(String name) {
    return BRIDGES.child(name);
  }

  public static Path processes(String name) {
    return PROCESSES.child(name);
  }

  public static Path deliveries(String name) {
    return DELIVERIES.child(name);
  }

  public static Path reads(String name) {
    return READS.child(name);
  }

  public static @Nullable Node find(State state, String name) {
    return state.tree().find(path(name));
  }

  public static boolean exists(State state, String name) {
    return find(state, name) != null;
  }

  public static long instancesMax(Node namespace) {
    String max = namespace.attributes().get(INSTANCES_MAX);
    return max == null ? INSTANCES_MAX_DEFAULT : Long.parseLong(max);
  }
}
