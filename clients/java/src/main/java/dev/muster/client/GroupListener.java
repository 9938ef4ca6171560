package dev.muster.client;

/**
 * Receives changes to a group's members. As with {@link ConfigListener}, callbacks run in order on
 * the client's listener executor, and a slow listener skips to the latest list.
 */
@FunctionalInterface
public interface GroupListener {
  /** Called initially and after each change. The group may be empty, and initially stale. */
  void changed(Group group);

  /** Called with an unchanged group when the servers become unreachable or reachable again. */
  default void staleness(Group group) {}
}
