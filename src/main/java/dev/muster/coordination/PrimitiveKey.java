package dev.muster.coordination;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a coordination primitive, stored at {@code
 * /muster/coordination/{namespace}/{collection}/{name}}, where the collection is for example {@code
 * locks}. That node is a container: it is created on first use and garbage-collected some time
 * after it becomes empty.
 *
 * <p>A write is guarded by the revision of the primitive's whole subtree. See {@code
 * docs/internals/decisions/0010-coordination.md}.
 */
public record PrimitiveKey(String namespace, String collection, String name) {
  public static final Path ROOT = NamespaceNodes.COORDINATION;

  private static final int DEPTH = 5;
  private static final int NAMESPACE_INDEX = 2;
  private static final int COLLECTION_INDEX = 3;
  private static final int NAME_INDEX = 4;

  public static Path parentPath(String namespace) {
    return ROOT.child(namespace);
  }

  public static Path parentPath(String namespace, String collection) {
    return parentPath(namespace).child(collection);
  }

  /** Returns the key of the primitive that contains the path, or null. */
  public static @Nullable PrimitiveKey containing(Path path) {
    return path.depth() >= DEPTH && path.isAtOrUnder(ROOT)
        ? new PrimitiveKey(
            path.segment(NAMESPACE_INDEX), path.segment(COLLECTION_INDEX), path.segment(NAME_INDEX))
        : null;
  }

  public Path path() {
    return parentPath(namespace, collection).child(name);
  }

  /** Returns the primitive's node, or null if it is unused. Fails if the namespace is missing. */
  public @Nullable Node find(State state) {
    if (!NamespaceNodes.exists(state, namespace)) {
      throw unknownNamespace();
    }
    return state.tree().find(path());
  }

  public MusterException unknownNamespace() {
    return new MusterException(
        ErrorCode.UNKNOWN_NAMESPACE,
        "Namespace '" + namespace + "' does not exist. Create it first.");
  }

  /** Returns guards that fail if anything in the primitive changes after this state. */
  public List<Guard> unchangedGuards(State state) {
    Node node = state.tree().find(path());
    return node == null
        ? List.of(new Guard.Exists(NamespaceNodes.path(namespace)), new Guard.Absent(path()))
        : List.of(new Guard.Unchanged(path(), node.stat().subtreeRevision()));
  }

  /** Returns the changes that create the primitive's node, or none if it exists. */
  public List<Change> ensureNode(State state) {
    return state.tree().find(path()) == null ? ensureNode() : List.of();
  }

  /** Returns changes that create the primitive's node unless it exists at commit. */
  public List<Change> ensureNode() {
    return List.of(
        new Change.Ensure(path().parent(), NodeLifetime.persistent()),
        new Change.Ensure(path(), NodeLifetime.container()));
  }
}
