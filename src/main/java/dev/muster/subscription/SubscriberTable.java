package dev.muster.subscription;

import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The subscribers of one service on this node, and the drains that wait for them. Thread-safe. */
final class SubscriberTable {
  private record AnonymousKey(ClientIdentity identity, WatchKind kind, String query) {}

  /** A drain that waits until no subscriber can hold data older than its revision. */
  private record Waiter(
      long revision, Set<SubscriberEntry> unconfirmed, CompletableFuture<Boolean> done) {}

  /** Requests that exceeded the limit per service. */
  final UntrackedRequests untracked;

  private final UntrackedRequests untrackedOnNode;
  private final AtomicInteger entriesOnNode;
  private final LongSupplier clockMillis;
  private final Set<SubscriberEntry> entries = new LinkedHashSet<>();
  private final Map<String, Map<SubscriberStatus.Key, SubscriberEntry>> byClient = new HashMap<>();
  private final Map<AnonymousKey, IdleSubscribers> idleAnonymous = new HashMap<>();
  private final List<Waiter> waiters = new ArrayList<>();

  SubscriberTable(
      UntrackedRequests untrackedOnNode, AtomicInteger entriesOnNode, LongSupplier clockMillis) {
    this.untracked = new UntrackedRequests(clockMillis);
    this.untrackedOnNode = untrackedOnNode;
    this.entriesOnNode = entriesOnNode;
    this.clockMillis = clockMillis;
  }

  /** Registers a request, or only counts it if a new entry would exceed a limit. */
  synchronized Subscription subscribe(
      ClientIdentity identity, WatchKind kind, String query, long clientRevision) {
    String client = identity.client();
    SubscriberStatus.Key key =
        client == null ? null : new SubscriberStatus.Key(client, kind, query);
    SubscriberEntry entry =
        key == null ? takeIdle(new AnonymousKey(identity, kind, query), clientRevision) : find(key);
    if (entry == null) {
      boolean isNodeFull =
          entriesOnNode.get() >= SubscriberLimits.PER_NODE_MAX
              || !Heap.CLIENTS.fits(Use.SUBSCRIBERS, SubscriberLimits.ENTRY_BYTES);
      if (isNodeFull || entries.size() >= SubscriberLimits.PER_SERVICE_MAX) {
        Heap.CLIENTS.countRejection(Use.SUBSCRIBERS);
        return (isNodeFull ? untrackedOnNode : untracked).add();
      }
      entry = new SubscriberEntry(identity, kind, query);
      entries.add(entry);
      addToUsage(1);
      if (key != null) {
        byClient.computeIfAbsent(key.client(), name -> new HashMap<>(4)).put(key, entry);
      }
    }
    entry.openRequests++;
    entry.hasLeft = false;
    entry.lastSeenMillis = clockMillis.getAsLong();
    // A request without a revision confirms nothing: the previous response may have been lost.
    if (clientRevision != SubscriberStatus.NONE) {
      entry.confirmed = clientRevision;
    }
    updateWaiters(entry);
    return new OpenRequest(entry);
  }

  private @Nullable SubscriberEntry find(SubscriberStatus.Key key) {
    return byClient.getOrDefault(key.client(), Map.of()).get(key);
  }

  private @Nullable SubscriberEntry takeIdle(AnonymousKey key, long clientRevision) {
    IdleSubscribers idle = idleAnonymous.get(key);
    return idle == null || clientRevision == SubscriberStatus.NONE
        ? null
        : idle.take(clientRevision);
  }

  private void addToUsage(int addedEntries) {
    entriesOnNode.addAndGet(addedEntries);
    Heap.CLIENTS.adjust(Use.SUBSCRIBERS, addedEntries * SubscriberLimits.ENTRY_BYTES);
  }

  private final class OpenRequest implements Subscription {
    private final SubscriberEntry entry;
    private boolean closed;

    OpenRequest(SubscriberEntry entry) {
      this.entry = entry;
    }

    @Override
    public void markSent(long revision) {
      synchronized (SubscriberTable.this) {
        entry.firstSent = entry.firstSent == SubscriberStatus.NONE ? revision : entry.firstSent;
        entry.sent = Math.max(entry.sent, revision);
        updateWaiters(entry);
      }
    }

    @Override
    public void markCurrent(long revision) {
      confirm(entry, revision);
    }

