package dev.muster.config.delivery;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.write.Attempt;
import dev.muster.store.replicated.write.RetryLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's delivery records to {@link Deliveries}. Writes are batched, because a release
 * reaches thousands of clients in a second and each of them reports back. Non-blocking and
 * thread-safe.
 */
public final class DeliveryRecorder implements AutoCloseable {
  /** The batching delay for client reports about the same item. A failure is not delayed. */
  static final long REPORT_DELAY_MILLIS = 50;

  /** The batching delay for records that no caller waits for. A crash loses this window. */
  static final long SENT_DELAY_MILLIS = 500;

  /** The length of a client's renewal window. It must exceed the longest poll of one minute. */
  public static final long RENEWAL_WINDOW_MILLIS = 120_000;

  private static final long RETRY_MILLIS = 1_000;

  /** Limits concurrent writes, because a starting client receives all of its items at once. */
  private static final int IN_FLIGHT_MAX = 8;

  /** Schedules a task on a thread that may block for a few milliseconds. */
  @FunctionalInterface
  public interface Timer {
    void run(Runnable task, long delayMillis);
  }

  /** Acts on committed failure reports. They are acknowledged once it completes. */
  @FunctionalInterface
  public interface FailureHandler {
    FailureHandler NONE = (namespace, item) -> CompletableFuture.completedFuture(null);

    CompletableFuture<?> onFailure(String namespace, String item);
  }

  private final ReplicatedStore store;
  private final String node;
  private final ClusterClock clock;
  private final Timer timer;
  private final Runnable stopTimer;
  private final FailureHandler failures;

  /** Pending records. Guarded by this, as is the mutable state below. */
  private final Map<Item, Batch> batches = new HashMap<>();

  /** Items that are due but waiting for a write slot. */
  private final Set<Item> due = new LinkedHashSet<>();

  private int pendingCount;
  private int inFlight;

  /** Set once new records are rejected. */
  private boolean isClosed;

  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  private final AtomicInteger queuedRenewals = new AtomicInteger();

