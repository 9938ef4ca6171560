package dev.muster.subscription;

import dev.muster.subscription.ClientSummary.TargetType;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The instances of a service that were sent to a client that does not confirm them, such as those
 * of Eureka and DNS. Drains wait until they are out of use.
 *
 * <p>A newer response does not prove that an older one is out of use: load balancers cache it, and
 * the processes at one address look like one client. So every response counts for a fixed time, and
 * a polling client's last response counts until the client is overdue.
 */
final class InstanceCache extends ClientWatch {
  /** Responses that are closer together are stored as one, which bounds the size of this object. */
  private static final long BURST_MILLIS = 5_000;

  /**
   * Consecutive responses.
   *
   * @param revision the oldest of their revisions
   * @param usedUntilMillis when the last of them leaves the client's caches
   */
  private record Burst(long revision, long startMillis, long usedUntilMillis) {}

  private final Deque<Burst> bursts = new ArrayDeque<>(2);
  private boolean polls;
  private long longestPauseMillis;

  private InstanceCache(Client client, Key key) {
    super(client, key);
  }

  /** A drain shows the protocol in place of a query. */
  private static Key key(ClientIdentity caller, String service) {
    return new Key(
        Role.CACHE, TargetType.SERVICE, service, WatchKind.READ, caller.protocol(), caller);
  }

  /** Records a response, or only counts it if a new cache would exceed the limit. */
  static Subscription add(
      Client client,
      ClientIdentity caller,
      String service,
      long revision,
      InstanceCaching caching) {
    Key key = key(caller, service);
    InstanceCache cache =
        client.find(key) instanceof InstanceCache known ? known : new InstanceCache(client, key);
    cache.add(revision, caching, client.table.nowMillis());
    return cache.open(caller);
  }

  private void add(long revision, InstanceCaching caching, long nowMillis) {
    Burst last = bursts.peekLast();
    long usedUntilMillis = nowMillis + caching.millis();
    if (last != null) {
      longestPauseMillis = Math.max(longestPauseMillis, nowMillis - lastSeenMillis);
    }
    if (last != null && nowMillis - last.startMillis < BURST_MILLIS) {
      bursts.removeLast();
      bursts.add(new Burst(Math.min(revision, last.revision), last.startMillis, usedUntilMillis));
    } else {
      bursts.removeIf(burst -> burst.usedUntilMillis <= nowMillis);
      bursts.add(new Burst(revision, nowMillis, usedUntilMillis));
    }
    polls = caching.polls();
    sent = revision;
  }

  /**
   * Removes the cache of a client that subscribes right after its first read, as a Consul client
   * does to get an index. Its subscription confirms for it from now on.
   */
  static void removeSubscribed(Client client, ClientIdentity caller, String service) {
    if (client.count(Role.CACHE) > 0
        && client.find(key(caller, service)) instanceof InstanceCache cache
        && !cache.isOpen()
        && cache.longestPauseMillis < BURST_MILLIS
        && client.table.nowMillis() - cache.bursts.getFirst().startMillis < BURST_MILLIS) {
      client.remove(cache);
    }
  }

  @Override
  boolean mayHoldOlderThan(long revision) {
    long nowMillis = client.table.nowMillis();
    long overdueMillis = Math.max(SubscriberLimits.RETENTION_MILLIS, 2 * longestPauseMillis);
    return (polls && sent < revision && nowMillis - lastSeenMillis < overdueMillis)
        || bursts.stream()
            .anyMatch(burst -> burst.revision < revision && nowMillis < burst.usedUntilMillis);
  }

  /** An overdue client stays a consumer for a while, and its interval is known if it returns. */
  @Override
  long expiresAtMillis() {
    return Math.max(
        bursts.getLast().usedUntilMillis, lastSeenMillis + SubscriberLimits.READ_RETENTION_MILLIS);
  }
}
