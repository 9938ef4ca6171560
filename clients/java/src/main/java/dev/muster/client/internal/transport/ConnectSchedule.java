package dev.muster.client.internal.transport;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a request without a connection may cause another TLS connection attempt. A server
 * with a long queue looks like a frozen one, so a slow attempt is not ended, but joined by a few
 * others. Not thread-safe.
 */
final class ConnectSchedule {
  static final long NEVER = Long.MAX_VALUE;

  /** How long before the end of a lease its last attempt starts. TCP repeats a SYN after 1 s. */
  static final long LAST_ATTEMPT_MILLIS = 1_200;

  /** The connect timeouts until the second and the third attempt at a client's only URL. */
  private static final List<Integer> REPEAT_FACTORS = List.of(3, 12);

  /** The connect timeouts until a further server is tried, once most servers have an attempt. */
  private static final int MAJORITY_FACTOR = 10;

  /**
   * A request that waits for a connection.
   *
   * @param patienceMillis the longest time that it can afford to wait for one server alone
   */
  record Request(Call call, long sinceMillis, long patienceMillis) {
    boolean isHeartbeat() {
      return call.category() == Call.Category.LEASE;
    }
  }

  private final Collection<Server> servers;
  private final Latency latency;
  private final long connectTimeoutMillis;
  private final BiConsumer<Server, Pool> connect;

  ConnectSchedule(
      Collection<Server> servers,
      Latency latency,
      long connectTimeoutMillis,
      BiConsumer<Server, Pool> connect) {
    this.servers = servers;
    this.latency = latency;
    this.connectTimeoutMillis = connectTimeoutMillis;
    this.connect = connect;
  }

  /** Starts an attempt if one is due, and returns until when to wait for this server alone. */
  long advance(Request request, Server server, boolean hasAlternative, long now) {
    Pool pool = server.isConnected(now) ? server.poolFor(request.call) : server.requests;
    boolean isBusy = pool == server.requests && server.isConnected(now);
    if (pool.attempts() == 0) {
      boolean isSlow = isBusy && (latency.isSlow() || pool.isStalled(now));
      long dueMillis;
      if (isSlow) {
        dueMillis = slowMillis(request, pool);
      } else if (isBusy) {
        dueMillis = pool.growthMillis(request.sinceMillis, request.patienceMillis);
      } else {
        dueMillis = nextServerMillis(now);
      }
      if (dueMillis > now || (isSlow && hasAlternative)) {
        return dueMillis;
      }
      connect.accept(server, pool);
    }
    if (pool == server.polls && request.call.category() == Call.Category.POLL) {
      return NEVER; // Short polls stand in for it until then.
    }
    long stepMillis =
        Math.min(Math.max(connectTimeoutMillis, latency.toleranceMillis()), request.patienceMillis);
    if (servers.size() > 1) {
      return Math.max(
          pool.attemptedMillis() + stepMillis,
          isBusy ? request.sinceMillis + request.patienceMillis : now);
    }
    // The only URL may be a load balancer, which can give the next attempt to another node.
    if (repeatMillis(request, pool, stepMillis) <= now) {
      connect.accept(server, pool);
    }
    return repeatMillis(request, pool, stepMillis);
  }

  /**
   * Returns the server that gets one more attempt for a lease that is about to end, or null unless
   * only old attempts are pending. Those may have lost their packets in an outage that is over, and
   * TCP repeats packets ever more slowly.
   */
  static @Nullable Server lastResort(List<Server> candidates, long now) {
    boolean isStuck =
        candidates.stream().anyMatch(server -> server.requests.attempts() > 0)
            && candidates.stream()
                .noneMatch(
                    server -> server.isConnected(now) || hasRecentAttempt(server.requests, now));
    return isStuck
        ? Collections.min(candidates, Comparator.comparingInt(server -> server.requests.attempts()))
        : null;
  }

  private static boolean hasRecentAttempt(Pool pool, long now) {
    return pool.attempts() > 0 && now - pool.attemptedMillis() < Backoff.BASE_MILLIS;
  }

  /**
   * Returns when another server may get an attempt. If the cluster works, one of a majority will
   * respond, so further attempts are likely only to add to its load. After an outage of all
   * servers, the whole fleet is connecting, so none is added until one of them ends.
   */
  private long nextServerMillis(long now) {
    List<Pool> trying =
        servers.stream()
            .map(server -> server.requests)
            .filter(pool -> pool.attempts() > 0)
            .toList();
    if (trying.size() <= servers.size() / 2) {
      return now;
    }
    return servers.stream().allMatch(server -> server.isDown)
        ? NEVER
        : trying.stream().mapToLong(Pool::attemptedMillis).max().orElse(now)
            + MAJORITY_FACTOR * connectTimeoutMillis;
  }

  /** Returns until when to wait behind a slow request. In an overload, only a lease ends that. */
  private long slowMillis(Request request, Pool pool) {
    if (!latency.isSlow()) {
      return pool.impatientMillis(request.sinceMillis, request.patienceMillis);
    }
    // A heartbeat's patience is at most a sixth of its lease, so this is half of the lease.
    return request.isHeartbeat() ? pool.takenMillis() + 3 * request.patienceMillis : NEVER;
  }

  private static long repeatMillis(Request request, Pool pool, long stepMillis) {
    if (pool.attempts() > REPEAT_FACTORS.size()) {
      return NEVER;
    }
    long delayMillis = stepMillis * REPEAT_FACTORS.get(pool.attempts() - 1);
    boolean isUrgent = request.isHeartbeat() && pool.attempts() == 1;
    return pool.attemptedMillis()
        + (isUrgent ? Math.min(delayMillis, request.patienceMillis) : delayMillis);
  }
}
