package dev.muster.config.delivery;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Outcome;
import dev.muster.config.PlannedWrite;
import dev.muster.config.Writes;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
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
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes this node's delivery records to {@link Deliveries}. Writes are batched, because a release
 * reaches thousands of clients in a second and each of them reports back. Non-blocking and
 * thread-safe.
 */
public final class DeliveryRecorder implements AutoCloseable {
  /** The batching delay for client reports about the same item. */
  static final long SAID_MILLIS = 50;

  /** The batching delay for records that no caller waits for. A crash loses this window. */
  static final long SENT_MILLIS = 500;

  /** The length of a client's renewal window. It must exceed the longest poll of one minute. */
  public static final long TURN_MILLIS = 120_000;

  private static final long RETRY_MILLIS = 1_000;

  /** Limits concurrent writes, because a starting client receives all of its items at once. */
  private static final int ITEMS_AT_ONCE_MAX = 8;

  /** Schedules a task on a thread that may block for a few milliseconds. */
  @FunctionalInterface
  public interface Timer {
    void run(Runnable task, long delayMillis);
  }

  /** Replaces a client's failure reason. */
  private static final String WITHHELD =
      "The reason is not stored because it may contain a secret.";

  private final ReplicatedStore store;
  private final String node;
  private final LongSupplier clockMillis;
  private final Timer timer;
  private final Runnable end;

  /** Pending records. Guarded by this, as is the mutable state below. */
  private final Map<Item, Draft> drafts = new HashMap<>();

  /** Items that are due but waiting for a write slot. */
  private final Set<Item> due = new LinkedHashSet<>();

  private int waiting;
  private int writing;

  /** Set once new records are rejected. */
  private boolean isOver;

  private final CompletableFuture<Void> finished = new CompletableFuture<>();

  /** The number of queued renewals. */
  private final AtomicInteger renewing = new AtomicInteger();

