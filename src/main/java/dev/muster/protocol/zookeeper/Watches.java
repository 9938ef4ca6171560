package dev.muster.protocol.zookeeper;

import dev.muster.core.Acl;
import dev.muster.core.Event;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.discovery.InstanceKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.jspecify.annotations.Nullable;

/**
 * Who is told of what, as ZooKeeper's clients count on it: one watch for a node's data and
 * existence, one for its children, and a deletion is told once to whoever has both. Guarded by
 * {@link View}.
 */
final class Watches {
  static final int CREATED = 1;
  static final int DELETED = 2;
  static final int DATA_CHANGED = 3;
  static final int CHILDREN_CHANGED = 4;

  private static final int NOTIFICATION_XID = -1;
  private static final int CONNECTED = 3;

  /** Somebody who watches. Called under the view's lock: returns at once. */
  interface Watcher {
    /** Whether it may be told of a node at this path, with this list. */
    boolean mayHear(Path path, Acl acl);

    /** Has an event sent that happened in a revision. */
    void tell(long revision, byte[] event);

    long session();

    /** Events were missed: the client has to ask for its watches anew. */
    void missed();
  }

  final WatchTable<Watcher> data = new WatchTable<>();
  final WatchTable<Watcher> children = new WatchTable<>();

  boolean isEmpty() {
    return data.isEmpty() && children.isEmpty();
  }

  /** Tells of events, which lead to the state. */
  void fire(List<Event> events, State after) {
    for (Event event : events) {
      if (!Shown.isHidden(event.path())) {
        fire(event, after);
      } else if (CuratorInstances.isSettings(event.path())) {
        fireInstances(event.path().parent(), event.revision(), after);
      }
    }
  }

  private void fire(Event event, State after) {
    String path = ClientPaths.toClient(event.path()).toString();
    long revision = event.revision();
    Node node = event.node();
    switch (event.type()) {
      case DATA_CHANGED -> tell(data.trigger(path), DATA_CHANGED, event.path(), revision, node);
      case CREATED -> {
        tell(data.trigger(path), CREATED, event.path(), revision, node);
        fireParent(event.path(), revision, after);
      }
      case DELETED -> {
        Set<Watcher> told = data.trigger(path);
        Set<Watcher> both = new HashSet<>(told);
        tell(told, DELETED, event.path(), revision, node);
        Set<Watcher> more = children.trigger(path);
        more.removeAll(both);
        tell(more, DELETED, event.path(), revision, node);
        fireParent(event.path(), revision, after);
      }
      case ATTRIBUTES_CHANGED -> {
        // Others ZooKeeper does not have, or does not tell.
        if (InstanceKey.isInstance(event.path())) {
          tell(data.trigger(path), DATA_CHANGED, event.path(), revision, node);
        }
      }
    }
  }

  /** Reports a service's instances as changed: its weight rules decide which are enabled. */
  private void fireInstances(Path service, long revision, State after) {
    Node node = after.tree().find(service);
    if (node == null) {
      return;
    }
    for (Map.Entry<String, Node> instance : InstanceKey.instances(node).entrySet()) {
      if (instance.getValue().stat().createdRevision() < revision) {
        Path path = service.child(instance.getKey());
        tell(data.trigger(path.toString()), DATA_CHANGED, path, revision, instance.getValue());
      }
    }
  }

  private void fireParent(Path child, long revision, State after) {
    Path parent = child.parent();
    tell(
        children.trigger(ClientPaths.toClient(parent).toString()),
        CHILDREN_CHANGED,
        parent,
        revision,
        after.tree().find(parent));
  }

  /**
   * @param node whose list says who may be told; absent if it is gone
   */
  private static void tell(
      Set<Watcher> told, int type, Path path, long revision, @Nullable Node node) {
    if (told.isEmpty()) {
      return;
    }
    Acl acl = node == null ? Acl.OPEN : Acl.of(node);
    byte @Nullable [] frame = null;
    for (Watcher watcher : told) {
      if (watcher.mayHear(path, acl)) {
        frame =
            frame == null ? encode(type, ClientPaths.toClient(path).toString(), revision) : frame;
        watcher.tell(revision, frame);
      }
    }
  }

  /**
   * @param revision -1 for what is told late
   */
  static byte[] encode(int type, String path, long revision) {
    return Outbox.encode(
        new ReplyHeader(NOTIFICATION_XID, revision, KeeperCode.OK),
        new WatcherEvent(type, CONNECTED, path));
  }

  Set<Watcher> watchers() {
    Set<Watcher> all = new HashSet<>(data.watchers());
    all.addAll(children.watchers());
    return all;
  }

  /** Who watches each path, for whatever sort of event. */
  Map<String, Set<Watcher>> byPath() {
    Map<String, Set<Watcher>> all = new HashMap<>();
    data.byPath().forEach((path, each) -> all.put(path, new HashSet<>(each.keySet())));
    children
        .byPath()
        .forEach(
            (path, each) ->
                all.computeIfAbsent(path, first -> new HashSet<>()).addAll(each.keySet()));
    return all;
  }

  int count() {
    return data.size() + children.size();
  }

  /** What happened is not known any more: whoever watches has to begin anew. */
  void missed() {
    watchers().forEach(Watcher::missed);
  }

  /** Removes the modes of both sorts; false if the watcher had none of them there. */
  boolean remove(String path, Watcher watcher, int modes) {
    boolean ofData = data.remove(path, watcher, modes);
    boolean ofChildren = children.remove(path, watcher, modes);
    return ofData || ofChildren;
  }

  void removeAll(Watcher watcher) {
    data.removeAll(watcher);
    children.removeAll(watcher);
  }
}
