package dev.muster.subscription;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One client on this node. It lasts across requests, for as long as it has a watch. Anonymous
 * callers with the same address, user agent and protocol are one client, in which each of their
 * concurrent polls has its own watch.
 *
 * <p>The client's monitor guards it and its watches, and package-private methods require it.
 */
public final class Client {
  final ClientTable table;

  /** The identity of the client's first request. Each watch has that of its latest one. */
  final ClientIdentity identity;

  /** The anonymous subscribers that are between two polls. */
  final Map<ClientWatch.Key, IdleSubscribers> idleSubscribers = HashMap.newHashMap(1);

  /** No watch expires before this time, so the sweep skips the client without locking it. */
  volatile long sweepAtMillis = Long.MAX_VALUE;

  /** Of the watches with one key, the open ones come first, and the last to have ended is last. */
  private final Map<ClientWatch.Key, SequencedSet<ClientWatch>> watches = HashMap.newHashMap(2);

  private final Map<Role, Integer> countByRole = new EnumMap<>(Role.class);
  private volatile @Nullable Object attachment;

  Client(ClientTable table, ClientIdentity identity) {
    this.table = table;
    this.identity = identity;
  }

  /** Returns the value that was last attached, or null. Thread-safe. */
  public @Nullable Object attachment() {
    return attachment;
  }

  /** Remembers a value between requests. It is lost with the client's last watch. Thread-safe. */
  public void attach(@Nullable Object value) {
    attachment = value;
  }

  /** Returns the watch with a key that was last to end, or else an open one, or else null. */
  @Nullable ClientWatch find(ClientWatch.Key key) {
    SequencedSet<ClientWatch> same = watches.get(key);
    return same == null ? null : same.getLast();
  }

  List<ClientWatch> watches(Predicate<ClientWatch> filter) {
    return watches.values().stream().flatMap(SequencedSet::stream).filter(filter).toList();
  }

  int count(Role role) {
    return countByRole.getOrDefault(role, 0);
  }

  boolean isEmpty() {
    return watches.isEmpty();
  }

  void add(ClientWatch watch) {
    watches.computeIfAbsent(watch.key, key -> LinkedHashSet.newLinkedHashSet(1)).add(watch);
    countByRole.merge(watch.key.role(), 1, Integer::sum);
  }

  /** Puts a watch in its place for {@link #find} and for the sweep, after a change. */
  void reorder(ClientWatch watch) {
    SequencedSet<ClientWatch> same = Objects.requireNonNull(watches.get(watch.key));
    if (watch.isOpen()) {
      same.addFirst(watch);
    } else {
      same.addLast(watch);
      sweepAtMillis = Math.min(sweepAtMillis, watch.expiresAtMillis());
    }
  }

  /** Removes a watch. With its last watch, the client leaves the table. */
  void remove(ClientWatch watch) {
    watches.computeIfPresent(
        watch.key, (key, same) -> same.remove(watch) && same.isEmpty() ? null : same);
    countByRole.merge(watch.key.role(), -1, Integer::sum);
    table.release(watch);
    watch.removed();
  }

  /** Removes the expired watches, and notes when the next one can expire. */
  void sweep(long nowMillis) {
    long nextMillis = Long.MAX_VALUE;
    for (ClientWatch watch : watches(each -> !each.isOpen())) {
      if (watch.expiresAtMillis() <= nowMillis) {
        remove(watch);
      } else {
        nextMillis = Math.min(nextMillis, watch.expiresAtMillis());
      }
    }
    sweepAtMillis = nextMillis;
    idleSubscribers
        .values()
        .removeIf(idle -> idle.prune(each -> each.expiresAtMillis() <= nowMillis));
  }
}
