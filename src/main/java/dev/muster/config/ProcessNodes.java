package dev.muster.config;

import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.List;

/** Finds the nodes of a client's process records, without decoding them. */
public final class ProcessNodes {
  /** The attribute that the leader sets once the process has ended. */
  public static final String ENDED = "ended";

  /** Follows the client's name in a node's name. It cannot occur in a client's name. */
  private static final char SEPARATOR = ' ';

  private ProcessNodes() {}

  public static String name(String client, String application) {
    return client + SEPARATOR + Segments.encode(application);
  }

  /** Returns the client in a node's {@link #name}. */
  public static String client(String nodeName) {
    return nodeName.substring(0, nodeName.indexOf(SEPARATOR));
  }

  /** Returns a client's nodes, sorted by application. */
  public static List<Node> of(State state, String namespace, String client) {
    var all = state.tree().children(NamespaceNodes.processes(namespace));
    // A submap of a persistent map is a new tree, which costs more than these lookups.
    String prefix = client + SEPARATOR;
    List<Node> nodes = new ArrayList<>(1);
    for (var next = all.ceilingEntry(prefix);
        next != null && next.getKey().startsWith(prefix);
        next = all.higherEntry(next.getKey())) {
      nodes.add(next.getValue());
    }
    return nodes;
  }

  public static boolean isEnded(Node node) {
    return node.attributes().containsKey(ENDED);
  }

  /** Returns whether a client has a record that has not ended. */
  public static boolean isRunning(State state, String namespace, String client) {
    return of(state, namespace, client).stream().anyMatch(node -> !isEnded(node));
  }
}
