package dev.muster.compat.consul.kv;

import dev.muster.access.permission.Address;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.service.Addresses;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The collections that hold a namespace's locks, sessions and events. They are deleted with it. */
enum KvNodes {
  /** A node for each key that has been locked, with its holder and lock index. */
  LOCKS("consul-locks"),
  /** An expiring node for each key that cannot be locked yet. */
  LOCK_DELAYS("consul-lock-delays"),
  /** A node for each session, with a child for each key that it holds. */
  SESSIONS("consul-sessions"),
  EVENTS("consul-events");

  private final String collection;

  KvNodes(String collection) {
    this.collection = collection;
  }

  Path path(String namespace) {
    return PrimitiveKey.parentPath(namespace, collection);
  }

  /** Returns the path of a member. Its name may contain slashes. */
  Path path(String namespace, String name) {
    return path(namespace).child(Segments.encode(name));
  }

  Address address(String namespace) {
    return Addresses.namespace(namespace, collection);
  }

  SortedMap<String, Node> members(State state, String namespace) {
    return state.tree().children(path(namespace));
  }

  @Nullable Node find(State state, String namespace, String name) {
    return members(state, namespace).get(Segments.encode(name));
  }

  Change ensure(String namespace) {
    return new Change.Ensure(path(namespace), NodeLifetime.persistent());
  }
}
