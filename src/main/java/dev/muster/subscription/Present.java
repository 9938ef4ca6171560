package dev.muster.subscription;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;

/** What there is at one moment on a node, for those who follow it. */
record Present(State state, Items items, long now, String node) {

  long newest() {
    return state.revision();
  }

  long item(String path) {
    return items.revision(state, Path.trusted(path));
  }

  /** Whether a revision is that of another content of an item, which some are given. */
  boolean isOfRollout(String path, long revision) {
    return revision > 0 && items.ofRollout(state, Path.trusted(path)) == revision;
  }

  /** Of the folder that holds all with a prefix: that is what its followers know. */
  long prefix(String prefix) {
    return state.tree().subtreeRevision(Path.trusted(prefix.substring(0, prefix.lastIndexOf('/'))));
  }

  long service(Path path) {
    Node service = state.tree().find(path);
    return service == null ? 0 : service.stat().subtreeRevision();
  }

  long of(Listener listener, int index) {
    String path = listener.followed.path(index);
    return listener.isPrefix() ? prefix(path) : item(path);
  }
}
