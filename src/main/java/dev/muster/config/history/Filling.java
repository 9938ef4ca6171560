package dev.muster.config.history;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;

/**
 * Keeps a namespace that is being filled from serving empty or partial configurations.
 *
 * <p>The records of processes are deleted with their namespace, so the change that fills it again
 * cannot know which files belong together. A restore, and a change that needs several transactions,
 * therefore marks an empty namespace until its last transaction. The mark outlives a crash, and the
 * next such change that completes removes it.
 */
public final class Filling {
  private static final Path ALL = Path.of("/muster/filling");

  private Filling() {}

  /** Returns the path of a namespace's mark. */
  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  public static Change begin(String namespace) {
    return new Change.Ensure(path(namespace), NodeLifetime.persistent());
  }

  /** Returns the changes that remove the mark, whether or not it exists. */
  public static List<Change> end(String namespace) {
    return List.of(begin(namespace), new Change.Delete(path(namespace)));
  }

  public static boolean isMarked(State state, String namespace) {
    return state.tree().find(path(namespace)) != null;
  }

  /** Throws {@code namespace-not-filled} while a namespace is marked. */
  public static void requireFinished(State state, String namespace) {
    if (isMarked(state, namespace)) {
      throw new MusterException(
              ErrorCode.NAMESPACE_NOT_FILLED,
              "Namespace '%s' serves no configurations until an import or a restore has written all of its items. If that was interrupted, repeat it."
                  .formatted(namespace))
          .at(state.revision());
    }
  }

  /**
   * Throws {@code namespace-not-filled} if a caller has its configuration from an earlier namespace
   * of this name. Call it before you replace that configuration with an empty one.
   *
   * @param versions the versions that the caller has. 0 stands for none
   */
  public static void requireNoEarlierVersion(State state, String namespace, List<Long> versions) {
    Node node = NamespaceNodes.find(state, namespace);
    long created = node == null ? Long.MAX_VALUE : node.stat().createdRevision();
    if (versions.stream().anyMatch(version -> 0 < version && version < created)) {
      throw new MusterException(
              ErrorCode.NAMESPACE_NOT_FILLED,
              "Namespace '%s' was deleted, and has no file for this configuration yet. Restore the namespace, or publish one of the application's files."
                  .formatted(namespace))
          .at(state.revision());
    }
  }
}
