package dev.muster.discovery.bridge;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bridge in one state. The node {@code /muster/bridges/{namespace}/{name}} holds the {@link
 * Definition}, and its children hold what the leader has recorded.
 */
public record Bridge(String namespace, String name, Node node, Definition definition) {
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * A registry that the bridge connects to.
   *
   * @param credential encrypted under {@link #credentialOwner}, or empty
   * @param generation increases when the bridge is pointed at another registry
   */
  public record Target(BridgeSettings settings, String credential, int generation) {}

  /** An earlier target that may still have copies. */
  public record Retired(Target target, long sinceMillis) {}

  /**
   * The stored definition.
   *
   * @param id the random id in the marks of the bridge's copies
   * @param deleted whether the bridge exists only until its copies are removed
   */
  public record Definition(String id, Target target, List<Retired> retired, boolean deleted) {}

  public static @Nullable Bridge find(State state, String namespace, String name) {
    Node node = state.tree().find(path(namespace, name));
    return node == null ? null : of(namespace, name, node);
  }

  /** Returns a namespace's bridges by name, including those that are being deleted. */
  public static List<Bridge> list(State state, String namespace) {
    Node all = state.tree().find(NamespaceNodes.bridges(namespace));
    return all == null
        ? List.of()
        : all.children().entrySet().stream()
            .map(child -> of(namespace, child.getKey(), child.getValue()))
            .toList();
  }

  /** Returns the bridges of all namespaces. */
  public static List<Bridge> list(State state) {
    Node all = state.tree().find(NamespaceNodes.BRIDGES);
    return all == null
        ? List.of()
        : all.children().keySet().stream().flatMap(name -> list(state, name).stream()).toList();
  }

  public static Path path(String namespace, String name) {
    return NamespaceNodes.bridges(namespace).child(name);
  }

  /** Returns the name under which a bridge's credentials are encrypted. */
  public static String credentialOwner(String name) {
    return "bridges/" + name + "/credential";
  }

  public Path path() {
    return path(namespace, name);
  }

  public BridgeSettings settings() {
    return definition.target.settings;
  }

  /** Returns the revision that last changed the definition. */
  public long revision() {
    return node.stat().modifiedRevision();
  }

  public Guard definitionUnchanged() {
    return new Guard.Modified(path(), revision());
  }

  static Change put(Path path, Object value) {
    return new Change.Put(
        path, Bytes.utf8(JSON.valueToTree(value).toString()), Change.attributes(Map.of()));
  }

  private static Bridge of(String namespace, String name, Node node) {
    return new Bridge(namespace, name, node, decode(node, Definition.class));
  }

  private static <T> T decode(Node node, Class<T> type) {
    try {
      return JSON.readValue(node.data().array(), type);
    } catch (IOException corrupt) {
      throw new UncheckedIOException(corrupt);
    }
  }
}
