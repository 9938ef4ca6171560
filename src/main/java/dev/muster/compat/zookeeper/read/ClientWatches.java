package dev.muster.compat.zookeeper.read;

import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeVisibility;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import org.jspecify.annotations.Nullable;

/** One client's watches. Valid only inside {@link ConsistentView#withWatches}. */
public final class ClientWatches {
  private final State state;
  private final ZnodeWatches watches;
  private final ZnodeClient client;

  /** The kinds of watch, in the order of ZooKeeper's {@code WatcherType}. */
  public enum WatchType {
    CHILDREN(0, WatchMode.ONCE),
    DATA(WatchMode.ONCE, 0),
    ANY(WatchMode.ANY, WatchMode.ANY),
    PERSISTENT(WatchMode.PERSISTENT, WatchMode.PERSISTENT),
    RECURSIVE(WatchMode.RECURSIVE, 0);

    private final int dataModes;
    private final int childModes;

    WatchType(int dataModes, int childModes) {
      this.dataModes = dataModes;
      this.childModes = childModes;
    }
  }

  ClientWatches(State state, ZnodeWatches watches, ZnodeClient client) {
    this.state = state;
    this.watches = watches;
    this.client = client;
  }

  public ZnodeReader reader() {
    return new ZnodeReader(state, client, watches);
  }

  public void add(@Nullable String path, WatchType type) {
    if (path == null) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    if (type.dataModes != 0) {
      watches.data.add(path, client, type.dataModes);
    }
    if (type.childModes != 0) {
      watches.children.add(path, client, type.childModes);
    }
  }

  /** Fails with {@code NO_WATCHER} unless the client has such a watch. */
  public void check(String path, WatchType type) {
    if ((watches.data.modes(path, client) & type.dataModes) == 0
        && (watches.children.modes(path, client) & type.childModes) == 0) {
      throw new ZnodeException(KeeperCode.NO_WATCHER);
    }
  }

  public void remove(String path, WatchType type) {
    check(path, type);
    watches.data.remove(path, client, type.dataModes);
    watches.children.remove(path, client, type.childModes);
  }

  /**
   * Restores a reconnected client's watches, and disconnects the client if they exceed a limit. It
   * would ignore an error response, and wait for events that never come.
   */
  public void restoreAll(Runnable restoration) {
    try {
      restoration.run();
    } catch (ZnodeException error) {
      if (error.code() == KeeperCode.QUOTA_EXCEEDED) {
        client.onEventsLost();
      }
      throw error;
    }
  }

  /** Restores a data or child watch after a reconnection, or fires it if a change was missed. */
  public void restore(String path, WatchType type, long seenRevision) {
    Node node = ZnodeVisibility.find(state, path);
    if (node == null) {
      fire(WatchEvent.DELETED, path, Acl.OPEN);
    } else if (type == WatchType.CHILDREN && childrenRevision(path, node) > seenRevision) {
      fire(WatchEvent.CHILDREN_CHANGED, path, Acl.of(node));
    } else if (type == WatchType.DATA
        && (node.stat().modifiedRevision() > seenRevision
            || CuratorInstances.mayHaveFailedOver(
                state, ZnodePaths.resolve(state, path), node, seenRevision)
            || CuratorInstances.mayHaveNewRules(
                state, ZnodePaths.resolve(state, path), seenRevision))) {
      fire(WatchEvent.DATA_CHANGED, path, Acl.of(node));
    } else {
      add(path, type);
    }
  }

  private long childrenRevision(String path, Node node) {
    return CuratorInstances.hasForeignInstances(ZnodePaths.resolve(state, path), node)
        ? node.stat().subtreeRevision()
        : node.stat().childrenRevision();
  }

  /** Like {@link #restore}, for a node that did not exist. */
  public void restoreExists(String path) {
    Node node = ZnodeVisibility.find(state, path);
    if (node == null) {
      add(path, WatchType.DATA);
    } else {
      fire(WatchEvent.CREATED, path, Acl.of(node));
    }
  }

  private void fire(int type, String text, Acl acl) {
    Path path = ZnodePaths.resolve(state, text);
    if (path == null || ZnodeWatches.mayNotify(client, path, acl)) {
      client.onEvent(state.revision(), new WatchEvent(type, text, -1));
    }
  }
}
