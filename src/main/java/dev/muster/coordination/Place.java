package dev.muster.coordination;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where something that is coordinated by has its node: {@code
 * /muster/coordination/{namespace}/{collection}/{name}}. The node is a container: there from the
 * first use on, gone a while after the last.
 *
 * <p>It is decided about as a whole: whoever changes anything in it guards that by nothing in it
 * having changed since it was looked at. See {@code docs/decisions/0010-coordination.md}.
 *
 * @param collection such as {@code locks}
 */
public record Place(String namespace, String collection, String name) {
  /** What holds all places. */
  public static final Path ALL = NamespaceNodes.COORDINATION;

  private static final int DEPTH = 5;
  private static final int NAMESPACE = 2;
  private static final int COLLECTION = 3;
  private static final int NAME = 4;

  /** What holds the places of a namespace. */
  public static Path of(String namespace) {
    return ALL.child(namespace);
  }

  /** What holds all of a kind in a namespace. */
  public static Path of(String namespace, String collection) {
    return of(namespace).child(collection);
  }

  /** The place that a path is at or in; absent if it is in none. */
  public static @Nullable Place at(Path path) {
    return path.depth() >= DEPTH && path.isAtOrUnder(ALL)
        ? new Place(path.segment(NAMESPACE), path.segment(COLLECTION), path.segment(NAME))
        : null;
  }

  public Path path() {
    return of(namespace, collection).child(name);
  }

  /**
   * Its node; absent if nothing is known of it.
   *
   * @throws MusterException if the namespace does not exist
   */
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

  /** That all of it is as it was in this state. */
  public List<Guard> unchanged(State state) {
    Node node = state.tree().find(path());
    return node == null
        ? List.of(new Guard.Exists(NamespaceNodes.path(namespace)), new Guard.Absent(path()))
        : List.of(new Guard.Unchanged(path(), node.stat().subtreeRevision()));
  }

  /** What has to be made before anything can be created in it; nothing if it is there. */
  public List<Change> prepare(State state) {
    return state.tree().find(path()) == null ? prepare() : List.of();
  }

  /** As {@link #prepare(State)}, for who has not looked: what is there stays as it is. */
  public List<Change> prepare() {
    return List.of(
        new Change.Ensure(path().parent(), Life.persistent()),
        new Change.Ensure(path(), Life.container()));
  }
}
