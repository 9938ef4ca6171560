package dev.muster.store.core;

/** Determines when a tree node is deleted automatically. */
public sealed interface NodeLifetime {
  static NodeLifetime persistent() {
    return new Persistent();
  }

  static NodeLifetime container() {
    return new Container();
  }

  /** The node exists until a client deletes it. */
  record Persistent() implements NodeLifetime {}

  /** The leader deletes the node some time after its last child is deleted. */
  record Container() implements NodeLifetime {}

  /** The leader deletes the node once it has no children and has been unchanged for the TTL. */
  record Ttl(long ttlMillis) implements NodeLifetime {}

  /** The node is deleted when its session ends. It cannot have children. */
  record Ephemeral(long session) implements NodeLifetime {}

  /** Returns whether the leader must check the node for expiry. */
  default boolean isExpirable() {
    return this instanceof Container || this instanceof Ttl;
  }

  default boolean isEphemeral() {
    return this instanceof Ephemeral;
  }
}
