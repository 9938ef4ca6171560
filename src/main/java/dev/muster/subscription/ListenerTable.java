package dev.muster.subscription;

import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The configuration listeners of this node: one entry per request, however many items it watches.
 * Thread-safe and non-blocking.
 */
final class ListenerTable {
  /** A client that polls again sooner than this cannot have used another node in between. */
  private static final long SAME_NODE_MILLIS = 100;

  /** Matches a poll with the previous poll of the same client. */
  private record PollKey(
      @Nullable String client, String address, String agent, String query, long targetsHash) {
    /** A named client's batch polls replace each other even if their items differ. */
    static PollKey of(ClientIdentity identity, String query, WatchTargets targets) {
      String client = identity.client();
      return client == null
          ? new PollKey(null, identity.address(), identity.agent(), query, targets.pathsHash())
          : new PollKey(
              client, "", "", query, targets.isBatch() ? Long.MIN_VALUE : targets.pathsHash());
    }
  }

  /** All entries. Only this class modifies the set. */
  final Set<ListenerEntry> entries = ConcurrentHashMap.newKeySet();

  final UntrackedRequests untracked;
  private final LongSupplier clockMillis;
  private final AtomicInteger size = new AtomicInteger();

  /** Polls that got a response and whose clients are expected to poll again, oldest first. */
  private final Map<PollKey, Deque<ListenerEntry>> idle = new ConcurrentHashMap<>();

  private final AtomicInteger idleItems = new AtomicInteger();
  private final Set<String> arrivals = ConcurrentHashMap.newKeySet();

  ListenerTable(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    this.untracked = new UntrackedRequests(clockMillis);
  }

  int size() {
    return size.get();
  }

  /** Registers a request, or only counts it if it would exceed a limit. */
  Subscription subscribe(
      ClientIdentity identity, WatchKind kind, String query, WatchTargets targets) {
    PollKey key = PollKey.of(identity, query, targets);
    long now = clockMillis.getAsLong();
    ListenerEntry previous = kind == WatchKind.POLL ? takeIdle(key) : null;
    if (!reserve(targets, previous == null)) {
      if (previous != null) {
        remove(previous);
      }
      return untracked.add();
    }
    ListenerEntry entry = new ListenerEntry(identity, kind, query, targets, previous, now);
    entries.add(entry);
    if (previous != null) {
      entries.remove(previous);
      Heap.CLIENTS.unshare(previous.targets.sharedPaths());
    }
    boolean mayHaveMoved = previous == null || now - previous.lastSeenMillis >= SAME_NODE_MILLIS;
    if (mayHaveMoved) {
      addArrival(key.client);
    }
    return new Subscription() {
      @Override
      public void markSent(long revision) {
        entry.sent = revision;
      }

      @Override
      public void close() {
        if (entry.connected.compareAndSet(true, false)) {
          requestEnded(key, entry);
        }
      }
    };
  }

  /** Reserves memory for the list of items and, unless an entry is replaced, for a new entry. */
  private boolean reserve(WatchTargets targets, boolean needsEntry) {
    long bytes = targets.bytes();
    if (bytes > 0 && !Heap.CLIENTS.tryShare(targets.sharedPaths(), bytes)) {
      return false;
    }
    if (needsEntry
        && (size.incrementAndGet() > SubscriberLimits.LISTENERS_MAX
            || !Heap.CLIENTS.tryReserve(Use.SUBSCRIBERS, SubscriberLimits.ENTRY_BYTES))) {
      size.decrementAndGet();
      Heap.CLIENTS.unshare(targets.sharedPaths());
      return false;
    }
    return true;
  }

  /** Takes the newest idle entry, so that one whose client is gone can grow old and expire. */
  private @Nullable ListenerEntry takeIdle(PollKey key) {
    List<ListenerEntry> taken = new ArrayList<>(1);
    idle.computeIfPresent(
        key,
        (same, queue) -> {
          taken.add(queue.removeLast());
          idleItems.addAndGet(-taken.get(0).targets.unsharedPathCount());
          return queue.isEmpty() ? null : queue;
        });
    return taken.isEmpty() ? null : taken.get(0);
  }

  private void requestEnded(PollKey key, ListenerEntry entry) {
    entry.lastSeenMillis = clockMillis.getAsLong();
    int weight = entry.targets.unsharedPathCount();
    if (entry.kind != WatchKind.POLL || entry.sent == SubscriberStatus.NONE) {
      remove(entry);
    } else if (idleItems.addAndGet(weight) > SubscriberLimits.IDLE_ITEMS_MAX) {
      idleItems.addAndGet(-weight);
      remove(entry);
      untracked.add().close();
    } else {
      idle.compute(
          key,
          (same, existing) -> {
            Deque<ListenerEntry> queue = existing == null ? new ArrayDeque<>(1) : existing;
            queue.addLast(entry);
            return queue;
          });
    }
  }

  private void remove(ListenerEntry entry) {
    if (entries.remove(entry)) {
      size.decrementAndGet();
      Heap.CLIENTS.adjust(Use.SUBSCRIBERS, -SubscriberLimits.ENTRY_BYTES);
      Heap.CLIENTS.unshare(entry.targets.sharedPaths());
    }
  }

  void expire() {
    long cutoffMillis = clockMillis.getAsLong() - SubscriberLimits.RETENTION_MILLIS;
    idle.keySet().forEach(key -> removeIdle(key, cutoffMillis));
  }

  /** Removes the idle entries of clients that have moved to another node. */
  void removeMoved(Set<String> clients) {
    idle.keySet().stream()
        .filter(key -> key.client != null && clients.contains(key.client))
        .forEach(key -> removeIdle(key, Long.MAX_VALUE));
  }

  private void removeIdle(PollKey key, long cutoffMillis) {
    idle.computeIfPresent(
        key,
        (same, queue) -> {
          while (!queue.isEmpty() && queue.getFirst().lastSeenMillis <= cutoffMillis) {
            ListenerEntry entry = queue.removeFirst();
            idleItems.addAndGet(-entry.targets.unsharedPathCount());
            remove(entry);
          }
          return queue.isEmpty() ? null : queue;
        });
  }

  void addArrival(@Nullable String client) {
    if (client != null && arrivals.size() < SubscriberLimits.ARRIVALS_MAX) {
      arrivals.add(client);
    }
  }

  /** Returns the named clients that may have moved here from another node since the last call. */
  List<String> takeArrivals() {
    List<String> clients = List.copyOf(arrivals);
    clients.forEach(arrivals::remove);
    return clients;
  }
}
