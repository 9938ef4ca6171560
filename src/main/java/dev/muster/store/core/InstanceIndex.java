package dev.muster.store.core;

import java.util.Map;
import java.util.stream.Stream;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * Finds the nodes {@code /services/{namespace}/{service}/{id}} by their id, without visiting every
 * service. It holds only ids of the form {@code host:name}, because Consul's API addresses an
 * instance by these two alone. Applying a command never depends on it.
 */
public record InstanceIndex(PSortedSet<Path> paths) {
  private static final Path SERVICES = Path.of("/services");
  private static final int DEPTH = 4;

  private static final InstanceIndex EMPTY =
      new InstanceIndex(TreePSet.empty(InstanceIndex::compare));

  /** Orders by namespace, id and service. Every registration runs this dozens of times. */
  private static int compare(Path left, Path right) {
    int order = left.parent().parent().name().compareTo(right.parent().parent().name());
    if (order == 0) {
      order = left.name().compareTo(right.name());
    }
    return order != 0 ? order : left.parent().name().compareTo(right.parent().name());
  }

  static InstanceIndex of(Node root) {
    Node services = root.child(SERVICES.name());
    return services == null ? EMPTY : EMPTY.withSubtree(SERVICES, services);
  }

  private InstanceIndex withSubtree(Path path, Node node) {
    if (path.depth() == DEPTH) {
      return with(path);
    }
    InstanceIndex index = this;
    for (Map.Entry<String, Node> child : node.children().entrySet()) {
      index = index.withSubtree(path.trustedChild(child.getKey()), child.getValue());
    }
    return index;
  }

  InstanceIndex with(Path path) {
    return covers(path) ? new InstanceIndex(paths.plus(path)) : this;
  }

  InstanceIndex without(Path path) {
    return covers(path) ? new InstanceIndex(paths.minus(path)) : this;
  }

  private static boolean covers(Path path) {
    return path.depth() == DEPTH && path.isAtOrUnder(SERVICES) && path.name().indexOf(':') > 0;
  }

  /** Returns the instances whose id starts with a prefix, sorted by id and then by service. */
  public Stream<Path> withIdPrefix(String namespace, String prefix) {
    Path first = SERVICES.trustedChild(namespace).trustedChild("").trustedChild(prefix);
    return Stream.iterate(
        paths.ceiling(first),
        path -> path != null && path.name().startsWith(prefix) && path.segment(1).equals(namespace),
        paths::higher);
  }

  /** Returns the instances that have an id, sorted by service. */
  public Stream<Path> withId(String namespace, String id) {
    return withIdPrefix(namespace, id).takeWhile(path -> path.name().equals(id));
  }
}