  /** The last record per recipient, to deduplicate repeated reads that send no revision. */
  private final Map<Recipient, DeliveryRecord> sent =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Recipient, DeliveryRecord> eldest) {
          return size() > Heap.scaled(ConfigLimits.DELIVERIES_REMEMBERED_MAX);
        }
      };

  /**
   * Creates a recorder with its own thread.
   *
   * @param node this node's name, which must be unique because it determines the write path
   * @param clockMillis the clock that entries are stamped with
   */
  public static DeliveryRecorder open(
      ReplicatedStore store, String node, LongSupplier clockMillis) {
    ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread created = new Thread(task, "muster-deliveries");
              created.setDaemon(true);
              return created;
            },
            new ThreadPoolExecutor.DiscardPolicy());
    Timer timer =
        (task, delayMillis) -> {
          var unused = thread.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        };
    return new DeliveryRecorder(store, node, clockMillis, timer, thread::shutdownNow);
  }

  public DeliveryRecorder(
      ReplicatedStore store, String node, LongSupplier clockMillis, Timer timer, Runnable end) {
    this.store = store;
    this.node = node;
    this.clockMillis = clockMillis;
    this.timer = timer;
    this.end = end;
  }

  private record Item(String namespace, String name) {}

  private record Recipient(Item item, String client) {}

  /**
   * A queued record.
   *
   * @param told completes with the write's result; null if no caller waits
   */
  private record Line(DeliveryRecord word, @Nullable CompletableFuture<Outcome> told) {}

  private static final class Draft {
    private final Deque<Line> lines = new ArrayDeque<>();
    private long dueMillis = Long.MAX_VALUE;
    private boolean isWriting;
  }

  /**
   * Records that a revision was sent to a client.
   *
   * @param had the revision that the client reported having, or 0
   */
  public void sent(String namespace, String item, String client, long had, long revision) {
    Recipient recipient = new Recipient(new Item(namespace, item), client);
    if (had != 0 || !isNoted(recipient, revision)) {
      note(
          recipient,
          new DeliveryRecord(client, revision, Result.RECEIVED, "", clockMillis.getAsLong()));
    }
  }

  private synchronized boolean isNoted(Recipient recipient, long revision) {
    DeliveryRecord before = sent.get(recipient);
    return before != null
        && before.revision() == revision
        && clockMillis.getAsLong() - before.millis() < ConfigLimits.DELIVERIES_KEPT_MILLIS / 2;
  }

  private void note(Recipient recipient, DeliveryRecord word) {
    synchronized (this) {
      // Half of the queue is reserved for client reports.
      if (!add(
          recipient.item,
          new Line(word, null),
          Heap.scaled(ConfigLimits.DELIVERIES_WAITING_MAX) / 2)) {
        return;
      }
      sent.put(recipient, word);
    }
    writeWithin(recipient.item, SENT_MILLIS);
  }

  /**
   * Renews the record of a revision that a client still has. Ignored if the item never had that
   * revision, as can happen after restoring a backup.
   */
  public void has(String namespace, String item, String client, long revision) {
    Recipient recipient = new Recipient(new Item(namespace, item), client);
    if (isNoted(recipient, revision)) {
      return;
    }
    if (renewing.incrementAndGet() > Heap.scaled(ConfigLimits.DELIVERIES_WAITING_MAX)) {
      renewing.decrementAndGet(); // The client will report it again.
      return;
    }
    // The lookup may take milliseconds.
    timer.run(
        () -> {
          renewing.decrementAndGet();
          renew(recipient, revision);
        },
        0);
  }

  private void renew(Recipient recipient, long revision) {
    State state = store.local();
    Item item = recipient.item;
    if (isNoted(recipient, revision)
        || Deliveries.refusal(state, item.namespace, item.name, revision) != null) {
      return;
    }
    long now = clockMillis.getAsLong();
    DeliveryRecord received =
        new DeliveryRecord(recipient.client, revision, Result.RECEIVED, "", now);
    note(
        recipient,
        Deliveries.find(state, item.namespace, item.name, revision, recipient.client)
            .map(word -> word.at(now))
            .orElse(received));
  }

  /**
   * Returns whether the client's records are due for renewal. The window opens twice per retention
   * period, staggered by client. A client that polls at least every {@link #TURN_MILLIS} never
   * misses it.
   */
  public boolean isTurnOf(String client) {
    return isTurnOf(client, clockMillis.getAsLong());
  }

  public static boolean isTurnOf(String client, long nowMillis) {
    long period = ConfigLimits.DELIVERIES_KEPT_MILLIS / 2;
    return Math.floorMod(nowMillis + client.hashCode() * 1_009L, period) < TURN_MILLIS;
  }

  /**
   * Records a client's report that it applied a revision or failed to.
   *
   * @param failure null on success; truncated if long, and withheld if it may quote a secret
   * @return completes once the record is committed, or with a rejection if the item never had the
   *     revision
   */
  public CompletableFuture<Outcome> said(
      String namespace, String item, String client, long revision, @Nullable String failure) {
    if (Deliveries.refusal(store.local(), namespace, item, revision) == null) {
      return note(namespace, item, client, revision, failure);
    }
    // The node that served the revision may be ahead of this one.
    return store
        .linearizable()
        .thenCompose(
            fresh -> {
              Outcome refused = Deliveries.refusal(fresh, namespace, item, revision);
              return refused == null
                  ? note(namespace, item, client, revision, failure)
                  : CompletableFuture.completedFuture(refused);
            });
  }

  private CompletableFuture<Outcome> note(
      String namespace, String item, String client, long revision, @Nullable String failure) {
    CompletableFuture<Outcome> told = new CompletableFuture<>();
    boolean isKept = failure == null || !Deliveries.mayQuoteSecret(store.local(), namespace, item);
    DeliveryRecord word =
        DeliveryRecord.of(client, revision, isKept ? failure : WITHHELD, clockMillis.getAsLong());
    Item about = new Item(namespace, item);
    if (add(about, new Line(word, told), Heap.scaled(ConfigLimits.DELIVERIES_WAITING_MAX))) {
      writeWithin(about, SAID_MILLIS);
    } else {
      told.completeExceptionally(
          notDone("This node is overloaded or shutting down. Send the report again."));
    }
    return told;
  }

  private static UnavailableException notDone(String why) {
    return new UnavailableException(UnavailableException.Outcome.NOT_DONE, why);
  }

  /** Returns the number of unwritten records. */
  public synchronized int waiting() {
    return waiting;
  }

  /** Queues a record. Returns false if the queue is full or closed. */
  private synchronized boolean add(Item item, Line line, int waitingMax) {
    if (isOver || waiting >= waitingMax) {
      return false;
    }
    waiting++;
    drafts.computeIfAbsent(item, absent -> new Draft()).lines.add(line);
    return true;
  }

  /**
   * Flushes pending records and rejects new ones.
   *
   * @return completes when all are written, which requires a leader
   */
  public CompletableFuture<Void> finish() {
    List<Item> left;
    synchronized (this) {
      isOver = true;
      left = List.copyOf(drafts.keySet());
    }
    if (left.isEmpty()) {
      finished.complete(null);
    }
    left.forEach(this::write);
    return finished;
  }

  /** Fails pending client reports, and silently discards other pending records. */
  @Override
  public void close() {
    end.run();
    List<Line> left = new ArrayList<>();
    synchronized (this) {
      isOver = true;
      drafts.values().forEach(draft -> left.addAll(draft.lines));
      drafts.clear();
    }
    for (Line line : left) {
      if (line.told != null) {
        line.told.completeExceptionally(notDone("This node is shutting down."));
      }
    }
  }

  private void writeWithin(Item item, long delayMillis) {
    synchronized (this) {
      Draft draft = drafts.get(item);
      long due = clockMillis.getAsLong() + delayMillis;
      if (draft == null || draft.isWriting || draft.dueMillis <= due) {
        return;
      }
      draft.dueMillis = due;
    }
    timer.run(() -> write(item), delayMillis);
  }

  private void write(Item item) {
    List<Line> lines = new ArrayList<>();
    synchronized (this) {
      Draft draft = drafts.get(item);
      if (draft == null || draft.isWriting) {
        return;
      }
      if (writing >= ITEMS_AT_ONCE_MAX) {
        due.add(item);
        return;
      }
      writing++;
      draft.isWriting = true;
      draft.dueMillis = Long.MAX_VALUE;
      while (lines.size() < ConfigLimits.DELIVERIES_AT_ONCE_MAX && !draft.lines.isEmpty()) {
        lines.add(draft.lines.remove());
      }
    }
    List<DeliveryRecord> words = lines.stream().map(Line::word).toList();
    var unused =
        CompletableFuture.completedFuture(words)
            .thenCompose(said -> Writes.run(store, state -> planWrite(state, item, said)))
            .whenComplete((outcome, failure) -> written(item, lines, outcome, failure));
  }

  private PlannedWrite planWrite(State state, Item item, List<DeliveryRecord> words) {
    return DeliveryPages.add(
        state,
        store.capacityBytes(),
        item.namespace,
        item.name,
        node,
        words,
        clockMillis.getAsLong());
  }

  private void written(
      Item item, List<Line> lines, @Nullable Outcome outcome, @Nullable Throwable failure) {
    boolean isToRepeat =
        failure != null
            && (failure instanceof UnavailableException
                || failure.getCause() instanceof UnavailableException);
    boolean isLeft;
    boolean isLast;
    Item next = null;
    synchronized (this) {
      writing--;
      if (!due.isEmpty()) {
        next = due.iterator().next();
        due.remove(next);
      }
      Draft draft = drafts.computeIfAbsent(item, closed -> new Draft());
      draft.isWriting = false;
      for (int i = lines.size() - 1; i >= 0; i--) {
        if (isToRepeat && lines.get(i).told == null) {
          draft.lines.addFirst(lines.get(i));
        } else {
          waiting--;
        }
      }
      isLeft = !draft.lines.isEmpty();
      if (!isLeft) {
        drafts.remove(item);
      }
      isLast = isOver && drafts.isEmpty();
    }
    if (isLeft) {
      writeWithin(item, isToRepeat ? RETRY_MILLIS : SAID_MILLIS);
    }
    if (next != null) {
      write(next);
    }
    for (Line line : lines) {
      if (line.told != null && failure != null) {
        line.told.completeExceptionally(failure);
      } else if (line.told != null) {
        line.told.complete(outcome);
      }
    }
    if (isLast) {
      finished.complete(null);
    }
  }
}
