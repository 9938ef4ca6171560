package dev.muster.subscription;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Matches an anonymous poll with the entry of the same client's previous poll. Holds the idle
 * entries that share an address, user agent, kind and query, so only their revisions differ.
 * Guarded by their {@link Client}.
 */
final class IdleSubscribers {
  /** Entries that confirmed everything they were sent, by the confirmed revision. */
  private final NavigableMap<Long, Deque<Subscriber>> confirmed = new TreeMap<>();

  /** The other entries, by the revision that they were sent. */
  private final NavigableMap<Long, Deque<Subscriber>> unconfirmed = new TreeMap<>();

  void add(Subscriber entry) {
    (entry.confirmed >= entry.sent ? confirmed : unconfirmed)
        .computeIfAbsent(Math.max(entry.sent, entry.confirmed), revision -> new ArrayDeque<>())
        .add(entry);
  }

  /** Removes and returns the best match for a client that has a revision, or null if none fits. */
  @Nullable Subscriber take(long revision) {
    // Checked first, so that a repeated confirmation is not credited to another client.
    if (confirmed.containsKey(revision)) {
      return take(confirmed, revision);
    }
    for (var entries : List.of(unconfirmed, confirmed)) {
      Long floor = entries.floorKey(revision);
      if (floor != null) {
        return take(entries, floor);
      }
    }
    // The last response may have been lost, so that the client retries with its old revision.
    var later = unconfirmed.higherEntry(revision);
    return later != null && later.getValue().element().confirmed == revision
        ? take(unconfirmed, later.getKey())
        : null;
  }

  private static Subscriber take(Map<Long, Deque<Subscriber>> entries, long revision) {
    Deque<Subscriber> queue = Objects.requireNonNull(entries.get(revision));
    if (queue.size() == 1) {
      entries.remove(revision);
    }
    return queue.remove();
  }

  /** Removes the matching entries, and returns whether none are left. */
  boolean prune(Predicate<Subscriber> expired) {
    for (var entries : List.of(confirmed, unconfirmed)) {
      entries.values().removeIf(queue -> queue.removeIf(expired) && queue.isEmpty());
    }
    return confirmed.isEmpty() && unconfirmed.isEmpty();
  }
}
