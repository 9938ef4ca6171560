package dev.muster.store.replicated;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The random name of one history of revisions. A revision, an ETag or a fencing token has a meaning
 * only together with it.
 *
 * <p>A leader assigns the identity when it claims the leader tasks. A backup contains the identity
 * of its origin, which does not count in the restored cluster, so that cluster gets its own.
 */
public final class ClusterIdentity {
  private static final Path PATH = Path.of("/muster/identity");

  private ClusterIdentity() {}

  /** Returns the cluster's identity, or an empty string until a leader has assigned one. */
  public static String of(State state) {
    Node node = state.tree().find(PATH);
    return node == null || node.stat().modifiedRevision() < state.restoredRevision()
        ? ""
        : node.data().utf8();
  }

  /** Returns the changes that assign an identity, which are none if the cluster has one. */
  public static List<Change> assignIfMissing(State state) {
    return of(state).isEmpty()
        ? List.of(
            new Change.Put(
                PATH, Bytes.utf8(UUID.randomUUID().toString()), Change.attributes(Map.of())))
        : List.of();
  }
}
