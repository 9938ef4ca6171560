package dev.muster.client;

/**
 * Receives changes to a configuration item. A listener's callbacks run sequentially, in revision
 * order, on the client's listener executor. They may block and may call the client. A slow listener
 * skips to the latest content. Exceptions are logged.
 */
@FunctionalInterface
public interface ConfigListener {
  /**
   * Called with the initial content, if the item exists, and after each change. The initial content
   * may come from the cache; see {@link Config#isStale()}.
   */
  void changed(Config config);

  /**
   * Called if the item does not exist when the watch starts. Does nothing by default.
   *
   * @param revision the store revision at which the item was absent
   * @param isStale whether no server was reachable, so that this is the last known state
   */
  default void absent(String item, long revision, boolean isStale) {}

  /**
   * Called when the item is deleted. Does nothing by default, which keeps the last content in
   * effect.
   *
   * @param revision the store revision at which the item was absent
   * @param isStale whether the servers have become unreachable since the deletion was seen
   */
  default void deleted(String item, long revision, boolean isStale) {}

  /**
   * Called with unchanged content when {@link Config#isStale()} changes, because the servers became
   * unreachable or reachable again.
   */
  default void staleness(Config config) {}
}
