package dev.muster.subscription;

import dev.muster.store.memory.Heap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The clients on this node that read a service's instances without confirming them, such as those
 * of Eureka and DNS. Drains wait for them. Thread-safe.
 *
 * <p>A newer response does not prove that an older one is out of use: load balancers cache it, and
 * the processes at one address look like one client. So every response counts for a fixed time, and
 * a polling client's last response counts until the client is overdue.
 */
final class ServiceReaders {
  /** Responses that are closer together are stored as one, which bounds a reader's size. */
  private static final long BURST_MILLIS = 5_000;

  /**
   * Consecutive responses.
   *
   * @param revision the oldest of their revisions
   * @param usedUntilMillis when the last of them leaves the client's caches
   */
  private record Burst(long revision, long startMillis, long usedUntilMillis) {}

  private static final class Reader {
    final Deque<Burst> bursts = new ArrayDeque<>(2);
    boolean polls;
    long lastRevision;
    long lastMillis;
    long longestPauseMillis;

    void add(long revision, long nowMillis, long cacheMillis) {
      Burst last = bursts.peekLast();
      if (last != null) {
        longestPauseMillis = Math.max(longestPauseMillis, nowMillis - lastMillis);
      }
      if (last != null && nowMillis - last.startMillis < BURST_MILLIS) {
        bursts.removeLast();
        bursts.add(
            new Burst(
                Math.min(revision, last.revision), last.startMillis, nowMillis + cacheMillis));
      } else {
        bursts.removeIf(burst -> burst.usedUntilMillis <= nowMillis);
        bursts.add(new Burst(revision, nowMillis, nowMillis + cacheMillis));
      }
      lastRevision = revision;
      lastMillis = nowMillis;
    }

    boolean mayHoldOlderThan(long revision, long nowMillis) {
      long overdueMillis = Math.max(SubscriberLimits.RETENTION_MILLIS, 2 * longestPauseMillis);
      return (polls && lastRevision < revision && nowMillis - lastMillis < overdueMillis)
          || bursts.stream()
              .anyMatch(burst -> burst.revision < revision && nowMillis < burst.usedUntilMillis);
    }

    /** An overdue client is retained, so that its interval is known if it returns. */
    boolean isExpired(long nowMillis) {
      return nowMillis >= bursts.getLast().usedUntilMillis
          && (!polls || nowMillis - lastMillis >= SubscriberLimits.READ_RETENTION_MILLIS);
    }
  }

  /**
   * By the service's path in lower case, because Eureka and Consul clients ignore case. An inner
   * map is accessed only in a {@code compute} call.
   */
  private final Map<String, Map<ClientIdentity, Reader>> services = new ConcurrentHashMap<>();

  private final AtomicInteger size = new AtomicInteger();
  private final int sizeMax = Heap.scaled(SubscriberLimits.READS_MAX);
  private final UntrackedRequests untracked;
  private final LongSupplier clockMillis;

  ServiceReaders(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    this.untracked = new UntrackedRequests(clockMillis);
  }

  /** Records a response, or only counts it if a new reader would exceed the limit. */
  void add(ClientIdentity identity, String service, long revision, InstanceCaching caching) {
    services.compute(
        key(service),
        (same, existing) -> {
          Map<ClientIdentity, Reader> readers = existing == null ? new HashMap<>(4) : existing;
          Reader reader = readers.get(identity);
          if (reader == null) {
            if (size.get() >= sizeMax) {
              untracked.add().close();
              return existing;
            }
            size.incrementAndGet();
            reader = new Reader();
            readers.put(identity, reader);
          }
          reader.polls = caching.polls();
          reader.add(revision, clockMillis.getAsLong(), caching.millis());
          return readers;
        });
  }

  /**
   * Forgets a client that subscribes right after its first read, as a Consul client does to get an
   * index. Its subscription confirms for it from now on.
   */
  void removeSubscribed(ClientIdentity identity, String service) {
    long now = clockMillis.getAsLong();
    services.computeIfPresent(
        key(service),
        (same, readers) -> {
          Reader reader = readers.get(identity);
          if (reader != null
              && reader.longestPauseMillis < BURST_MILLIS
              && now - reader.bursts.getFirst().startMillis < BURST_MILLIS) {
            readers.remove(identity);
            size.decrementAndGet();
          }
          return readers.isEmpty() ? null : readers;
        });
  }

  void expire() {
    long now = clockMillis.getAsLong();
    Predicate<Reader> isExpired = reader -> reader.isExpired(now);
    for (String service : services.keySet()) {
      services.computeIfPresent(
          service,
          (same, readers) -> {
            int before = readers.size();
            readers.values().removeIf(isExpired);
            size.addAndGet(readers.size() - before);
            return readers.isEmpty() ? null : readers;
          });
    }
  }

  /**
   * Adds to a node's unconfirmed subscribers the readers of a service, or of its whole namespace,
   * that may still use data older than a revision.
   */
  SubscriptionListing<SubscriberStatus> addUnconfirmed(
      SubscriptionListing<SubscriberStatus> subscribers,
      ClusterSubscriptions.DrainCheck check,
      String node) {
    long now = clockMillis.getAsLong();
    List<SubscriberStatus> found = new ArrayList<>();
    String all = check.service().parent() + "/" + SubscriptionRegistry.ALL_SERVICES;
    for (String service : List.of(check.service().toString(), all)) {
      services.computeIfPresent(
          key(service),
          (same, readers) -> {
            readers.forEach((identity, reader) -> {
              if (reader.mayHoldOlderThan(check.revision(), now)) {
                found.add(status(identity, reader, now, node));
              }
            });
            return readers;
          });
    }
    List<SubscriberStatus> listed = new ArrayList<>(subscribers.entries());
    found.stream()
        .limit(SubscriberLimits.UNCONFIRMED_LISTED_MAX - listed.size())
        .forEach(listed::add);
    return SubscriptionListing.ofNode(
        listed, subscribers.total() + found.size(), 0, subscribers.untracked() + untracked.count());
  }

  private static SubscriberStatus status(
      ClientIdentity identity, Reader reader, long nowMillis, String node) {
    return new SubscriberStatus(
        identity,
        WatchKind.READ,
        identity.protocol(),
        SubscriberStatus.NONE,
        reader.lastRevision,
        false,
        Math.max(0, nowMillis - reader.lastMillis),
        node);
  }

  private static String key(String service) {
    return service.toLowerCase(Locale.ROOT);
  }
}
