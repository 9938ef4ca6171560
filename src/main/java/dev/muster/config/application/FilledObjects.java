package dev.muster.config.application;

import dev.muster.config.JsonRecords;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The configurations that a bridge keeps in ConfigMaps and Secrets. Their pods never ask Muster, so
 * the bridge records them in a child of its node. A record lapses when the bridge's definition
 * changes, until the bridge writes it again.
 */
public final class FilledObjects {
  private static final String NODE = "filled";

  private record Request(String app, List<String> profiles, SortedMap<String, String> labels) {}

  private FilledObjects() {}

  /** Returns the configurations that the bridges of a namespace fill. */
  public static Set<ClientSpec> in(State state, String namespace) {
    return state.tree().children(NamespaceNodes.bridges(namespace)).values().stream()
        .flatMap(bridge -> of(bridge, namespace).stream())
        .collect(Collectors.toSet());
  }

  /** Returns the configurations that one bridge fills. */
  public static Set<ClientSpec> of(Node bridge, String namespace) {
    Node node = bridge.child(NODE);
    return node == null || node.stat().modifiedRevision() < bridge.stat().modifiedRevision()
        ? Set.of()
        : Stream.of(JsonRecords.decode(node.data(), Request[].class))
            .map(at -> ClientSpec.of(namespace, at.app, at.profiles).withLabels(at.labels))
            .collect(Collectors.toSet());
  }

  /** Returns the change that replaces a bridge's record. */
  public static Change put(Path bridge, Set<ClientSpec> clients) {
    List<Request> requests =
        clients.stream().map(at -> new Request(at.app(), at.profiles(), at.labels())).toList();
    return new Change.Put(bridge.child(NODE), JsonRecords.encode(requests), TreePMap.empty());
  }
}
