package dev.muster.protocol.zookeeper;

import dev.muster.access.Verb;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.discovery.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Which branches of the tree clients see. What is not shown is not there for them. */
final class Shown {
  /** They hold what only the services can read, hashes of passwords among it. */
  private static final Set<String> NEVER = Set.of("muster", "history");

  private Shown() {}

  /** Whether a path is shown to nobody, ever. */
  static boolean isHidden(Path path) {
    return !path.isRoot() && (NEVER.contains(path.segment(0)) || isAside(path));
  }

  private static boolean isService(Path path) {
    return path.depth() == InstanceKey.SERVICE_DEPTH && path.isAtOrUnder(InstanceKey.SERVICES);
  }

  /** Whether it is what discovery keeps beside the instances of a service. */
  private static boolean isAside(Path path) {
    return path.depth() > InstanceKey.SERVICE_DEPTH
        && path.isAtOrUnder(InstanceKey.SERVICES)
        && !InstanceKey.isId(path.segment(InstanceKey.SERVICE_DEPTH))
        && !ClientPaths.isEscaped(path);
  }

  /** The node of that name, if there is one that may be shown. */
  static @Nullable Node find(State state, String text) {
    Path path = ClientPaths.resolve(state, text);
    return path == null || isHidden(path) ? null : state.tree().find(path);
  }

  static long nodesBelowRoot(Node root) {
    long nodes = 0;
    for (Map.Entry<String, Node> child : root.children().entrySet()) {
      nodes += NEVER.contains(child.getKey()) ? 0 : child.getValue().subtreeNodes();
    }
    return nodes;
  }

  /** Returns the names of the children that the client may see, as it knows them. */
  static List<String> children(Path path, Node node, Visitor visitor) {
    List<String> names = new ArrayList<>(node.children().keySet());
    if (!visitor.may(Verb.READ, path)) {
      names.removeIf(name -> !visitor.sees(path.child(name)));
    }
    if (path.isRoot() || isService(path)) {
      names.removeIf(name -> isHidden(path.child(name)));
      names.replaceAll(name -> ClientPaths.toClient(path.child(name)).name());
    }
    return names;
  }
}
