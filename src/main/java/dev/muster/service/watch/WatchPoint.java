package dev.muster.service.watch;

import dev.muster.store.core.Path;
import dev.muster.store.watch.Scope;

/** A part of the tree to watch. */
public record WatchPoint(Scope scope, Path path) {
  /** Stands for no part, if a query names its inputs itself or has none. */
  public static final WatchPoint NONE = new WatchPoint(Scope.NODE, Path.ROOT);

  @SuppressWarnings("ReferenceEquality") // A watch of the root is equal to it.
  boolean isNone() {
    return this == NONE;
  }

  public static WatchPoint node(Path path) {
    return new WatchPoint(Scope.NODE, path);
  }

  public static WatchPoint subtree(Path path) {
    return new WatchPoint(Scope.SUBTREE, path);
  }
}
