package dev.muster.cluster.history;

import java.util.List;

/**
 * The events that one watcher of a prefix received, in order.
 *
 * @param after the revision after which the watch started
 * @param upTo the revision up to which the watcher must have received every event
 */
public record WatchHistory(
    String name, String prefix, long after, long upTo, List<ObservedValue> seen) {
  public WatchHistory {
    seen = List.copyOf(seen);
  }
}
