package dev.muster.compat.zookeeper.model;

import dev.muster.access.permission.Verb;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which tree nodes are znodes. To a client, a hidden node does not exist. */
public final class ZnodeVisibility {
  private static final Set<String> INTERNAL = Set.of("muster", "history");

  private ZnodeVisibility() {}

  public static boolean isHidden(Path path) {
    return !path.isRoot() && (INTERNAL.contains(path.segment(0)) || isServiceMetadata(path));
  }

  public static boolean isService(Path path) {
    return path.depth() == InstanceKey.SERVICE_DEPTH && path.isAtOrUnder(InstanceKey.SERVICES);
  }

  private static boolean isServiceMetadata(Path path) {
    return path.depth() > InstanceKey.SERVICE_DEPTH
        && path.isAtOrUnder(InstanceKey.SERVICES)
        && !InstanceKey.isId(path.segment(InstanceKey.SERVICE_DEPTH))
        && !ZnodePaths.isEscaped(path);
  }

  /** Returns the node at a client path, or null if it is absent or hidden. */
  public static @Nullable Node find(State state, String text) {
    Path path = ZnodePaths.resolve(state, text);
    return path == null || isHidden(path) ? null : state.tree().find(path);
  }

  public static long nodesBelowRoot(Node root) {
    long nodes = 0;
    for (Map.Entry<String, Node> child : root.children().entrySet()) {
      nodes += INTERNAL.contains(child.getKey()) ? 0 : child.getValue().subtreeNodes();
    }
    return nodes;
  }

  /** Returns whether the caller's permissions hide none of a node's children. */
  public static boolean showsAllChildren(Path path, ZnodeCaller caller) {
    return caller.isAllowed(Verb.READ, path);
  }

  /** Returns the client-side names of the children that the caller may see. */
  public static List<String> children(Path path, Node node, ZnodeCaller caller) {
    List<String> names = new ArrayList<>(node.children().keySet());
    if (!showsAllChildren(path, caller)) {
      names.removeIf(name -> !caller.canSee(path.child(name)));
    }
    if (path.isRoot() || isService(path)) {
      names.removeIf(name -> isHidden(path.child(name)));
      names.replaceAll(name -> ZnodePaths.toClient(path.child(name)).name());
    }
    return names;
  }
}
