package dev.muster.store.watch;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;

/** The changes that a watch on a path receives. */
public enum Scope {
  /** Changes to the node itself. */
  NODE,
  /** Changes to the node and its direct children. */
  CHILDREN,
  /** Changes to the node and all of its descendants. */
  SUBTREE;

  /** Returns whether a watch on {@code watched} receives changes to {@code changed}. */
  public boolean covers(Path watched, Path changed) {
    return switch (this) {
      case NODE -> changed.equals(watched);
      case CHILDREN ->
          changed.equals(watched) || (!changed.isRoot() && changed.parent().equals(watched));
      case SUBTREE -> changed.isAtOrUnder(watched);
    };
  }

  /**
   * Returns whether a watcher at this revision has missed nothing. A watcher from before a restore
   * may have seen changes that the restore undid, of which the tree has no trace.
   */
  public boolean isCurrent(State state, Path path, long revision) {
    long touched = lastChangeUpperBound(state, path);
    return revision < state.restoredRevision() ? touched == revision : touched <= revision;
  }

  /**
   * Returns an upper bound for the revision of the last change in this scope. It may be too high,
   * because for some changes the tree records only that something nearby changed.
   */
  public long lastChangeUpperBound(State state, Path path) {
    Node node = state.tree().root();
    for (int depth = 0; depth < path.depth(); depth++) {
      Node child = node.child(path.segment(depth));
      if (child == null) {
        // Creating or deleting the missing child would have updated this revision.
        return node.stat().childrenRevision();
      }
      node = child;
    }
    return this == NODE ? node.stat().modifiedRevision() : node.stat().subtreeRevision();
  }
}
