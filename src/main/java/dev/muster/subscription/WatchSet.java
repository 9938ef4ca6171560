package dev.muster.subscription;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * An index of the {@link ClientTable}: the watches of one role, on the node or for one service. It
 * has a limit, and counts the requests that found no room as untracked. Thread-safe.
 */
final class WatchSet {
  final Set<ClientWatch> watches = ConcurrentHashMap.newKeySet();
  private final int sizeMax;
  private final LongSupplier clockMillis;
  private int untrackedOpen;
  private int untracked;
  private long untrackedUntilMillis = Long.MIN_VALUE;

  WatchSet(int sizeMax, LongSupplier clockMillis) {
    this.sizeMax = sizeMax;
    this.clockMillis = clockMillis;
  }

  boolean isFull() {
    return watches.size() >= sizeMax;
  }

  /** Copies the matching watches. The filter runs under the monitor of each watch's client. */
  List<WatchState> states(Predicate<ClientWatch> filter) {
    List<WatchState> states = new ArrayList<>();
    for (ClientWatch watch : watches) {
      synchronized (watch.client) {
        if (filter.test(watch)) {
          states.add(watch.state());
        }
      }
    }
    return states;
  }

  synchronized Subscription addUntracked() {
    untrackedOpen++;
    untracked++;
    AtomicBoolean closed = new AtomicBoolean();
    return () -> {
      if (closed.compareAndSet(false, true)) {
        endUntracked();
      }
    };
  }

  private synchronized void endUntracked() {
    untrackedOpen--;
    untrackedUntilMillis = clockMillis.getAsLong() + SubscriberLimits.RETENTION_MILLIS;
  }

  /** Returns a count that resets once all the requests would have expired if tracked. */
  synchronized int untracked() {
    if (untrackedOpen == 0 && clockMillis.getAsLong() >= untrackedUntilMillis) {
      untracked = 0;
    }
    return untracked;
  }
}
