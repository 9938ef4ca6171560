package dev.muster.subscription;

import dev.muster.store.memory.Heap;
import dev.muster.subscription.ClientSummary.TargetType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The recent reads on this node of clients that do not confirm revisions, such as those of Eureka
 * and Spring Cloud Config. They are only listed: drains use {@link ServiceReaders}. Repeating a
 * read costs two map lookups and takes no lock. Thread-safe.
 */
final class ReaderTable {
  /** Requests that are closer together belong to one round, even if they go to different nodes. */
  private static final long MOVED_IDLE_MILLIS_MIN = 5_000;

  private static final long EXPIRY_INTERVAL_MILLIS = 10_000;

  record Target(TargetType type, String path) {}

  /** A client's latest read of one target. */
  final class Read {
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile WatchKind kind = WatchKind.READ;
    private volatile long revision = SubscriberStatus.NONE;
    private volatile long lastSeenMillis = clockMillis.getAsLong();

    /** Whether the client has since read from another node, and so may have a newer revision. */
    volatile boolean hasMoved;

    void markSent(long sent) {
      revision = sent;
      hasMoved = false;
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

    boolean isWaiting() {
      return waiting.get() > 0;
    }

    private boolean isIdleSince(long millis) {
      return waiting.get() == 0 && lastSeenMillis <= millis;
    }
  }

  /** The reads of each client. Only this class modifies the maps. */
  final Map<ClientIdentity, Map<Target, Read>> clients = new ConcurrentHashMap<>();

  final UntrackedRequests untracked;
  private final LongSupplier clockMillis;
  private final Consumer<String> announce;
  private final int sizeMax = Heap.scaled(SubscriberLimits.READS_MAX);

  /** Approximate: {@link #expire} recounts it. */
  private final AtomicInteger size = new AtomicInteger();

  private long nextExpiryMillis = Long.MIN_VALUE;

  /** Creates a table that announces the clients that may have come from another node. */
  ReaderTable(LongSupplier clockMillis, Consumer<String> announce) {
    this.announce = announce;
    this.clockMillis = clockMillis;
    this.untracked = new UntrackedRequests(clockMillis);
  }

  /** Finds or creates a read. Returns null if that would exceed a limit. */
  @Nullable Read find(ClientIdentity identity, Target target) {
    Map<Target, Read> reads = clients.getOrDefault(identity, Map.of());
    Read read = reads.get(target);
    if (read == null || read.isIdleSince(clockMillis.getAsLong() - MOVED_IDLE_MILLIS_MIN)) {
      announce.accept(arrivalName(identity));
    }
    if (read != null
        || reads.size() >= SubscriberLimits.READS_PER_CLIENT_MAX
        || target.path.length() > SubscriberLimits.READ_PATH_LENGTH_MAX) {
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
    if (now < nextExpiryMillis) {
      return;
    }
    nextExpiryMillis = now + EXPIRY_INTERVAL_MILLIS;
    int remaining = 0;
    for (ClientIdentity identity : clients.keySet()) {
      long retentionMillis =
          identity.protocol().equals(Protocols.SPRING)
              ? SubscriberLimits.READ_ONCE_RETENTION_MILLIS
              : SubscriberLimits.READ_RETENTION_MILLIS;
      Map<Target, Read> retained =
          clients.computeIfPresent(
              identity,
              (same, reads) -> {
                reads.values().removeIf(read -> read.isIdleSince(now - retentionMillis));
                return reads.isEmpty() ? null : reads;
              });
      remaining += retained == null ? 0 : retained.size();
    }
    size.set(remaining);
  }

  /** Marks the idle reads of clients that another node has announced. */
  void markMoved(Set<String> arrivals) {
    long cutoffMillis = clockMillis.getAsLong() - MOVED_IDLE_MILLIS_MIN;
    clients.forEach((identity, reads) -> {
      if (arrivals.contains(arrivalName(identity))) {
        reads.values().stream()
            .filter(read -> read.isIdleSince(cutoffMillis))
            .forEach(read -> read.hasMoved = true);
      }
    });
  }

  /** The space keeps an anonymous client from being taken for a named one. */
  private static String arrivalName(ClientIdentity identity) {
    String name = identity.client();
    return name == null ? identity.protocol() + " " + identity.address() : name;
  }
}
