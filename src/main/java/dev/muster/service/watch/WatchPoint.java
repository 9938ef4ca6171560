package dev.muster.service.watch;

import dev.muster.store.core.Path;
import dev.muster.store.watch.Scope;

/** A part of the tree to watch. */
public record WatchPoint(Scope scope, Path path) {
  public static WatchPoint node(Path path) {
    return new WatchPoint(Scope.NODE, path);
  }

  public static WatchPoint subtree(Path path) {
    return new WatchPoint(Scope.SUBTREE, path);
  }
}
