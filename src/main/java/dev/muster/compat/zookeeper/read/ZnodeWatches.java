package dev.muster.compat.zookeeper.read;

import static dev.muster.compat.zookeeper.read.WatchEvent.CHILDREN_CHANGED;
import static dev.muster.compat.zookeeper.read.WatchEvent.CREATED;
import static dev.muster.compat.zookeeper.read.WatchEvent.DATA_CHANGED;
import static dev.muster.compat.zookeeper.read.WatchEvent.DELETED;

import dev.muster.compat.zookeeper.model.CuratorInstances;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.compat.zookeeper.model.ZnodeVisibility;
import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The data and child watches of all clients. A client with both on a node gets one event for its
 * deletion. Guarded by {@link ConsistentView}.
 */
final class ZnodeWatches {
  final WatchTable<ZnodeClient> data = new WatchTable<>();
  final WatchTable<ZnodeClient> children = new WatchTable<>();

  boolean isEmpty() {
    return data.isEmpty() && children.isEmpty();
  }

  void fire(List<Event> events, State before, State after) {
    Set<Path> services = new HashSet<>();
    for (Event event : events) {
      if (InstanceKey.isInstance(event.path()) && services.add(event.path().parent())) {
        fireFailover(event.path().parent(), event.revision(), before, after);
      }
      if (!ZnodeVisibility.isHidden(event.path())) {
        fire(event, after);
      } else if (CuratorInstances.isSettings(event.path())) {
        fireInstances(event.path().parent(), event.revision(), after);
      }
    }
  }

  private void fire(Event event, State after) {
    String path = ZnodePaths.toClient(event.path()).toString();
    long revision = event.revision();
    Node node = event.node();
    switch (event.type()) {
      case DATA_CHANGED -> fireData(path, event, after);
      case CREATED -> {
        deliver(data.trigger(path), CREATED, event.path(), revision, node);
        fireParent(event.path(), revision, after);
      }
      case DELETED -> {
        Set<ZnodeClient> triggered = data.trigger(path);
        triggered.addAll(children.trigger(path));
        deliver(triggered, DELETED, event.path(), revision, node);
        fireParent(event.path(), revision, after);
      }
      case ATTRIBUTES_CHANGED -> {
        // An instance's health is part of its data. ACL changes fire no watch.
        if (InstanceKey.isInstance(event.path())) {
          fireData(path, event, after);
        }
      }
    }
  }

  private void fireData(String path, Event event, State after) {
    deliver(data.trigger(path), DATA_CHANGED, event.path(), event.revision(), event.node());
    if (InstanceKey.isInstance(event.path()) && CuratorInstances.isForeign(event.node())) {
      fireParent(event.path(), event.revision(), after);
    }
  }

  /** Reports a service's instances as changed: its weight rules decide which are enabled. */
  private void fireInstances(Path service, long revision, State after) {
    Node node = after.tree().find(service);
    if (node == null) {
      return;
    }
    if (CuratorInstances.hasForeignInstances(service, node)) {
      deliver(children.trigger(service.toString()), CHILDREN_CHANGED, service, revision, node);
    }
    for (Map.Entry<String, Node> instance : InstanceKey.instances(node).entrySet()) {
      if (instance.getValue().stat().createdRevision() < revision) {
        Path path = service.child(instance.getKey());
        deliver(data.trigger(path.toString()), DATA_CHANGED, path, revision, instance.getValue());
      }
    }
  }

  /** Reports the other regions' instances that the start or end of a failover shows or hides. */
  private void fireFailover(Path service, long revision, State before, State after) {
    Node node = after.tree().find(service);
    Failover was = Failover.of(before.tree().find(service));
    Failover now = Failover.of(node);
    if (node == null || was == now) {
      return;
    }
    deliver(children.trigger(service.toString()), CHILDREN_CHANGED, service, revision, node);
    for (Map.Entry<String, Node> entry : InstanceKey.instances(node).entrySet()) {
      Node instance = entry.getValue();
      if (instance.stat().createdRevision() < revision
          && was.includes(instance) != now.includes(instance)) {
        Path path = service.child(entry.getKey());
        deliver(data.trigger(path.toString()), DATA_CHANGED, path, revision, instance);
      }
    }
  }

  private void fireParent(Path child, long revision, State after) {
    Path parent = child.parent();
    deliver(
        children.trigger(ZnodePaths.toClient(parent).toString()),
        CHILDREN_CHANGED,
        parent,
        revision,
        after.tree().find(parent));
  }

  private static void deliver(
      Set<ZnodeClient> triggered, int type, Path path, long revision, @Nullable Node node) {
    if (triggered.isEmpty()) {
      return;
    }
    Acl acl = node == null ? Acl.OPEN : Acl.of(node);
    var event = new WatchEvent(type, ZnodePaths.toClient(path).toString(), revision);
    for (ZnodeClient watcher : triggered) {
      if (mayNotify(watcher, path, acl)) {
        watcher.onEvent(revision, event);
      }
    }
  }

  static boolean mayNotify(ZnodeClient client, Path path, Acl acl) {
    return client.caller().isPermittedBy(acl, Acl.READ) && client.caller().canSee(path);
  }

  Set<ZnodeClient> watchers() {
    Set<ZnodeClient> all = new HashSet<>(data.watchers());
    all.addAll(children.watchers());
    return all;
  }

  Map<String, Set<Long>> sessionsByPath() {
    Map<String, Set<Long>> sessions = new TreeMap<>();
    for (WatchTable<ZnodeClient> table : List.of(data, children)) {
      table
          .byPath()
          .forEach((path, clients) -> {
            Set<Long> ids = sessions.computeIfAbsent(path, first -> new TreeSet<>());
            clients.keySet().forEach(client -> ids.add(client.sessionId()));
          });
    }
    return sessions;
  }

  int count() {
    return data.size() + children.size();
  }

  void removeAll(ZnodeClient watcher) {
    data.removeAll(watcher);
    children.removeAll(watcher);
  }
}