    @Override
    public void close() {
      synchronized (SubscriberTable.this) {
        if (closed) {
          return;
        }
        closed = true;
        entry.openRequests--;
        entry.lastSeenMillis = clockMillis.getAsLong();
        if (entry.identity.client() == null) {
          var key = new AnonymousKey(entry.identity, entry.kind, entry.query);
          idleAnonymous.computeIfAbsent(key, absent -> new IdleSubscribers()).add(entry);
        }
        updateWaiters(entry);
      }
    }
  }

  /** Confirms a revision for all of a client's queries. Returns false if the client is unknown. */
  synchronized boolean confirm(String client, long revision) {
    for (SubscriberEntry entry : byClient.getOrDefault(client, Map.of()).values()) {
      entry.lastSeenMillis = clockMillis.getAsLong();
      confirm(entry, revision);
    }
    return byClient.containsKey(client);
  }

  private synchronized void confirm(SubscriberEntry entry, long revision) {
    entry.confirmed = Math.max(entry.confirmed, revision);
    updateWaiters(entry);
  }

  /** Stops waiting for a client until its next request. Returns false if it is unknown. */
  synchronized boolean unsubscribe(String client) {
    for (SubscriberEntry entry : byClient.getOrDefault(client, Map.of()).values()) {
      entry.hasLeft = true;
      updateWaiters(entry);
    }
    return byClient.containsKey(client);
  }

  /** Removes expired entries, and returns whether the table is now unused. */
  synchronized boolean expire() {
    long now = clockMillis.getAsLong();
    Predicate<SubscriberEntry> expired = entry -> entry.isExpired(now);
    int before = entries.size();
    if (entries.removeIf(expired)) {
      addToUsage(entries.size() - before);
      byClient
          .values()
          .removeIf(queries -> queries.values().removeIf(expired) && queries.isEmpty());
      idleAnonymous.values().removeIf(idle -> idle.prune(expired));
      waiters.forEach(waiter -> waiter.unconfirmed.removeIf(expired));
    }
    waiters.forEach(this::completeIfConfirmed);
    return entries.isEmpty() && waiters.isEmpty() && untracked.count() == 0;
  }

  /**
   * Waits until every subscriber has confirmed a revision, or until the timeout. The future
   * completes on the executor, so that no caller's code runs under this table's lock.
   */
  synchronized CompletableFuture<?> await(long revision, long timeoutMillis, Executor executor) {
    var waiter = new Waiter(revision, new HashSet<>(entries), new CompletableFuture<>());
    waiter.unconfirmed.removeIf(entry -> !entry.mayHoldOlderThan(revision));
    waiters.add(waiter);
    completeIfConfirmed(waiter);
    return waiter
        .done
        .completeOnTimeout(false, timeoutMillis, TimeUnit.MILLISECONDS)
        .thenRunAsync(() -> removeWaiter(waiter), executor);
  }

  private synchronized void removeWaiter(Waiter waiter) {
    waiters.removeIf(other -> other == waiter);
  }

  private void updateWaiters(SubscriberEntry entry) {
    for (Waiter waiter : waiters) {
      if (entry.mayHoldOlderThan(waiter.revision)) {
        waiter.unconfirmed.add(entry);
      } else if (waiter.unconfirmed.remove(entry)) {
        completeIfConfirmed(waiter);
      }
    }
  }

  private void completeIfConfirmed(Waiter waiter) {
    if (waiter.unconfirmed.isEmpty() && untracked.count() + untrackedOnNode.count() == 0) {
      waiter.done.complete(true);
    }
  }

  /** Lists up to {@code limit} of the matching entries, and counts all of them. */
  synchronized SubscriptionListing<SubscriberStatus> list(
      Predicate<SubscriberEntry> filter, int limit, String node) {
    long now = clockMillis.getAsLong();
    List<SubscriberEntry> matches = entries.stream().filter(filter).toList();
    var statuses = matches.stream().limit(limit).map(entry -> entry.status(now, node)).toList();
    return SubscriptionListing.ofNode(
        statuses, matches.size(), 0, untracked.count() + untrackedOnNode.count());
  }

  /** Returns the status of each of these subscriptions that exists on this node. */
  synchronized SubscriptionListing<SubscriberStatus> lookUp(
      List<SubscriberStatus.Key> keys, String node) {
    List<SubscriberStatus> found = new ArrayList<>();
    for (SubscriberStatus.Key key : keys) {
      SubscriberEntry entry = find(key);
      if (entry != null) {
        found.add(entry.status(clockMillis.getAsLong(), node));
      }
    }
    return SubscriptionListing.ofNode(found, found.size(), 0, 0);
  }
}
