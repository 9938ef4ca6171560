package dev.muster.config.history;

import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Deletes history ahead of its {@link Retention} when the cluster is nearly full, one round at a
 * time. Any node may do so, because every deletion is guarded.
 */
final class HistoryEviction {
  private static final Logger LOG = Logger.getLogger(HistoryEviction.class);

  /** Above this percentage of the capacity a round starts. The shipped alert fires at 80. */
  static final int START_PERCENT = 90;

  private static final int TARGET_PERCENT = 85;

  /**
   * If live data alone exceeds this, eviction would not help. A budget that is lowered by mistake
   * therefore destroys nothing.
   */
  private static final int FUTILE_PERCENT = 110;

  /** The time after which a scan is repeated if any history has changed, whatever the estimate. */
  private static final long SCAN_AGE_MILLIS_MAX = TimeUnit.SECONDS.toMillis(10);

  private static final int IN_FLIGHT_MAX = 256;
  private static final long LOG_INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(10);

  private final ReplicatedStore store;
  private final Executor executor;
  private final AtomicLong evictions = new AtomicLong();

  // Guarded by this.
  private CompletableFuture<Void> round = CompletableFuture.completedFuture(null);
  private @Nullable Scan lastScan;
  private long nextLogMillis;

  /**
   * A scan's result, used to estimate the superseded bytes without another scan. They change
   * roughly as {@link #surplusBytes} does, because current releases take about as much space as
   * their items.
   */
  private record Scan(
      long revision, long millis, long surplusBytes, long supersededBytes, long deletedBytes) {}

  HistoryEviction(ReplicatedStore store, Executor executor) {
    this.store = store;
    this.executor = executor;
  }

  long evictions() {
    return evictions.get();
  }

  /** Returns what deleted items retained at the last scan, or 0 before the first one. */
  synchronized long deletedBytes() {
    return lastScan == null ? 0 : lastScan.deletedBytes;
  }

  /**
   * Evicts history if the data and the incoming bytes come close to the capacity. Never fails.
   *
   * @param urgent whether a write was rejected, so that even a small gain is worth a scan
   */
  CompletableFuture<Void> run(long incomingBytes, boolean urgent) {
    if (!isNeeded(store.local(), incomingBytes)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> running;
    synchronized (this) {
      running = round;
    }
    // A round in progress may have been planned before the state that rejected the write.
    return urgent
        ? running.thenCompose(done -> joinOrStart(incomingBytes, true))
        : joinOrStart(incomingBytes, false);
  }

  private boolean isNeeded(State state, long incomingBytes) {
    return bytes(state, Path.ROOT) + incomingBytes > percentOfCapacity(START_PERCENT);
  }

  private synchronized CompletableFuture<Void> joinOrStart(long incomingBytes, boolean urgent) {
    if (round.isDone() && isWorthScanning(store.local(), urgent)) {
      round =
          CompletableFuture.supplyAsync(() -> plan(incomingBytes), executor)
              .thenCompose(commands -> submit(commands, 0))
              .exceptionally(failure -> {
                LOG.warnf("Failed to evict history; the next write retries: %s", failure);
                return null;
              });
    }
    return round;
  }

  private boolean isWorthScanning(State state, boolean urgent) {
    Scan last = lastScan;
    if (last == null) {
      return true;
    }
    boolean isOld = store.clock().monotonicMillis() - last.millis > SCAN_AGE_MILLIS_MAX;
    if ((urgent || isOld) && last.revision != lastHistoryRevision(state)) {
      return true;
    }
    long evictable =
        evictableBytes(last.supersededBytes + historyMinusItemBytes(state) - last.surplusBytes);
    return evictable > (urgent ? 0 : percentOfCapacity(1)) && !isFutile(state, evictable);
  }

  private long evictableBytes(long supersededBytes) {
    return Math.max(0, supersededBytes - percentOfCapacity(EvictableHistory.SPARED_PERCENT));
  }

  private boolean isFutile(State state, long evictableBytes) {
    return bytes(state, Path.ROOT) - evictableBytes > percentOfCapacity(FUTILE_PERCENT);
  }

  private List<Command.Transact> plan(long incomingBytes) {
    State state = store.local();
    if (!isNeeded(state, incomingBytes)) {
      return List.of();
    }
    EvictionPlan plan = new EvictionPlan(state);
    long size = bytes(state, Path.ROOT);
    long evictable = evictableBytes(plan.supersededBytes());
    long excess = size + incomingBytes - percentOfCapacity(TARGET_PERCENT);
    List<Command.Transact> commands =
        isFutile(state, evictable) ? List.of() : plan.free(Math.min(excess, evictable));
    synchronized (this) {
      lastScan =
          new Scan(
              lastHistoryRevision(state),
              store.clock().monotonicMillis(),
              historyMinusItemBytes(state),
              plan.supersededBytes(),
              plan.deletedBytes());
      if (!commands.isEmpty() && store.clock().monotonicMillis() >= nextLogMillis) {
        nextLogMillis = store.clock().monotonicMillis() + LOG_INTERVAL_MILLIS;
        LOG.warnf(
            "Evicting history before its retention ends, because the data uses %d of %d bytes."
                + " Retain less history, or raise the data budget and the heap",
            size, store.capacityBytes());
      }
    }
    return commands;
  }

  /** Submits the commands in batches. A rejection only means that a concurrent write came first. */
  private CompletableFuture<Void> submit(List<Command.Transact> commands, int from) {
    if (from == commands.size()) {
      return CompletableFuture.completedFuture(null);
    }
    int to = Math.min(commands.size(), from + IN_FLIGHT_MAX);
    return CompletableFuture.allOf(
            commands.subList(from, to).stream()
                .map(command -> store.submit(command).thenAccept(this::count))
                .toArray(CompletableFuture[]::new))
        .thenCompose(done -> submit(commands, to));
  }

  private void count(Reply reply) {
    if (reply instanceof Reply.Done) {
      evictions.incrementAndGet();
    }
  }

  long percentOfCapacity(int percent) {
    return store.capacityBytes() * percent / 100;
  }

  /** Returns the revision that last changed any history. */
  static long lastHistoryRevision(State state) {
    Node all = state.tree().find(Releases.ALL);
    return all == null ? 0 : all.stat().subtreeRevision();
  }

  private static long historyMinusItemBytes(State state) {
    return bytes(state, Releases.ALL) - bytes(state, NamespaceNodes.CONFIG);
  }

  private static long bytes(State state, Path path) {
    Node node = state.tree().find(path);
    return node == null ? 0 : node.subtreeBytes();
  }
}
