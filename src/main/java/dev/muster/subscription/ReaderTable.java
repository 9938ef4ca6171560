package dev.muster.subscription;

import dev.muster.store.memory.Heap;
import dev.muster.subscription.ClientSummary.TargetType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The recent reads on this node of clients that do not confirm revisions, such as those of Eureka
 * and Spring Cloud Config. They are only listed: drains do not wait for them. Repeating a read
 * costs two map lookups and takes no lock. Thread-safe.
 */
final class ReaderTable {
  /** A client that starts up may send several requests, each to a different node. */
  private static final long MOVED_IDLE_MILLIS_MIN = 5_000;

  record Target(TargetType type, String path) {}

  /** A client's latest read of one target. */
  final class Read {
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile WatchKind kind = WatchKind.READ;
    private volatile long revision = SubscriberStatus.NONE;
    private volatile long lastSeenMillis = clockMillis.getAsLong();

    void markSent(long sent) {
      revision = sent;
      lastSeenMillis = clockMillis.getAsLong();
    }

    /** Marks the client as connected until the subscription is closed. */
    Subscription beginWait() {
      kind = WatchKind.POLL;
      lastSeenMillis = clockMillis.getAsLong();
      waiting.incrementAndGet();
      AtomicBoolean closed = new AtomicBoolean();
      return new Subscription() {
        @Override
        public void markSent(long sent) {
          Read.this.markSent(sent);
        }

        @Override
        public void close() {
          if (closed.compareAndSet(false, true)) {
            waiting.decrementAndGet();
          }
        }
      };
    }

    SubscriberStatus status(ClientIdentity identity, RevisionView view) {
      long idleMillis = Math.max(0, view.nowMillis() - lastSeenMillis);
      boolean connected = waiting.get() > 0;
      return new SubscriberStatus(
          identity, kind, "", SubscriberStatus.NONE, revision, connected, idleMillis, view.node());
    }

    private boolean isIdleSince(long millis) {
      return waiting.get() == 0 && lastSeenMillis <= millis;
    }
  }

  /** The reads of each client. Only this class modifies the maps. */
  final Map<ClientIdentity, Map<Target, Read>> clients = new ConcurrentHashMap<>();

  final UntrackedRequests untracked;
  private final LongSupplier clockMillis;
  private final int sizeMax = Heap.scaled(SubscriberLimits.READS_MAX);

  /** Approximate: {@link #expire} recounts it. */
  private final AtomicInteger size = new AtomicInteger();

  ReaderTable(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    this.untracked = new UntrackedRequests(clockMillis);
  }

  /** Returns whether a client keeps what it read, usually until it restarts. */
  static boolean readsOnce(ClientIdentity identity) {
    return identity.protocol().equals(Protocols.SPRING);
  }

  /** Finds or creates a read. Returns null if that would exceed a limit. */
  @Nullable Read find(ClientIdentity identity, Target target) {
    Map<Target, Read> reads = clients.getOrDefault(identity, Map.of());
    Read read = reads.get(target);
    if (read != null || reads.size() >= SubscriberLimits.READS_PER_CLIENT_MAX) {
      return read;
    }
    if (size.get() >= sizeMax) {
      untracked.add().close();
      return null;
    }
    size.incrementAndGet();
    Read created = new Read();
    // Atomic with the removal of an empty map in expire.
    clients.compute(
        identity,
        (same, existing) -> {
          Map<Target, Read> all = existing == null ? new ConcurrentHashMap<>(4) : existing;
          all.put(target, created);
          return all;
        });
    return created;
  }

  void expire() {
    long now = clockMillis.getAsLong();
    int remaining = 0;
    for (ClientIdentity identity : clients.keySet()) {
      long retentionMillis =
          readsOnce(identity)
              ? SubscriberLimits.READ_ONCE_RETENTION_MILLIS
              : SubscriberLimits.READ_RETENTION_MILLIS;
      remaining += removeIdle(identity, now - retentionMillis);
    }
    size.set(remaining);
  }

  /** Removes the reads of clients that have since loaded their configuration from another node. */
  void removeMoved(Set<String> names) {
    long cutoffMillis = clockMillis.getAsLong() - MOVED_IDLE_MILLIS_MIN;
    for (ClientIdentity identity : clients.keySet()) {
      if (readsOnce(identity) && identity.client() != null && names.contains(identity.client())) {
        removeIdle(identity, cutoffMillis);
      }
    }
  }

  /** Returns the number of the client's reads that remain. */
  private int removeIdle(ClientIdentity identity, long cutoffMillis) {
    Map<Target, Read> remaining =
        clients.computeIfPresent(
            identity,
            (same, reads) -> {
              reads.values().removeIf(read -> read.isIdleSince(cutoffMillis));
              return reads.isEmpty() ? null : reads;
            });
    return remaining == null ? 0 : remaining.size();
  }
}
