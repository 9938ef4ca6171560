package dev.muster.client;

/**
 * Receives changes to a service's instances. As with {@link ConfigListener}, callbacks run in order
 * on the client's listener executor, and a slow listener skips to the latest list.
 */
@FunctionalInterface
public interface ServiceListener {
  /** Called initially and after each change. The list may be empty, and initially stale. */
  void changed(ServiceInstances instances);

  /** Called with an unchanged list when the servers become unreachable or reachable again. */
  default void staleness(ServiceInstances instances) {}
}