  /** The last record per recipient, to deduplicate repeated reads that send no revision. */
  private final Map<Recipient, DeliveryRecord> lastRecorded =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Recipient, DeliveryRecord> eldest) {
          return size() > Heap.scaled(ConfigLimits.CACHED_DELIVERIES_MAX);
        }
      };

  /**
   * Creates a recorder with its own thread.
   *
   * @param node this node's name, which must be unique because it determines the write path
   */
  public static DeliveryRecorder open(
      ReplicatedStore store, String node, ClusterClock clock, FailureHandler failures) {
    Scheduler thread = new Scheduler("muster-deliveries");
    thread.setRejectedExecutionHandler(new DiscardPolicy());
    Timer timer =
        (task, delayMillis) -> {
          long aligned = alignedDelayMillis(clock.monotonicMillis(), delayMillis);
          var _ = thread.schedule(task, aligned, TimeUnit.MILLISECONDS);
        };
    return new DeliveryRecorder(store, node, clock, timer, thread::shutdownNow, failures);
  }

  /** Rounds a deadline, so that the writes for different items share a round of replication. */
  static long alignedDelayMillis(long nowMillis, long delayMillis) {
    long latestMillis = delayMillis + REPORT_DELAY_MILLIS / 2;
    return delayMillis == 0
        ? 0
        : latestMillis - Math.floorMod(nowMillis + latestMillis, REPORT_DELAY_MILLIS);
  }

  public DeliveryRecorder(
      ReplicatedStore store,
      String node,
      ClusterClock clock,
      Timer timer,
      Runnable stopTimer,
      FailureHandler failures) {
    this.store = store;
    this.node = node;
    this.clock = clock;
    this.timer = timer;
    this.stopTimer = stopTimer;
    this.failures = failures;
  }

  private record Item(String namespace, String name) {}

  private record Recipient(Item item, String client) {}

  /** A queued record, and the future for its write's result if a caller waits for it. */
  private record PendingRecord(
      DeliveryRecord record, @Nullable CompletableFuture<WriteResult> reply) {
    boolean isFailureReport() {
      return reply != null && record.result() == Result.FAILED;
    }
  }

  private static final class Batch {
    private final Deque<PendingRecord> entries = new ArrayDeque<>();
    private long dueMillis = Long.MAX_VALUE;

    /** The revision of the latest accepted report, which the next ones usually repeat; or 0. */
    private long reportedRevision;

    private boolean isWriting;
  }

  /** Records that a revision was sent. {@code previous} is the one that the client had, or 0. */
  public void recordSent(
      String namespace, String item, String client, long previous, long revision) {
    Recipient recipient = new Recipient(new Item(namespace, item), client);
    if (previous != 0 || !isRecorded(recipient, revision)) {
      enqueue(recipient, new DeliveryRecord(client, revision, Result.RECEIVED, "", clock.millis()));
    }
  }

  private synchronized boolean isRecorded(Recipient recipient, long revision) {
    DeliveryRecord before = lastRecorded.get(recipient);
    return before != null
        && before.revision() == revision
        && clock.ageMillis(before.millis()) < ConfigLimits.DELIVERY_RETENTION_MILLIS / 2;
  }

  private void enqueue(Recipient recipient, DeliveryRecord record) {
    synchronized (this) {
      // Half of the queue is reserved for client reports.
      if (!offer(
          recipient.item,
          new PendingRecord(record, null),
          Heap.scaled(ConfigLimits.PENDING_DELIVERIES_MAX) / 2)) {
        return;
      }
      lastRecorded.put(recipient, record);
    }
    writeWithin(recipient.item, SENT_DELAY_MILLIS);
  }

  /**
   * Renews the record of a revision that a client still has. Ignored if the item never had that
   * revision, as can happen after restoring a backup.
   */
  public void confirmRevision(String namespace, String item, String client, long revision) {
    Recipient recipient = new Recipient(new Item(namespace, item), client);
    if (isRecorded(recipient, revision)) {
      return;
    }
    if (queuedRenewals.incrementAndGet() > Heap.scaled(ConfigLimits.PENDING_DELIVERIES_MAX)) {
      queuedRenewals.decrementAndGet(); // The client will report it again.
      return;
    }
    // The lookup may take milliseconds.
    timer.run(
        () -> {
          queuedRenewals.decrementAndGet();
          renew(recipient, revision);
        },
        0);
  }

  private void renew(Recipient recipient, long revision) {
    State state = store.local();
    Item item = recipient.item;
    if (isRecorded(recipient, revision)
        || Deliveries.checkRevision(state, item.namespace, item.name, revision) != null) {
      return;
    }
    long now = clock.millis();
    DeliveryRecord received =
        new DeliveryRecord(recipient.client, revision, Result.RECEIVED, "", now);
    enqueue(
        recipient,
        Deliveries.find(state, item.namespace, item.name, revision, recipient.client)
            .map(record -> record.withMillis(now))
            .orElse(received));
  }

  /**
   * Returns whether the client's records are due for renewal. The window opens twice per retention
   * period, staggered by client. A client that polls at least every {@link #RENEWAL_WINDOW_MILLIS}
   * never misses it.
   */
  public boolean isRenewalDue(String client) {
    return isRenewalDue(client, clock.millis());
  }

  public static boolean isRenewalDue(String client, long nowMillis) {
    long period = ConfigLimits.DELIVERY_RETENTION_MILLIS / 2;
    return Math.floorMod(nowMillis + client.hashCode() * 1_009L, period) < RENEWAL_WINDOW_MILLIS;
  }

  /**
   * Records a client's report that it applied a revision or failed to.
   *
   * @param failure null on success; truncated if long, and withheld if it may quote a secret
   * @return completes once the record is committed, or with a rejection if the item never had the
   *     revision or the {@link DeliveryQuota} has no room for it
   */
  public CompletableFuture<WriteResult> recordReport(
      String namespace, String item, String client, long revision, @Nullable String failure) {
    return record(
        new Item(namespace, item), DeliveryRecord.of(client, revision, failure, clock.millis()));
  }

  /**
   * Records that a client could not start with a revision. Completes like {@link #recordReport}.
   */
  public CompletableFuture<WriteResult> recordFailedStart(
      String namespace, String item, String client, long revision, String reason) {
    var report = DeliveryRecord.of(client, revision, reason, clock.millis());
    return record(new Item(namespace, item), report.asFailedStart());
  }

  /**
   * Records a client's report that a revision is valid, with the keys that it does not use.
   * Completes like {@link #recordReport}.
   */
  public CompletableFuture<WriteResult> recordValid(
      String namespace,
      String item,
      String client,
      long revision,
      boolean needsRestart,
      UnusedKeys keys) {
    Result result = needsRestart ? Result.NEEDS_RESTART : Result.APPLIED;
    return record(
        new Item(namespace, item),
        new DeliveryRecord(client, revision, result, "", keys, clock.millis()));
  }

  private CompletableFuture<WriteResult> record(Item item, DeliveryRecord report) {
    long revision = report.revision();
    if (isReported(item, revision)
        || Deliveries.checkRevision(store.local(), item.namespace, item.name, revision) == null) {
      return enqueueReport(item, report);
    }
    // The node that served the revision may be ahead of this one.
    return store
        .linearizable()
        .thenCompose(latest -> {
          WriteResult rejection =
              Deliveries.checkRevision(latest, item.namespace, item.name, revision);
          return rejection == null
              ? enqueueReport(item, report.withMillis(clock.millis()))
              : CompletableFuture.completedFuture(rejection);
        });
  }

  /** Returns whether the item's batch has accepted a revision. Its write checks the item again. */
  private synchronized boolean isReported(Item item, long revision) {
    Batch batch = batches.get(item);
    return batch != null && revision != 0 && batch.reportedRevision == revision;
  }

  /** Removes from a report what may quote a secret. */
  private DeliveryRecord disclosable(Item item, DeliveryRecord report) {
    State state = store.local();
    if (report.result() == Result.FAILED) {
      return Deliveries.mayQuoteSecret(state, item.namespace, item.name)
          ? report.redacted()
          : report;
    }
    return report.keys().equals(UnusedKeys.NONE)
        ? report
        : report.withKeys(
            new KeyDisclosure(state, item.namespace, item.name).filter(report.keys()));
  }

  private CompletableFuture<WriteResult> enqueueReport(Item item, DeliveryRecord report) {
    CompletableFuture<WriteResult> reply = new CompletableFuture<>();
    DeliveryRecord record = disclosable(item, report);
    var pending = new PendingRecord(record, reply);
    if (offer(item, pending, Heap.scaled(ConfigLimits.PENDING_DELIVERIES_MAX))) {
      writeWithin(item, pending.isFailureReport() ? 0 : REPORT_DELAY_MILLIS);
    } else {
      reply.completeExceptionally(
          notDone("This node is overloaded or shutting down. Send the report again."));
    }
    return reply;
  }

  private static UnavailableException notDone(String reason) {
    return new UnavailableException(UnavailableException.Outcome.NOT_DONE, reason);
  }

  public synchronized int pendingCount() {
    return pendingCount;
  }

  /** Queues a record. Returns false if the queue is full or closed. */
  private synchronized boolean offer(Item item, PendingRecord pending, int pendingMax) {
    if (isClosed || pendingCount >= pendingMax) {
      return false;
    }
    pendingCount++;
    Batch batch = batches.computeIfAbsent(item, absent -> new Batch());
    batch.entries.add(pending);
    if (pending.reply != null) {
      batch.reportedRevision = pending.record.revision();
    }
    return true;
  }

  /**
   * Flushes pending records and rejects new ones.
   *
   * @return completes when all are written, which requires a leader
   */
  public CompletableFuture<Void> flushAndStop() {
    List<Item> remaining;
    synchronized (this) {
      isClosed = true;
      remaining = List.copyOf(batches.keySet());
    }
    if (remaining.isEmpty()) {
      finished.complete(null);
    }
    remaining.forEach(this::write);
    return finished;
  }

  /** Fails pending client reports, and silently discards other pending records. */
  @Override
  public void close() {
    stopTimer.run();
    List<PendingRecord> remaining = new ArrayList<>();
    synchronized (this) {
      isClosed = true;
      batches.values().forEach(batch -> remaining.addAll(batch.entries));
      batches.clear();
    }
    for (PendingRecord pending : remaining) {
      if (pending.reply != null) {
        pending.reply.completeExceptionally(notDone("This node is shutting down."));
      }
    }
  }

  private void writeWithin(Item item, long delayMillis) {
    synchronized (this) {
      Batch batch = batches.get(item);
      long due = clock.monotonicMillis() + delayMillis;
      if (batch == null || batch.isWriting || batch.dueMillis <= due) {
        return;
      }
      batch.dueMillis = due;
    }
    timer.run(() -> write(item), delayMillis);
  }

  private void write(Item item) {
    List<PendingRecord> entries = new ArrayList<>();
    synchronized (this) {
      Batch batch = batches.get(item);
      if (batch == null || batch.isWriting) {
        return;
      }
      if (inFlight >= IN_FLIGHT_MAX) {
        due.add(item);
        return;
      }
      inFlight++;
      batch.isWriting = true;
      batch.dueMillis = Long.MAX_VALUE;
      while (entries.size() < ConfigLimits.DELIVERY_BATCH_MAX && !batch.entries.isEmpty()) {
        entries.add(batch.entries.remove());
      }
    }
    Set<DeliveryRecord> dropped = ConcurrentHashMap.newKeySet();
    var _ =
        CompletableFuture.completedFuture(entries)
            .thenCompose(batch ->
                new RetryLoop(PlanWriter.ATTEMPTS_MAX).run(() -> tryWrite(item, batch, dropped)))
            .thenCompose(result -> handleFailures(item, entries).handle((done, ignored) -> result))
            .whenComplete((result, failure) -> onWritten(item, entries, dropped, result, failure));
  }

  /** Asks for a retry if the write has only deleted the pages of an earlier namespace. */
  private CompletableFuture<Attempt<WriteResult>> tryWrite(
      Item item, List<PendingRecord> batch, Set<DeliveryRecord> dropped) {
    return PlanWriter.run(store, state -> planWrite(state, item, batch, dropped))
        .thenApply(result ->
            result instanceof WriteResult.Deleted ? Attempt.retry() : Attempt.done(result));
  }

  private CompletableFuture<?> handleFailures(Item item, List<PendingRecord> written) {
    return written.stream().anyMatch(PendingRecord::isFailureReport)
        ? failures.onFailure(item.namespace, item.name)
        : CompletableFuture.completedFuture(null);
  }

  /** Plans a batch's write, and leaves in {@code dropped} what the quota has no room for. */
  private PlannedWrite planWrite(
      State state, Item item, List<PendingRecord> batch, Set<DeliveryRecord> dropped) {
    long canary = Rollouts.revision(state, Configs.path(item.namespace, item.name));
    long capacityBytes = store.capacityBytes();
    List<DeliveryRecord> accepted = new ArrayList<>(batch.size());
    dropped.clear(); // A write can be planned several times.
    for (PendingRecord each : batch) {
      if (DeliveryQuota.accepts(state, capacityBytes, each.record, canary)) {
        accepted.add(each.record);
      } else {
        dropped.add(each.record);
      }
    }
    return DeliveryPages.add(state, item.namespace, item.name, node, accepted, clock);
  }

  private void onWritten(
      Item item,
      List<PendingRecord> entries,
      Set<DeliveryRecord> dropped,
      @Nullable WriteResult result,
      @Nullable Throwable failure) {
    boolean shouldRetry =
        failure != null
            && (failure instanceof UnavailableException
                || failure.getCause() instanceof UnavailableException);
    boolean hasMore;
    long delayMillis;
    boolean isFinished;
    Item next = null;
    synchronized (this) {
      inFlight--;
      if (!due.isEmpty()) {
        next = due.iterator().next();
        due.remove(next);
      }
      Batch batch = batches.computeIfAbsent(item, closed -> new Batch());
      batch.isWriting = false;
      for (int i = entries.size() - 1; i >= 0; i--) {
        if (shouldRetry && entries.get(i).reply == null) {
          batch.entries.addFirst(entries.get(i));
        } else {
          pendingCount--;
        }
      }
      hasMore = !batch.entries.isEmpty();
      delayMillis =
          batch.entries.stream().anyMatch(PendingRecord::isFailureReport) ? 0 : REPORT_DELAY_MILLIS;
      if (!hasMore) {
        batches.remove(item);
      }
      isFinished = isClosed && batches.isEmpty();
    }
    if (hasMore) {
      writeWithin(item, shouldRetry ? RETRY_MILLIS : delayMillis);
    }
    if (next != null) {
      write(next);
    }
    for (PendingRecord pending : entries) {
      if (pending.reply != null && failure != null) {
        pending.reply.completeExceptionally(failure);
      } else if (pending.reply != null) {
        boolean isDropped =
            result instanceof WriteResult.Written && dropped.contains(pending.record);
        pending.reply.complete(isDropped ? DeliveryQuota.exceeded() : result);
      }
    }
    if (isFinished) {
      finished.complete(null);
    }
  }
}
